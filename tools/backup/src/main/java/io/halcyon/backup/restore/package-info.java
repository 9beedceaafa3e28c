/// Writing a backup into a cluster, and checking one. Start reading at {@link
/// io.halcyon.backup.restore.RestoreRun}.
@NullMarked
package io.halcyon.backup.restore;

import org.jspecify.annotations.NullMarked;
