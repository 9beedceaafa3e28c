/// Divides backups and restores into parts, without knowing whether one process runs them or all
/// routers do. Start reading at {@link io.halcyon.backup.parts.Execution}.
@NullMarked
package io.halcyon.backup.parts;

import org.jspecify.annotations.NullMarked;
