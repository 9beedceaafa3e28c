/// Compares a process's clock with those of the nodes. It only asks: what follows from the answers
/// is decided by {@link io.halcyon.core.hlc.GuardedClock}.
@NullMarked
package io.halcyon.rpc.clock;

import org.jspecify.annotations.NullMarked;
