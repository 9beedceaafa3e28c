package io.halcyon.raftstorage.ratis;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.engine.ingest.StagedFiles;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.log.CheckpointSource;
import io.halcyon.raftstorage.log.RemovalFailures;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.raftstorage.ratis.files.CheckpointLogTrimmer;
import io.halcyon.raftstorage.ratis.files.ClosedSegment;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import io.halcyon.raftstorage.ratis.files.MembersFile;
import io.halcyon.raftstorage.ratis.files.SyncMark;
import io.halcyon.raftstorage.ratis.internal.SegmentSeal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The background tasks of one replica: flushing its store, purging its log, fetching a checkpoint,
/// and diagnosing a failure. At most one flush and one fetch are in progress per replica.
///
/// Without its workaround for Ratis, this test fails:
/// - `LongFetchIT#aFailedFetchIsReportedToTheLeaderAsNothingToInstall`
final class ReplicaTasks {
  private static final Logger log = LoggerFactory.getLogger(ReplicaTasks.class);

  private final HostThreads threads;
  private final CheckpointSource checkpoints;
  private final Runnable fetched;
  private final LogMemory memory;
  private final IdleLog idle;
  private final StagedFileCleanup cleanup;
  private final LogErasure erasure = new LogErasure();
  private final AtomicBoolean compacting = new AtomicBoolean();
  private final AtomicBoolean flushing = new AtomicBoolean();
  private final AtomicBoolean syncing = new AtomicBoolean();

  /// There is nothing to trim until the applied index exceeds this; -1 if there may be something
  /// now.
  private volatile long trimmedAt = -1;

  /// The store's count at the last trim.
  private volatile long linkedBytes;

  /// @param fetched called when a checkpoint has been fetched, before it is used
  ReplicaTasks(
      RaftConfig config,
      HostThreads threads,
      LogMemory memory,
      CheckpointSource checkpoints,
      Runnable fetched) {
    this.memory = memory;
    this.idle = new IdleLog(config);
    this.cleanup = new StagedFileCleanup(config);
    this.threads = threads;
    this.checkpoints = checkpoints;
    this.fetched = fetched;
  }

  LogMemory memory() {
    return memory;
  }

  LogErasure erasure() {
    return erasure;
  }

  Executor disk() {
    return threads.disk();
  }

  /// Returns an executor for long tasks, which must not delay flushes.
  Executor background() {
    return threads.fetch();
  }

  /// Syncs the log's sync mark in the background.
  void sync(SyncMark mark) {
    if (mark.isDirty() && syncing.compareAndSet(false, true)) {
      background()
          .execute(() -> {
            mark.sync();
            syncing.set(false);
          });
    }
  }

  /// Flushes the store and purges the log in the background, if either is due.
  void trim(
      RaftServer.Division division,
      StoreDirectory storeDir,
      MembersFile saved,
      Runnable appendNoOp) {
    if (flushing.compareAndSet(false, true)) {
      threads.disk().execute(() -> trimNow(division, storeDir, saved, appendNoOp));
    }
  }

  private void trimNow(
      RaftServer.Division division,
      StoreDirectory storeDir,
      MembersFile saved,
      Runnable appendNoOp) {
    try {
      ShardStore store = storeDir.store();
      long applied = store.appliedIndex();
      StagedFiles staged = storeDir.staged();
      boolean hasFiles = !staged.retention().isEmpty();
      if (applied == trimmedAt && !hasFiles) {
        return;
      }
      storeDir.discardUnneeded();
      Path files = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
      if (hasFiles) {
        cleanup.run(division, staged, files);
      }
      long linked = store.measurements().linkedBytes();
      if (hasFiles || linked != linkedBytes) {
        linkedBytes = linked;
        compactSmallFiles(storeDir);
      }
      List<ClosedSegment> closed = StagedFileCleanup.withFiles(LogSegments.closed(files), staged);
      // With a log as large as the store, a fetch catches up as long as it is faster than client
      // writes.
      long worth =
          Math.min(store.measurements().stats().sstBytes(), files.toFile().getUsableSpace());
      long needed = LogInspection.neededIndex(division);
      idle.observe(
          StagedFileCleanup.withFiles(LogSegments.open(files), staged),
          SystemClock.INSTANCE.monotonicNanos());
      LogRetention retention = memory.retention();
      long last =
          Math.max(
              retention.purgeable(closed, applied, needed, worth),
              idle.purgeable(
                  closed, Math.min(applied, needed), LogInspection.commonIndex(division)));
      last = Math.max(last, erasure.purgeable(closed, Math.min(applied, needed)));
      if (lastFlushed(store) < last || applied - store.durableIndex() >= retention.flushEntries()) {
        store.flush();
      }
      RaftConfiguration members = division.getRaftConf();
      if (last != LogRetention.NOTHING && members.getLogEntryIndex() <= applied) {
        saved.catchUp(members);
        // Ratis reports a failure itself.
        var _ = division.getRaftLog().purge(Math.min(last, lastFlushed(store)));
        idle.purged();
      }
      if (idle.shouldSeal()) {
        SegmentSeal.sealOpenSegment(division);
      }
      if (idle.takeNoOp()) {
        appendNoOp.run();
      }
      trimmedAt = closed.isEmpty() && !idle.hasPendingSteps() ? applied : -1;
    } catch (HalcyonException | IOException | IllegalStateException e) {
      // The next run retries if the store was being swapped or closed. The next write reports a
      // failing disk.
      log.atLevel(e instanceof IOException || storeDir.failure() != null ? Level.WARN : Level.DEBUG)
          .addKeyValue("why", e.toString())
          .log("log could not be purged");
    } finally {
      flushing.set(false);
    }
  }

