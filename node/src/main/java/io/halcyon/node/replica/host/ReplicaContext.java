package io.halcyon.node.replica.host;

import io.halcyon.core.hlc.HlcClock;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.read.ScanThreads;
import io.halcyon.node.replica.state.Lease;

/// The services that all replicas of a node share: the clock, the floor, the serving lease, and the
/// limits of memory and of scans. {@link Replica} passes each to the parts that use it.
///
/// @param lease decides whether this node may serve now
public record ReplicaContext(
    HlcClock clock,
    FloorKeeper floor,
    Lease lease,
    ReplicaMemory memory,
    ScanThreads scanThreads) {}
