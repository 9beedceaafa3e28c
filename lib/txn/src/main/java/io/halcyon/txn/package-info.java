/// The clock protocols that keep timestamps consistent with real time, and the distributed
/// transaction protocol, as pure state machines.
///
/// Nothing here does I/O, reads a clock or starts a thread. The drivers in `node` and `router`, and
/// the simulation, supply inputs and execute the resulting effects. Start with {@link
/// io.halcyon.txn.bound.LogBound} (rule C1), {@link io.halcyon.txn.floor.QuorumFloor} (rule C2) and
/// {@link io.halcyon.txn.liveness.LeaseHolder} (rule C3); docs/internals/clocks-and-leases.md
/// explains why these rules give real-time order. For transactions, read {@link
/// io.halcyon.txn.participant.Participant}, which runs at a shard's leader, and {@link
/// io.halcyon.txn.coordinator.Coordinator}, which runs at a router.
@NullMarked
package io.halcyon.txn;

import org.jspecify.annotations.NullMarked;
