/// Backups of a cluster and their restoration, on the command line. Start reading at {@link
/// io.halcyon.cli.backup.BackupCommand}.
@NullMarked
package io.halcyon.cli.backup;

import org.jspecify.annotations.NullMarked;
