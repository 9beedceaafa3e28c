package io.halcyon.sql.engine.spread;

/// The load of a colocation group at the leader of its shard. Rates are requests per second.
///
/// @param keyRate the requests for single keys
/// @param hottestKeyRate those for its busiest key
/// @param leaderRate the requests for all shards that this node leads
/// @param cpu the use of the leader's machine, from 0 to 1
/// @param leastOtherCpu that of the idlest other machine with an active node; 1 if there is none
public record GroupLoad(
    int group,
    double keyRate,
    double hottestKeyRate,
    double leaderRate,
    double cpu,
    double leastOtherCpu) {}
