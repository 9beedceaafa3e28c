/// Keeps a slow system from making itself slower: timeouts that follow observed latency, a budget
/// for retries, and timers that slow down with their process
/// (docs/internals/admission-control.md#timeouts-and-retries).
///
/// Nothing here may decide anything on which safety depends. Start at {@link
/// io.halcyon.core.load.AdaptiveTimeout}.
@NullMarked
package io.halcyon.core.load;

import org.jspecify.annotations.NullMarked;
