/// A cluster of processes that can be started, killed, paused and resumed. Independent of the
/// workloads. Start reading at `ClusterDriver`.
@NullMarked
package io.halcyon.chaos.cluster;

import org.jspecify.annotations.NullMarked;
