/// Fault injection. `FaultPlan` chooses the faults and their timing as a pure function of the seed,
/// and `Nemesis` injects them into a cluster. Independent of the workloads.
@NullMarked
package io.halcyon.chaos.nemesis;

import org.jspecify.annotations.NullMarked;
