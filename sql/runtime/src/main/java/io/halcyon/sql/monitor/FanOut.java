package io.halcyon.sql.monitor;

import java.util.BitSet;

/// Counts the requests that one session sends to shards. Thread-safe.
public final class FanOut {
  private final BitSet shards = new BitSet();
  private long requests;

  /// @param shards the number of distinct shards that received requests
  public record Sent(int shards, long requests) {}

  public synchronized void sent(int shard) {
    shards.set(shard);
    requests++;
  }

  /// Returns the counts since the last call, and resets them.
  public synchronized Sent take() {
    Sent sent = new Sent(shards.cardinality(), requests);
    shards.clear();
    requests = 0;
    return sent;
  }
}
