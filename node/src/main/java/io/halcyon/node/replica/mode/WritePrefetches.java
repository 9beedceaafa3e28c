package io.halcyon.node.replica.mode;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.replica.command.Overlay;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.txn.participant.WouldBlockException;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the data that plain-mode writes depend on: from memory if possible, otherwise on the read
/// pool while the write is deferred. A write that prefetches versions latches their keys until it
/// is evaluated, so the versions stay the newest.
///
/// Owned by the shard's executor.
public final class WritePrefetches {
  /// Values beyond this total size are not retained, but read again when the write is evaluated.
  private static final int RETAINED_BYTES_MAX = 16 << 20;

  private final ReplicaData data;
  private final Executor reads;
  private final Runnable flush;
  private final Map<PendingWrite, CompletableFuture<Optional<RequestOutcome>>> outcomes =
      new HashMap<>();
  private final Map<PendingWrite, CompletableFuture<Map<Key, Overlay.Slot>>> versions =
      new HashMap<>();
  private final Map<Key, PendingWrite> latches = new HashMap<>();
  private @Nullable LeaderState leader;
  private @Nullable Ownership ownership;

  /// @param flush starts a run of the shard's executor
  public WritePrefetches(ReplicaData data, Executor reads, Runnable flush) {
    this.data = data;
    this.reads = reads;
    this.flush = flush;
  }

  /// Discards the prefetches of another term or ownership.
  ///
  /// @param current the current leader state; null if plain mode has ended
  void retainOnly(@Nullable LeaderState current) {
    if (current != leader || ownership != data.ownership()) {
      leader = current;
      ownership = data.ownership();
      outcomes.clear();
      versions.clear();
      latches.clear();
    }
  }

  /// Returns whether a write waits for its own prefetch, or for another write's latch.
  boolean delays(PendingWrite write) {
    if (outcomes.isEmpty() && versions.isEmpty()) {
      return false;
    }
    return isRunning(outcomes.get(write))
        || isRunning(versions.get(write))
        || Lists.any(
            write.command().keys(), key -> latches.getOrDefault(new Key(key), write) != write);
  }

  private static boolean isRunning(@Nullable CompletableFuture<?> read) {
    return read != null && !read.isDone();
  }

  /// Returns the stored outcome of a write's request id, or null. The write is registered as the
  /// first attempt of that id, so no outcome is stored meanwhile.
  ///
  /// @throws WouldBlockException if a prefetch has been started
  @Nullable RequestOutcome outcome(PendingWrite write) {
    RequestId id = write.command().id();
    return read(outcomes, write, () -> Optional.ofNullable(data.shardState().outcome(id)))
        .orElse(null);
  }

  /// Returns the newest stored versions of a write's keys.
  ///
  /// @param entry the overlay of the entry being evaluated, which has all in-flight writes of these
  ///   keys
  /// @throws WouldBlockException if the write must be deferred
  Map<Key, Overlay.Slot> versions(PendingWrite write, Overlay entry) {
    List<byte[]> keys = write.command().keys();
    if (Lists.any(keys, entry::wrote)) {
      // A prefetch could miss that entry's writes.
      return ReadScope.cacheOnly(() -> newest(Lists.filter(keys, key -> !entry.wrote(key))));
    }
    try {
      return read(versions, write, () -> newest(keys));
    } catch (WouldBlockException e) {
      keys.forEach(key -> latches.put(new Key(key), write));
      throw e;
    }
  }

  /// Releases the prefetches and latches of a write that is evaluated or settled.
  void release(PendingWrite write) {
    if (!outcomes.isEmpty()) {
      outcomes.keySet().remove(write);
    }
    if (!versions.isEmpty() && versions.keySet().remove(write)) {
      write.command().keys().forEach(key -> latches.remove(new Key(key)));
    }
  }

  private Map<Key, Overlay.Slot> newest(List<byte[]> keys) {
    Map<Key, Overlay.Slot> found = new HashMap<>();
    long bytes = 0;
    for (byte[] key : keys) {
      var version = data.store().newest(key);
      bytes += version == null ? 0 : version.value().length;
      if (version == null || bytes <= RETAINED_BYTES_MAX) {
        found.put(new Key(key), new Overlay.Slot(version));
      }
    }
    return found;
  }

  private <T> T read(
      Map<PendingWrite, CompletableFuture<T>> started, PendingWrite write, Supplier<T> read) {
    CompletableFuture<T> done = started.isEmpty() ? null : started.get(write);
    try {
      return done == null ? ReadScope.cacheOnly(read) : done.join();
    } catch (WouldBlockException e) {
      CompletableFuture<T> running = CompletableFuture.supplyAsync(read, reads);
      started.put(write, running);
      var _ = running.whenComplete((_, _) -> flush.run());
      throw e;
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
