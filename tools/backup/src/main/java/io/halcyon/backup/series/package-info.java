/// Backups that follow one another in one place: what the next one adds to, and which are no longer
/// needed. Start with {@link io.halcyon.backup.series.Series}.
@NullMarked
package io.halcyon.backup.series;

import org.jspecify.annotations.NullMarked;
