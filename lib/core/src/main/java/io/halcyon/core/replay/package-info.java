/// The log from which a transaction is run again after a conflict (docs/internals/replay.md). It
/// knows neither SQL nor threads, so that the simulation drives the same code as a session.
@NullMarked
package io.halcyon.core.replay;

import org.jspecify.annotations.NullMarked;
