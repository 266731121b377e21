package disk

import "path/filepath"

// FilesOf is Disk.Files for the folder that Mount got. Other processes can use it.
func FilesOf(folder string) string { return filepath.Join(folder, "live", "data") }
