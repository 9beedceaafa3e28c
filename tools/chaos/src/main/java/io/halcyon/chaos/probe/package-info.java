/// Measures availability. `Probe` is a small steady load that detects when each part of the cluster
/// serves writes and reads, and `Outage` summarizes the effect of a fault. It knows only when
/// faults occurred and which servers they hit.
@NullMarked
package io.halcyon.chaos.probe;

import org.jspecify.annotations.NullMarked;
