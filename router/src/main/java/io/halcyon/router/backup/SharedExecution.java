package io.halcyon.router.backup;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.operation.JobResult;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.parts.Part;
import io.halcyon.backup.parts.Task;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the stages of a job on all routers. The job's owner stores the decisions and the parts,
/// each in a transaction that it can commit only while it owns the job, and waits for the routers'
/// {@link PartWorkers}.
///
/// Used by one thread at a time, except for {@link #report}.
final class SharedExecution implements Execution<Loads>, RouterCluster.Fence {
  private static final String STAGES = "stages";
  private static final Duration POLL_MIN = Duration.ofMillis(20);
  private static final Duration POLL_MAX = Duration.ofMillis(250);
  private static final Duration REPORT_EVERY = Duration.ofSeconds(1);

  /// How long a new part is kept for its router, which searches every second.
  private static final Duration RESERVATION = Duration.ofSeconds(5);

  /// @param begun how many stages have begun
  /// @param task that of the last one
  /// @param epoch that of a ring which has the placement groups of its parts
  private record Stages(int begun, long task, long epoch) {}

  private final BackupServices services;
  private final RunningJob<BackupSpec> job;
  private final PartWorkers workers;
  private final PartStore store;
  private final RouterCluster cluster;

  /// The number of calls of {@link #run}.
  private int stage;

  private @Nullable BackupDirectory root;
  private @Nullable List<Long> routers;
  private @Nullable JobResult result;

  SharedExecution(BackupServices services, RunningJob<BackupSpec> job, PartWorkers workers) {
    this.services = services;
    this.job = job;
    this.workers = workers;
    this.store = new PartStore(job.id());
    this.cluster = new RouterCluster(services, this);
  }

  @Override
  public RouterCluster cluster() {
    return cluster;
  }

  @Override
  public BackupDirectory root() {
    if (root == null) {
      try {
        root = services.root(job.specification());
      } catch (IOException e) {
        throw PartProblem.of(e).toSqlError();
      }
    }
    return root;
  }

  @Override
  public <T> @Nullable T recall(String name, Class<T> type) {
    byte[] stored = read(snapshot -> store.decision(snapshot, name));
    return stored.length == 0 ? null : PartStore.expand(stored, type);
  }

  @Override
  public void remember(String name, Object value) {
    byte[] stored = PartStore.compress(value);
    update(transaction -> {
      if (store.decision(transaction, name).length > 0) {
        throw new HalcyonException(new Failure.Unavailable("an earlier attempt has committed late"));
      }
      store.putDecision(transaction, name, stored);
    });
  }

  @Override
  public void run(Task<? super Loads> task, List<? extends Part> parts, long recordsExpected)
      throws IOException, InterruptedException {
    stage++;
    job.awaitRunning();
    if (read(this::stages).begun() < stage) {
      begin(task, parts);
    }
    if (read(this::stages).begun() == stage) {
      workers.searchSoon();
      await(recordsExpected == 0 ? 0 : records() + recordsExpected);
    }
  }

  private Stages stages(StorageReads transaction) {
    byte[] stored = store.decision(transaction, STAGES);
    return stored.length == 0 ? new Stages(0, 0, 0) : PartStore.expand(stored, Stages.class);
  }

  /// Returns the placement groups in which the job may have parts and files.
  private List<Integer> groups(StorageReads transaction) {
    if (services.view().current().epoch() < stages(transaction).epoch()) {
      throw new HalcyonException(new Failure.Unavailable("the router has an older ring than the job"));
    }
    return services.groups();
  }

  /// Deals the parts out to the routers, so that the first router to look does not take all of a
  /// small stage.
  private void begin(Task<?> task, List<? extends Part> parts) {
    byte[] stored = PartStore.compress(task);
    List<Long> all = routers();
    Stages next = new Stages(stage, Randomness.identity(), services.view().current().epoch());
    update(transaction -> {
      if (stages(transaction).begun() >= stage) {
        return;
      }
      store.putDecision(transaction, STAGES, PartStore.compress(next));
      store.putDecision(transaction, PartWorkers.TASK, stored);
      store.put(transaction, new PartStore.Stage(job.id(), next.task(), null));
      long until = transaction.readTimestamp() + HlcTimestamp.packMillis(RESERVATION.toMillis());
      for (int id = 0; id < parts.size(); id++) {
        long router = all.get((id + stage - 1) % all.size());
        store.put(transaction, new PartStore.LeasedPart(id, parts.get(id), 0, router, until));
      }
    });
  }

  /// Returns the routers, this one first.
  private List<Long> routers() {
    if (routers == null) {
      routers =
          Stream.concat(Stream.of(services.routerId()), services.routers().get().stream())
              .distinct()
              .toList();
    }
    return routers;
  }

