package io.halcyon.node.sharding;

import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.ColocationUsage;
import java.util.List;

/// The size and load of a data shard, as its leader reports them.
///
/// @param share its fraction of its placement group's tokens, from 0 to 1
/// @param includesOtherHalf whether `bytes` includes keys that it lost in a split, because its
///   leader has no estimate without them
/// @param groups its colocation groups that have data or requests
/// @param unhealthyNodes the nodes whose replica is down, failed or not reporting
record ShardUsage(
    ShardRecord record,
    long leader,
    double share,
    long bytes,
    boolean includesOtherHalf,
    Load load,
    List<ColocationUsage> groups,
    List<Long> unhealthyNodes) {
  /// Requests per second, and three disjoint parts of them.
  ///
  /// @param hottestKey those for the most requested key
  /// @param fanOut range reads that every shard receives
  /// @param rows the equivalent of the rows that scans read
  record Load(double total, double hottestKey, double fanOut, double rows) {}

  int id() {
    return record.getId();
  }

  double rate() {
    return load.total();
  }

  /// Returns the bytes outside its colocation groups. Their old MVCC versions count here too.
  double spreadBytes() {
    return (double) Math.max(0, bytes - groups.stream().mapToLong(ColocationUsage::bytes).sum());
  }

  /// Returns the requests per second outside its colocation groups.
  double spreadRate() {
    return Math.max(0, rate() - groups.stream().mapToDouble(ColocationUsage::rate).sum());
  }
}
