/// Tables from the files that the comparison scripts collect. Starts and measures nothing. Start at
/// {@link io.halcyon.bench.summary.SummarizeCommand}.
@NullMarked
package io.halcyon.bench.summary;

import org.jspecify.annotations.NullMarked;
