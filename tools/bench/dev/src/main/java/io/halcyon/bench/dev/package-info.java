/// The developers' benchmarks, which are not in the distribution. Start at {@link
/// io.halcyon.bench.dev.BenchmarksCommand}.
@NullMarked
package io.halcyon.bench.dev;

import org.jspecify.annotations.NullMarked;
