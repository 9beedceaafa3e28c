package io.halcyon.node.watch;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.wire.PairReader;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.raftstorage.entry.EffectKind;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.Ingestion;
import io.halcyon.rpc.memory.MessageMemoryPool;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Manages the watches on a node's shards: passes applied entries to the interested watches, and
/// schedules their send loops when the floor allows exposing changes.
///
/// Thread-safe.
public final class Watches {
  /// For each purpose.
  private static final int WATCHES_PER_SHARD_MAX = 1_000;

  private static final long TICK_MILLIS = 100;
  private static final long FAST_POLL_MILLIS = 20;

  private final Executor background;
  private final MessageMemoryPool pool;
  private final PhysicalClock clock;
  private final MemoryPool live;
  private final Map<ShardId, List<ShardWatch>> byShard = new ConcurrentHashMap<>();

  /// @param pool the memory pool for pages that are being sent; buffered changes may use half its
  ///   size in addition
  public Watches(Executor background, MessageMemoryPool pool, PhysicalClock clock) {
    this.background = background;
    this.pool = pool;
    this.clock = clock;
    this.live = new MemoryPool(pool.bytesMax() / 2);
  }

  /// Starts a watch at the shard's leader.
  ///
  /// @param afterTimestamp only later changes are sent; 0 for changes from now on
  /// @return a task that cancels the watch
  public Runnable watch(
      Replica replica,
      FloorKeeper floor,
      WatchedKeys watched,
      long afterTimestamp,
      WatchSink sink) {
    List<ShardWatch> watches =
        byShard.computeIfAbsent(replica.shard(), _ -> new CopyOnWriteArrayList<>());
    if (!hasRoom(watches, watched)) {
      sink.fail(
          new io.halcyon.core.failure.Failure.Overloaded(
              "shard %s has reached its limit of %d watches, of which %s"
                  .formatted(replica.shard(), WATCHES_PER_SHARD_MAX, FairShare.RESERVE_CLAUSE),
              java.time.Duration.ofSeconds(1)));
      return () -> {};
    }
    ShardWatch watch =
        new ShardWatch(
            replica, floor, watched, sink, new WatchPageReservation(pool, clock), background);
    sink.whenReady(watch::scheduleSend);
    watches.add(watch);
    watch.begin(afterTimestamp);
    return () -> {
      watch.end();
      watches.remove(watch);
    };
  }

  /// A router's own bound is not enough, because a tenant can watch through several routers.
  private static boolean hasRoom(List<ShardWatch> open, WatchedKeys wanted) {
    Tenant tenant = wanted.watcher().tenant();
    int free = WATCHES_PER_SHARD_MAX - 1;
    int ofDatabase = 1;
    int ofRole = 1;
    for (ShardWatch other : open) {
      if (other.purpose() == wanted.purpose()) {
        free--;
        ofDatabase += other.watcher().tenant().database() == tenant.database() ? 1 : 0;
        ofRole += other.watcher().tenant().equals(tenant) ? 1 : 0;
      }
    }
    return FairShare.admits(
        WATCHES_PER_SHARD_MAX, free, ofDatabase, ofRole, wanted.watcher().administrator());
  }

  /// Handles an applied entry. Called on the shard's apply thread.
  public void applied(ShardId shard, EntryReader entry) {
    List<ShardWatch> watches = byShard.get(shard);
    if (watches == null || watches.isEmpty()) {
      return;
    }
    List<ShardWatch> present = List.copyOf(watches);
    entry.rewind();
    while (entry.next()) {
      if (entry.kind() == EffectKind.PUT || entry.kind() == EffectKind.DELETE) {
        changed(entry, present);
      } else if (entry.kind() == EffectKind.INGEST) {
        Ingestion file = Ingestion.at(entry);
        present.forEach(watch -> watch.loaded(file.first(), file.last(), file.timestamp()));
      } else if (entry.kind() == EffectKind.LOAD) {
        loaded(entry, present);
      }
    }
    entry.rewind();
    present.forEach(ShardWatch::entryApplied);
  }

  private static void loaded(EntryReader entry, List<ShardWatch> watches) {
    PairReader pair = new PairReader(entry.buffer(), entry.valueOffset(), entry.valueLength());
    if (!pair.next()) {
      return;
    }
    byte[] first = pair.key();
    byte[] last = first;
    while (pair.next()) {
      byte[] key = pair.key();
      first = Arrays.compareUnsigned(key, first) < 0 ? key : first;
      last = Arrays.compareUnsigned(key, last) > 0 ? key : last;
    }
    for (ShardWatch watch : watches) {
      watch.loaded(first, last, entry.timestamp());
    }
  }

  private void changed(EntryReader entry, List<ShardWatch> watches) {
    byte[] key = entry.key();
    LiveChange change = null;
    for (ShardWatch watch : watches) {
      if (watch.wants(key)) {
        change = change == null ? new LiveChange(entry, live) : change;
        watch.applied(change);
      }
    }
  }

  /// Polls the watches until the timer shuts down. Without watches, it polls less often.
  public void pollOn(ScheduledExecutorService timer) {
    pollOn(timer, 0);
  }

  /// Polls once and schedules the next poll. No event signals that a shard's resolved timestamp has
  /// passed a watch's buffered changes, so such watches are also polled between ticks.
  private void pollOn(ScheduledExecutorService timer, long sinceTickMillis) {
    long wait = byShard.values().stream().allMatch(List::isEmpty) ? TICK_MILLIS : FAST_POLL_MILLIS;
    long since = sinceTickMillis + wait >= TICK_MILLIS ? 0 : sinceTickMillis + wait;
    var _ =
        timer.schedule(() -> pollOn(timer, since), wait * clock.slowdown(), TimeUnit.MILLISECONDS);
    if (sinceTickMillis == 0) {
      tick();
    } else {
      byShard.values().forEach(watches -> watches.forEach(ShardWatch::scheduleSendIfPending));
    }
  }

  /// Schedules every watch, so that it reports progress even without changes.
  void tick() {
    byShard.values().forEach(watches -> watches.forEach(ShardWatch::scheduleSend));
  }
}
