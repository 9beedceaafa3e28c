/// A series of backups in one location: chooses the base of the next backup, and has the rule by
/// which old backups expire. Start with {@link io.halcyon.backup.series.Series}.
@NullMarked
package io.halcyon.backup.series;

import org.jspecify.annotations.NullMarked;
