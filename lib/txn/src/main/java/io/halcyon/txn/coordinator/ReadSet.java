package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The keys and spans that must be unchanged when the transaction commits. These are its reads (if
/// serializable) and its locked keys (always, because locks are lost when a shard's leader fails).
///
/// The size is bounded. Too many reads are merged into a few covering spans, which is conservative
/// and may cause a restart.
final class ReadSet {
  private static final int MERGED_SPANS_MAX = 16;

  private final int spansMax;
  private final Map<Span, Long> reads = new LinkedHashMap<>();
  private final Map<Key, Long> locks = new LinkedHashMap<>();

  ReadSet(int spansMax) {
    this.spansMax = spansMax;
  }

  void read(Span span, long at) {
    // The earliest read counts, because a read at a later timestamp may have seen another value.
    reads.merge(span, at, Math::min);
    if (reads.size() > spansMax) {
      merge();
    }
  }

  /// Merges neighbours until a few spans remain, starting with the longest common key prefixes. A
  /// merged span thus tends to cover keys of one table, not the gap between two tables.
  private void merge() {
    List<Map.Entry<Span, Long>> sorted = new ArrayList<>(reads.entrySet());
    sorted.sort(Comparator.comparing(read -> read.getKey().start()));
    int[] alike = new int[sorted.size()];
    for (int i = 1; i < alike.length; i++) {
      byte[] before = sorted.get(i - 1).getKey().start().bytes();
      byte[] here = sorted.get(i).getKey().start().bytes();
      int mismatch = Arrays.mismatch(before, here);
      alike[i] = mismatch < 0 ? here.length : mismatch;
    }
    int[] ascending = Arrays.copyOfRange(alike, 1, alike.length);
    Arrays.sort(ascending);
    int kept = Math.min(MERGED_SPANS_MAX - 1, ascending.length - 1);
    int least = ascending[kept];
    reads.clear();
    Span hull = sorted.getFirst().getKey();
    long from = Long.MAX_VALUE;
    for (int i = 0; i < sorted.size(); i++) {
      Span span = sorted.get(i).getKey();
      if (i > 0 && alike[i] < least) {
        reads.merge(hull, from, Math::min);
        hull = span;
        from = Long.MAX_VALUE;
      }
      hull = hull.hull(span);
      from = Math.min(from, sorted.get(i).getValue());
    }
    reads.merge(hull, from, Math::min);
  }

  void locked(Key key, long at) {
    locks.merge(key, at, Math::min);
  }

  /// Records that a key's lock no longer protects its value.
  ///
  /// @param staysRead whether the commit must still validate the key as a read
  void unlocked(Key key, boolean staysRead) {
    Long from = locks.remove(key);
    if (from != null && staysRead) {
      read(Span.point(key), from);
    }
  }

  /// Returns the timestamp from which a key is locked; null if it is not locked.
  @Nullable Long lockedAt(Key key) {
    return locks.get(key);
  }

  Set<Key> lockedKeys() {
    return locks.keySet();
  }

  /// Returns how many keys are locked.
  int locks() {
    return locks.size();
  }

  boolean isEmpty() {
    return reads.isEmpty() && locks.isEmpty();
  }

  /// Returns whether a key was read, alone or within a span.
  boolean covers(Key key) {
    return reads.containsKey(Span.point(key))
        || reads.keySet().stream().anyMatch(span -> span.contains(key));
  }

  boolean hasReads() {
    return !reads.isEmpty();
  }

  /// Returns whether some read or lock is not known to be unchanged up to `timestamp`.
  boolean needsChecks(long timestamp) {
    return Lists.any(locks.values(), from -> from < timestamp)
        || Lists.any(reads.values(), from -> from < timestamp);
  }

  /// Records that all reads and locks are unchanged up to `timestamp`.
  ///
  /// @param skipped the keys that were not validated; they keep their timestamps for the commit
  void refreshed(long timestamp, Predicate<Key> skipped) {
    reads.replaceAll((span, from) ->
        span.isPoint() && skipped.test(span.start()) ? from : Math.max(from, timestamp));
    locks.replaceAll((key, from) -> skipped.test(key) ? from : Math.max(from, timestamp));
  }

  /// Returns the keys that were locked no later than they were read, by locks that the commit
  /// verifies.
  Set<Key> protectedBy(HeldLocks verified) {
    Set<Key> keys = new HashSet<>();
    locks.forEach((key, from) -> {
      LockMode mode = verified.mode(key);
      if (mode != null && mode != LockMode.KEY_SHARED && from.equals(since(key))) {
        keys.add(key);
      }
    });
    return keys;
  }

  /// Records that a key that was read is unchanged between two timestamps.
  void unchanged(Key key, long from, long upTo) {
    reads.computeIfPresent(Span.point(key), (_, read) -> read < from ? read : Math.max(read, upTo));
  }

  void clear() {
    reads.clear();
    locks.clear();
  }

  /// Returns the timestamp from which a key must be unchanged, if it was locked or point-read;
  /// otherwise null.
  @Nullable Long since(Key key) {
    Long locked = locks.get(key);
    Long read = reads.get(Span.point(key));
    if (locked == null || read == null) {
      return locked == null ? read : locked;
    }
    return Math.min(locked, read);
  }

  /// Returns the checks needed up to `timestamp`, by shard.
  ///
  /// @param held whether a key has a write that was, or will be, validated against {@link #since}
  Map<ShardId, List<Check>> checks(Routing routing, long timestamp, Predicate<Key> held) {
    return checks(routing, timestamp, held, new HeldLocks());
  }

  /// Returns the checks that a commit needs, by shard.
  ///
  /// @param verified the locks that must still be held, however recently they were checked
  Map<ShardId, List<Check>> checks(
      Routing routing, long timestamp, Predicate<Key> held, HeldLocks verified) {
    Map<ShardId, List<Check>> byShard = new LinkedHashMap<>();
    verified.forEach((key, grant) -> {
      if (!held.test(key)) {
        Check check = new Check(Span.point(key), locks.getOrDefault(key, Check.KEY_ONLY), grant);
        byShard.computeIfAbsent(routing.shardOf(key), _ -> new ArrayList<>()).add(check);
      }
    });
    locks.forEach((key, from) -> {
      if (verified.mode(key) == null && !held.test(key)) {
        add(byShard, routing, new Check(Span.point(key), from), timestamp);
      }
    });
    reads.forEach((span, from) -> {
      if (!span.isPoint() || !held.test(span.start())) {
        add(byShard, routing, new Check(span, from), timestamp);
      }
    });
    return byShard;
  }

  private static void add(
      Map<ShardId, List<Check>> byShard, Routing routing, Check check, long timestamp) {
    if (check.from() >= timestamp) {
      return;
    }
    for (ShardId shard : routing.shardsOf(check.span())) {
      byShard.computeIfAbsent(shard, _ -> new ArrayList<>()).add(check);
    }
  }
}
