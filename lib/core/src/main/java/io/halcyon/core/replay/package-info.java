/// The log from which a transaction is run again after a conflict (docs/internals/replay.md). It
/// knows neither SQL nor threads.
@NullMarked
package io.halcyon.core.replay;

import org.jspecify.annotations.NullMarked;
