package raftkv

import "schism/configs/strictyaml"

// Check has nothing to report.
//
// Deprecated: A driver no longer needs this method. See clients.Checker.
func (*Driver) Check(*strictyaml.Document) {}