  /// A store that was never flushed reports index 0, but does not contain entry 0.
  private static long lastFlushed(ShardStore store) {
    AppliedPosition durable = store.durable();
    return durable.term() == 0 ? LogRetention.NOTHING : durable.index();
  }

  private void compactSmallFiles(StoreDirectory storeDir) {
    if (compacting.compareAndSet(false, true)) {
      background().execute(() -> compactNow(storeDir));
    }
  }

  private void compactNow(StoreDirectory storeDir) {
    try {
      boolean more = true;
      while (more) {
        more = storeDir.store().compactSmallFiles();
      }
    } catch (HalcyonException e) {
      log.atLevel(storeDir.closed() ? Level.DEBUG : Level.WARN)
          .addKeyValue("why", e.toString())
          .log("small files could not be compacted");
    } finally {
      compacting.set(false);
    }
  }

  /// Fetches a checkpoint that covers the log up to `minIndex`. The result is the checkpoint's
  /// position, or null if there is nothing to install: the leader is empty, the local log already
  /// covers the checkpoint, or the fetch failed. The leader sends another notice if its log is
  /// still insufficient.
  ///
  /// Ratis requests no other checkpoint before it has consumed the result. It would log an
  /// exceptional result as an error.
  CompletableFuture<@Nullable TermIndex> fetch(
      RaftServer.Division division, StoreDirectory storeDir, NodeId from, long minIndex) {
    return CompletableFuture.<@Nullable TermIndex>supplyAsync(
        () -> receive(division, storeDir, from, minIndex), threads.fetch());
  }

  private @Nullable TermIndex receive(
      RaftServer.Division division, StoreDirectory storeDir, NodeId from, long minIndex) {
    try {
      Optional<AppliedPosition> position =
          storeDir.receive(
              checkpoints,
              from,
              minIndex,
              whole -> CheckpointLogTrimmer.trimForCheckpoint(division, whole));
      fetched.run();
      return position.map(at -> TermIndex.valueOf(at.term(), at.index())).orElse(null);
    } catch (IOException | HalcyonException e) {
      log.atLevel(storeDir.closed() ? Level.DEBUG : Level.WARN)
          .addKeyValue("from", from)
          .addKeyValue("minIndex", minIndex)
          .setCause(e)
          .log("checkpoint not fetched");
      return null;
    }
  }

  /// Returns the reason why Ratis closed a replica unexpectedly.
  Failure closedByItself(ShardId shard, @Nullable RaftStorage storage, boolean member) {
    if (!member) {
      return RemovalFailures.certain(shard);
    }
    if (storage != null) {
      try {
        var damage = LogSegments.damage(storage.getStorageDir().getCurrentDir().toPath());
        if (damage.isPresent()) {
          return new Failure.Corrupted(shard, damage.get());
        }
      } catch (ReadErrors.UnreadableFileException e) {
        return e.failure(shard);
      } catch (UncheckedIOException | IOException e) {
        return new Failure.Unavailable("the log of " + shard + " cannot be read: " + e);
      }
    }
    return RemovalFailures.possible(shard);
  }
}
