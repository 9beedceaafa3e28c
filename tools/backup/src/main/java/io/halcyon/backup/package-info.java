/// Backup and restore of a running cluster: `create` writes backups, `format` defines their files,
/// and `restore` loads them. The module connects only to routers (`rpc`). Start reading at {@link
/// io.halcyon.backup.create.BackupRun}; the format is explained in docs/adr/0018.
@NullMarked
package io.halcyon.backup;

import org.jspecify.annotations.NullMarked;
