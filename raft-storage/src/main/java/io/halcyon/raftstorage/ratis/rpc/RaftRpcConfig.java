package io.halcyon.raftstorage.ratis.rpc;

import java.time.Duration;

/// Settings of the Raft messages between nodes.
///
/// @param appendsMax appends of one group in flight to one follower
/// @param appendBytesMax their bytes; one append is always allowed
/// @param round how often the followers of a busy group learn what is committed, and the spare ones
///   among them get their entries; so also the longest that a follower which stalls holds an entry
///   up
/// @param askClock followers whose acknowledgement is not waited for send their clock reading at
///   once when there is a new entry
public record RaftRpcConfig(int appendsMax, long appendBytesMax, Duration round, boolean askClock) {
  public static final RaftRpcConfig DEFAULT =
      new RaftRpcConfig(64, 16L << 20, Duration.ofMillis(40), true);

  public RaftRpcConfig {
    if (appendsMax < 1) {
      throw new IllegalArgumentException("RaftRpcConfig.appendsMax must be positive");
    }
    if (appendBytesMax < 1) {
      throw new IllegalArgumentException("RaftRpcConfig.appendBytesMax must be positive");
    }
    if (round.isNegative()) {
      throw new IllegalArgumentException("RaftRpcConfig.round must not be negative: " + round);
    }
  }
}
