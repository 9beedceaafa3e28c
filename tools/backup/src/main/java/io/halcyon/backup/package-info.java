/// Backups of a running cluster: takes them into a directory (`create`), knows their files
/// (`format`), and writes them back (`restore`). Speaks to routers only (`rpc`). Start reading at
/// {@link io.halcyon.backup.create.BackupRun}; the format is explained in docs/adr/0018.
@NullMarked
package io.halcyon.backup;

import org.jspecify.annotations.NullMarked;
