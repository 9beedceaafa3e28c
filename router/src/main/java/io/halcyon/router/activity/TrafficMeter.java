package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.sql.storage.Traffic;
import java.util.HashSet;
import java.util.Set;

/// Counts a statement's requests to shards, for `EXPLAIN ANALYZE`. Thread-safe.
public final class TrafficMeter {
  @GuardedBy("this")
  private final Set<Integer> shards = new HashSet<>();

  @GuardedBy("this")
  private long requests;

  @GuardedBy("this")
  private long retries;

  @GuardedBy("this")
  private long bytes;

  /// Counts a request to a shard.
  public synchronized void recordRequest(int shard) {
    shards.add(shard);
    requests++;
  }

  /// Counts the bytes of a response.
  public synchronized void recordBytes(long count) {
    bytes += count;
  }

  /// Counts a request that returned no data, as a retry.
  public synchronized void recordRetry() {
    retries++;
  }

  /// @param written the shards on which the transaction writes
  public synchronized Traffic read(Set<Integer> written) {
    Set<Integer> all = new HashSet<>(shards);
    all.addAll(written);
    return new Traffic(all.size(), requests, retries, bytes, written.size());
  }
}
