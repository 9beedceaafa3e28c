/// Continuous backup: full backups and a log of every change between them. The package does not
/// depend on restore. Start reading at {@link io.halcyon.backup.continuous.Archive}.
@NullMarked
package io.halcyon.backup.continuous;

import org.jspecify.annotations.NullMarked;
