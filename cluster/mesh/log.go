package mesh

// LogFile implements cluster.Logs.
func (m *Mesh) LogFile(node string) string { return m.spec.LogFile(node) }
