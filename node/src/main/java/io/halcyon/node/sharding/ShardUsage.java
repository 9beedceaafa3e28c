package io.halcyon.node.sharding;

import io.halcyon.proto.v1.ShardRecord;
import java.util.List;

/// The size and load of a data shard, as its leader reports them.
///
/// @param share its fraction of its placement group's tokens, from 0 to 1
/// @param purging whether `bytes` still includes keys that it lost in a split
/// @param rate key requests per second
/// @param hottestKeyRate the part of `rate` that is for one key
/// @param unhealthyNodes the nodes whose replica is down, failed or not reporting
record ShardUsage(
    ShardRecord record,
    long leader,
    double share,
    long bytes,
    boolean purging,
    double rate,
    double hottestKeyRate,
    List<Long> unhealthyNodes) {
  int id() {
    return record.getId();
  }
}
