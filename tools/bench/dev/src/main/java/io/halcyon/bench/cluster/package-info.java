/// The temporary clusters that benchmarks start through the launcher script of any build, and what
/// their servers report. Knows no workload. Start at {@link io.halcyon.bench.cluster.Cluster}.
@NullMarked
package io.halcyon.bench.cluster;

import org.jspecify.annotations.NullMarked;
