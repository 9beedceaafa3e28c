package io.halcyon.raftstorage.ratis;

import java.time.Duration;

/// Settings of Raft on a node, prefix `node.raft`. The defaults suit eight shards in a process of
/// less than 512 MiB.
///
/// @param electionTimeoutMin minimum time without contact from the leader before a follower starts
///   an election
/// @param electionTimeoutMax maximum of that time; each election timeout is random between the two.
///   Both grow while the node lacks CPU
/// @param stepDownWait after losing its majority, a leader steps down and starts no election for
///   this long
/// @param requestTimeout minimum timeout of a Raft RPC; that of appends grows with a follower's
///   latency
/// @param pauseMax a process that was suspended for longer stops its Raft server
/// @param entryBytesMax largest entry. Must not be lowered below the largest entry in an existing
///   log
/// @param pendingEntriesMax entries of one shard that wait for their commit; more are refused
/// @param pendingBytesMax bytes of one shard that wait for their commit; more are refused
/// @param segmentBytes size of a log file; each shard keeps the entries of its open one in the heap
/// @param cachedSegments closed log files of one shard whose entries stay in memory
/// @param cacheBytes maximum bytes of cached log segments; at least one segment is cached
/// @param flushEntries the store is flushed, so that the log can be purged, after this many entries
/// @param retainedEntries entries kept below the purge position for followers that are a bit behind
/// @param logBytesMax a shard's log that is larger is purged to half of this, however few entries
///   it has; for a follower that is catching up it may grow to four times as much, or to the size
///   of the store if the disk has as much free
/// @param idlePurgeAfter a log that has grown by less than 128 KiB for this long is purged of the
///   entries that all replicas have; an absent replica is waited for 20 times as long; 0 for never
/// @param applyTimeout a replica that applies no committed entry for this long is stopped and
///   opened again; if it stalls at the same entry again, it is rebuilt from the others
public record RaftConfig(
    Duration electionTimeoutMin,
    Duration electionTimeoutMax,
    Duration stepDownWait,
    Duration requestTimeout,
    Duration pauseMax,
    int entryBytesMax,
    int pendingEntriesMax,
    long pendingBytesMax,
    long segmentBytes,
    int cachedSegments,
    long cacheBytes,
    long flushEntries,
    long retainedEntries,
    long logBytesMax,
    Duration idlePurgeAfter,
    Duration applyTimeout) {
  private static final int MIB = 1024 * 1024;

  public static final RaftConfig DEFAULT =
      new RaftConfig(
          Duration.ofSeconds(1),
          Duration.ofSeconds(2),
          Duration.ofSeconds(2),
          Duration.ofSeconds(3),
          Duration.ofHours(1),
          4 * MIB,
          1024,
          32L * MIB,
          2L * MIB,
          1,
          4L * MIB,
          20_000,
          2_000,
          256L * MIB,
          Duration.ofSeconds(30),
          Duration.ofSeconds(30));

  public RaftConfig {
    atLeast("election-timeout-min", electionTimeoutMin.toMillis(), 50);
    atLeast("election-timeout-max", electionTimeoutMax.toMillis(), electionTimeoutMin.toMillis());
    atLeast("step-down-wait", stepDownWait.toMillis(), electionTimeoutMin.toMillis());
    atLeast("request-timeout", requestTimeout.toMillis(), 100);
    atLeast("pause-max", pauseMax.toMillis(), 10_000);
    atLeast("entry-bytes-max", entryBytesMax, 64 * 1024);
    atLeast("pending-entries-max", pendingEntriesMax, 8);
    atLeast("pending-bytes-max", pendingBytesMax, entryBytesMax);
    atLeast("segment-bytes", segmentBytes, 16 * 1024);
    atLeast("cached-segments", cachedSegments, 1);
    atLeast("cache-bytes", cacheBytes, 0);
    atLeast("flush-entries", flushEntries, 1);
    atLeast("retained-entries", retainedEntries, 0);
    atLeast("log-bytes-max", logBytesMax, 2 * segmentBytes);
    atLeast("idle-purge-after", idlePurgeAfter.toMillis(), 0);
    atLeast("apply-timeout", applyTimeout.toMillis(), 2_000);
  }

  private static void atLeast(String key, long value, long least) {
    if (value < least) {
      throw new IllegalArgumentException(
          "node.raft." + key + " = " + value + " is less than " + least);
    }
  }
}
