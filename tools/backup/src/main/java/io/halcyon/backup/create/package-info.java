/// Taking a backup: exports all shards at one timestamp into files. Start reading at {@link
/// io.halcyon.backup.create.BackupRun}.
@NullMarked
package io.halcyon.backup.create;

import org.jspecify.annotations.NullMarked;
