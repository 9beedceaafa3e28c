package io.halcyon.router.backup;

import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.parts.Part;
import io.halcyon.backup.parts.Task;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LeaseRenewer;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A router's right to work on one part. A background thread renews it. No clock is trusted: every
/// write is fenced by the stored part or by the lease's end. Thread-safe.
final class PartLease implements RouterCluster.Fence, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PartLease.class);
  private static final int RENEWALS = 6;

  private final BackupServices services;
  private final PartStore store;
  private final long task;
  private final LeaseRenewer renewer = new LeaseRenewer();
  // As last stored. Written under this object's lock.
  private volatile PartStore.LeasedPart held;
  private volatile boolean stopped;

  /// Whether a bulk-loaded batch of an unfinished step may be in flight.
  private volatile boolean loading;

  private boolean released;

  private PartLease(BackupServices services, PartStore.Stage stage, PartStore.LeasedPart held) {
    this.services = services;
    this.store = new PartStore(stage.job());
    this.task = stage.task();
    this.held = held;
  }

  /// Claims a part that is free, reserved for this router, or whose lease has expired; null if it
  /// is not.
  static @Nullable PartLease claim(
      BackupServices services, PartStore.Stage stage, PartStore.LeasedPart seen) {
    PartStore store = new PartStore(stage.job());
    Optional<PartStore.LeasedPart> claimed =
        services.jobs().transact(transaction -> {
          PartStore.LeasedPart part = store.part(transaction, seen);
          if (part == null
              || !stage.equals(store.stage(transaction))
              || !isClaimable(part, services.routerId(), transaction.readTimestamp())) {
            return Optional.empty();
          }
          var mine =
              new PartStore.LeasedPart(
                  part.id(), part.part(), Randomness.identity(), services.routerId(), end(services, transaction));
          store.put(transaction, mine);
          return Optional.of(mine);
        });
    return claimed.map(part -> new PartLease(services, stage, part).startRenewing()).orElse(null);
  }

  static boolean isClaimable(PartStore.LeasedPart part, long router, long timestamp) {
    return part.until() < timestamp || part.isReservedFor(router);
  }

  private static long end(BackupServices services, StorageReads transaction) {
    return transaction.readTimestamp() + HlcTimestamp.packMillis(services.lease().toMillis());
  }

  private PartLease startRenewing() {
    renewer.start("backup-part-lease", services.lease().dividedBy(RENEWALS), _ -> renew());
    return this;
  }

  private synchronized boolean renew() {
    if (stopped || released) {
      return false;
    }
    try {
      held = services.storage().transact(transaction -> hold(transaction, stored(transaction).part()));
      return true;
    } catch (RunningJob.Stopped _) {
      stopped = true;
      return false;
    }
  }

  private PartStore.LeasedPart hold(StorageTransaction transaction, Part part) {
    var next =
        new PartStore.LeasedPart(
            held.id(), part, held.holder(), held.router(), Math.max(held.until(), end(services, transaction)));
    store.put(transaction, next);
    return next;
  }

  /// @throws RunningJob.Stopped if the stage has ended, or the part has another holder
  private PartStore.LeasedPart stored(StorageReads transaction) {
    PartStore.Stage stage = store.stage(transaction);
    PartStore.LeasedPart part = store.part(transaction, held);
    if (stage == null || stage.task() != task || part == null || part.holder() != held.holder()) {
      throw new RunningJob.Stopped();
    }
    return part;
  }

  Part part() {
    return held.part();
  }

  long task() {
    return task;
  }

  boolean isStopped() {
 return stopped;
 }

 void stop() {
    stopped = true;
  }

  /// @throws RunningJob.Stopped if the lease is known to be lost, or the work must stop
  void requireRunning() {
    if (stopped) {
      throw new RunningJob.Stopped();
    }
  }

  @Override
  public long notAfter() {
    loading = true;
    return held.until();
  }

  @Override
  public void require(StorageTransaction transaction) {
    var _ = stored(transaction);
  }

  /// Stores a step's result, and returns whether this lease now holds its first remaining part.
  /// After a failure the lease must be closed, because the result may have been stored.
  ///
  /// @param bytes what the step has read
  /// @throws RunningJob.Stopped if nothing was stored, because the part is lost
  synchronized boolean commit(Task.Step step, long bytes) {
    loading = false;
    var share = new PartStore.Share(services.routerAddress().get(), step.records(), bytes);
    Optional<PartStore.LeasedPart> next =
        services.jobs().transact(transaction -> {
          require(transaction);
          DataFile file = step.file();
          if (file != null) {
            store.addFile(transaction, held.part().group(), task, file);
          }
          store.addShare(transaction, services.routerId(), share);
          if (step.rest().isEmpty()) {
            store.remove(transaction, held);
            return Optional.empty();
          }
          step.rest().stream()
              .skip(1)
              .forEach(part -> store.put(transaction, PartStore.LeasedPart.free(Randomness.identity(), part)));
          return Optional.of(hold(transaction, step.rest().getFirst()));
        });
    released = next.isEmpty();
    held = next.orElse(held);
    return !released;
  }

  /// Tells the job's owner why a step has failed, unless the part is lost.
  void report(PartProblem problem) {
    var _ =
        services.jobs().transact(transaction -> {
          require(transaction);
          PartStore.Stage stage = Objects.requireNonNull(store.stage(transaction));
          if (stage.problem() == null) {
            store.put(transaction, new PartStore.Stage(stage.job(), task, problem));
          }
          return true;
        });
  }

  /// Frees the part: at once, or at the lease's end if a batch may be in flight.
  @Override
  public synchronized void close() {
    renewer.close();
    if (released) {
      return;
    }
    released = true;
    try {
      services.storage().update(transaction -> {
        PartStore.LeasedPart part = store.part(transaction, held);
        if (part != null && part.holder() == held.holder()) {
          store.put(
              transaction,
              new PartStore.LeasedPart(part.id(), part.part(), 0, 0, loading ? part.until() : 0));
        }
      });
    } catch (HalcyonException | SqlError e) {
      log.atDebug().setCause(e).log("a part's lease is left to expire");
    }
  }
}
