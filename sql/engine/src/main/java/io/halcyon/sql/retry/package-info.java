/// Decides whether and how SQL runs again after a conflict (docs/internals/replay.md). Runs nothing
/// itself. Start with `RetryPolicy`.
@NullMarked
package io.halcyon.sql.retry;

import org.jspecify.annotations.NullMarked;
