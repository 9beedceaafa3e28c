/// Chaos tests with real processes: a cluster (`cluster`), faults (`nemesis`), availability probes
/// (`probe`), and a run that combines them with the workloads of {@link io.halcyon.verify} and
/// reports the result (`run`). It accesses Halcyon only over the network. It uses the Java client,
/// the workloads and the checker, and the servers are ordinary processes. Start reading at
/// `run.ChaosRun`.
@NullMarked
package io.halcyon.chaos;

import org.jspecify.annotations.NullMarked;
