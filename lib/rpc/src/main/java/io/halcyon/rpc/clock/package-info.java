/// Compares a process's clock with the nodes' clocks. This package only collects the readings;
/// {@link io.halcyon.core.hlc.GuardedClock} acts on them.
@NullMarked
package io.halcyon.rpc.clock;

import org.jspecify.annotations.NullMarked;
