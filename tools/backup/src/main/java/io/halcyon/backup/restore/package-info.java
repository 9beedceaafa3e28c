/// Restores a backup into a cluster, and verifies backups. Start reading at {@link
/// io.halcyon.backup.restore.RestoreRun}.
@NullMarked
package io.halcyon.backup.restore;

import org.jspecify.annotations.NullMarked;