  private void await(long recordsAtEnd) throws IOException, InterruptedException {
    long reportAt = services.clock().monotonicNanos() + REPORT_EVERY.toNanos();
    for (long pause = POLL_MIN.toNanos(); ; pause = Math.min(2 * pause, POLL_MAX.toNanos())) {
      job.awaitRunning();
      PartStore.Stage now = services.storage().<PartStore.@Nullable Stage>readSnapshot(store::stage);
      PartProblem problem = now == null ? null : now.problem();
      if (now != null && problem != null) {
        if (problem.kind() == PartProblem.Kind.TRANSIENT) {
          update(transaction -> store.put(transaction, new PartStore.Stage(now.job(), now.task(), null)));
        }
        problem.raise();
      }
      if (!read(snapshot -> store.hasParts(snapshot, groups(snapshot)))) {
        update(store::removeStage);
        return;
      }
      if (now == null) {
        throw new BackupException("the job's parts have been stopped");
      }
      // Progress ends a job's trouble, but that of a recurring one lasts until a backup succeeds.
      boolean troubled = BackupSpec.RECURRING.includes(job.job()) && job.lease().run().trouble() != null;
      if (!troubled && services.clock().monotonicNanos() - reportAt > 0) {
        reportAt = services.clock().monotonicNanos() + REPORT_EVERY.toNanos();
        JobProgress counts = read(this::counts);
        Double fraction = recordsAtEnd == 0 ? null : Math.min(1, (double) counts.rows() / recordsAtEnd);
        report(progress -> progress.withCounts(counts.rows(), counts.bytes()).withFraction(fraction));
      }
      LockSupport.parkNanos(pause);
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }

  /// Changes the job's stored progress.
  synchronized void report(UnaryOperator<JobProgress> change) {
    JobProgress next = change.apply(job.progress());
    if (!next.equals(job.progress())) {
      job.saveProgress(next);
    }
  }

  private JobProgress counts(StorageReads transaction) {
    List<PartStore.Share> shares = store.shares(transaction);
    return JobProgress.NONE.withCounts(
        shares.stream().mapToLong(PartStore.Share::records).sum(),
        shares.stream().mapToLong(PartStore.Share::bytes).sum());
  }

  Map<String, Long> bytesByRouter() {
    return read(store::shares).stream()
        .collect(
            Collectors.toMap(PartStore.Share::address, PartStore.Share::bytes, Long::sum, TreeMap::new));
  }

  @Override
  public List<DataFile> files() {
    return read(snapshot -> {
      // A former owner must not see the empty list that a later owner's cleanup leaves.
      job.fence(snapshot);
      long task = stages(snapshot).task();
      return groups(snapshot).stream()
          .flatMap(group -> store.files(snapshot, group, task).stream())
          .toList();
    });
  }

  @Override
  public long records() {
    return read(this::counts).rows();
  }

  @Override
  public boolean isResumable() {
    return true;
  }

  @Override
  public int processes() {
    return routers().size();
  }

  @Override
  public void protect(long timestamp) {
    cluster.protect(protection(), timestamp);
  }

  private String protection() {
    return "job " + job.id();
  }

  void releaseProtection() {
    cluster.release(protection());
  }

  @Override
  public void stopParts() {
    update(store::removeStage);
    workers.searchSoon();
    while (read(snapshot ->
        Lists.any(
            store.parts(snapshot, services.groups()),
            part -> part.mayWriteAt(snapshot.readTimestamp())))) {
      job.sleep(POLL_MAX);
      if (job.mustStop()) {
        throw new RunningJob.Stopped();
      }
    }
  }

  /// The decisions go first, so that an interrupted removal leaves no plan with a partial list of
  /// files.
  @Override
  public void reset() {
    stopParts();
    releaseProtection();
    update(transaction -> {
      store.parts(transaction, services.groups()).forEach(part -> store.remove(transaction, part));
      store.removeDecisionsAndShares(transaction);
    });
    stage = 0;
    routers = null;
    removeFiles();
  }

  void removeFiles() {
    for (int group : services.groups()) {
      boolean more;
      do {
        more = transact(transaction -> store.removeSomeFiles(transaction, group));
      } while (more);
    }
  }

  /// Abandons storage ids, whose keys the routers then remove.
  void abandon(Collection<Integer> shadows) {
    for (List<Integer> some : shadows.stream().gather(Gatherers.windowFixed(PrefixScan.PAGE)).toList()) {
      update(transaction -> {
        for (int shadow : some) {
          var _ =
              StorageIdAllocator.abandon(
                  transaction, new StorageIdAllocator.UnreferencedStorage(shadow, 0, true, 0));
        }
      });
    }
  }

  /// Lets the job succeed with the transaction that publishes its tables.
  void succeedOnPublishing(JobResult outcome) {
    result = outcome;
  }

  /// Lets the job succeed, unless it has with its tables. It must have no parts or files.
  void succeed(JobResult outcome) {
    if (result == null) {
      result = outcome;
      update(this::publishIn);
    }
  }

  @Override
  public void publishIn(StorageTransaction transaction) {
    JobResult outcome = Objects.requireNonNull(result);
    job.succeedIn(
        transaction,
        counts(transaction).withFraction(1.0).withHighWater(outcome.timestamp()).withCheckpoint(outcome));
    store.removeDecisionsAndShares(transaction);
  }

  @Override
  public long notAfter() {
    return job.leasedUntil();
  }

  @Override
  public void require(StorageTransaction transaction) {
    job.fence(transaction);
  }

  private <R> R read(Function<StorageTransaction, R> work) {
    return services.storage().readSnapshot(work);
  }

  private <R> R transact(Function<StorageTransaction, R> work) {
    return services.jobs().transact(transaction -> {
      job.fence(transaction);
      return work.apply(transaction);
    });
  }

  private void update(Consumer<StorageTransaction> work) {
    var _ =
        transact(transaction -> {
          work.accept(transaction);
          return true;
        });
  }
}
