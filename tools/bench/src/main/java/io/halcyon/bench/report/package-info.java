/// How all benchmarks print their results. Knows no benchmark. Start at {@link
/// io.halcyon.bench.report.Table}.
@NullMarked
package io.halcyon.bench.report;

import org.jspecify.annotations.NullMarked;
