package io.halcyon.router.backup;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.parts.Task;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.Hashes;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.StorageReads;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks for the parts of all backup and restore jobs, and works on a few at a time. Every router
/// that has destinations runs one. Thread-safe.
final class PartWorkers implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PartWorkers.class);

  /// The name of the decision that holds the running stage's task.
  static final String TASK = "task";

  /// The time between searches doubles from the former to the latter while nothing happens.
  private static final Duration SEARCH_MIN = Duration.ofMillis(50);

  private static final Duration SEARCH_MAX = Duration.ofSeconds(1);
  private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

  /// A step takes up to 50 MiB of heap, and about a core.
  private static final int STEPS_MAX =
      Math.clamp(
          Math.min(
              Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory() >> 28),
          2,
          8);

  private final BackupServices services;
  private final Semaphore wakeups = new Semaphore(0);
  private final Map<PartLease, Thread> running = new ConcurrentHashMap<>();
  private final LongAdder exported = new LongAdder();
  private final LongAdder restored = new LongAdder();

  /// The stages that were runnable at the last search, by task. Replaced by the searching thread.
  private volatile Map<Long, OpenStage> stages = Map.of();

  private volatile boolean closed;

  /// A stage as this router works on it.
  private final class OpenStage {
    private final PartStore.Stage stage;
    private final BackupSpec spec;
    private final StepPace.Rate rate;
    private Task.@Nullable Work<? super Loads> work;

    OpenStage(PartStore.Stage stage, BackupSpec spec) {
      this.stage = stage;
      this.spec = spec;
      this.rate = new StepPace.Rate(spec.rate(), services.clock().monotonicNanos());
    }

    @SuppressWarnings("unchecked") // no stored task asks for more than Loads
    synchronized Task.Work<? super Loads> work(PartLease lease) throws IOException {
      if (work == null) {
        byte[] stored =
            services
                .storage()
                .readSnapshot(snapshot -> {
                  lease.require(snapshot);
                  return new PartStore(stage.job()).decision(snapshot, TASK);
                });
        var task = (Task<? super Loads>) PartStore.expand(stored, Task.class);
        work = task.open(services.root(spec));
      }
      return work;
    }
  }

  PartWorkers(BackupServices services) {
    this.services = services;
  }

  void start() {
    Thread.ofVirtual().name("halcyon-backup-parts").start(this::keepSearching);
  }

  /// Begins the next search now. Never blocks.
  void searchSoon() {
    wakeups.release();
  }

  /// Returns the bytes that backups have read from shards, including those of lost steps.
  long exportedBytes() {
    return exported.sum();
  }

  /// Returns the bytes that restores have read from files, to verify or load them.
  long restoredBytes() {
    return restored.sum();
  }

  private void keepSearching() {
    long pauseMillis = SEARCH_MAX.toMillis();
    try {
      while (!closed) {
        boolean woken = wakeups.tryAcquire(pauseMillis, TimeUnit.MILLISECONDS);
        var _ = wakeups.drainPermits();
        pauseMillis =
            woken ? SEARCH_MIN.toMillis() : Math.min(2 * pauseMillis, SEARCH_MAX.toMillis());
        try {
          search();
        } catch (HalcyonException | SqlError e) {
          log.atDebug().setCause(e).log("parts of jobs could not be looked for");
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void search() {
    Map<Long, OpenStage> now =
        !closed && services.storage().mayHave(PartStore.stagesPrefix())
            ? services.storage().readSnapshot(this::runnableStages)
            : Map.of();
    stages = now;
    for (PartLease lease : running.keySet()) {
      if (!now.containsKey(lease.task())) {
        lease.stop();
      }
    }
    now.values().stream().sorted(Comparator.comparingLong(this::stepsOf)).forEach(this::claim);
  }

  private Map<Long, OpenStage> runnableStages(StorageReads snapshot) {
    Map<Long, OpenStage> found = new HashMap<>();
    for (PartStore.Stage stage : PartStore.stages(snapshot)) {
      Job job = JobStore.job(snapshot, stage.job());
      PartProblem problem = stage.problem();
      if (job != null
          && job.state() == Job.State.RUNNING
          && job.stopping() == null
          && (problem == null || problem.kind() == PartProblem.Kind.TRANSIENT)) {
        OpenStage known = stages.get(stage.task());
        found.put(
            stage.task(),
            known != null
                ? known
                : new OpenStage(
                    new PartStore.Stage(stage.job(), stage.task(), null),
                    BackupSpec.BACKUP.specificationOf(job)));
      }
    }
    return found;
  }

  private long stepsOf(OpenStage open) {
    return running.keySet().stream().filter(lease -> lease.task() == open.stage.task()).count();
  }

  /// Jobs share the steps evenly.
  private int stepsPerStage() {
    return Math.ceilDiv(STEPS_MAX, Math.max(1, stages.size()));
  }

  private boolean mayBeginStep(OpenStage open) {
    return !closed && running.size() < STEPS_MAX && stepsOf(open) < stepsPerStage();
  }

  /// A router with an obstacle leaves the parts to others. The job's owner reports its own.
  private void claim(OpenStage open) {
    if (!mayBeginStep(open) || services.destinations().obstacle(open.spec.place()) != null) {
      return;
    }
    long self = services.routerId();
    List<PartStore.LeasedPart> claimable =
        services
            .storage()
            .readSnapshot(snapshot ->
                new PartStore(open.stage.job())
                    .parts(snapshot, services.groups()).stream()
                        .filter(part -> PartLease.isClaimable(part, self, snapshot.readTimestamp()))
                        // Routers try the parts of others in different orders, so they rarely
                        // collide.
                        .sorted(
                            Comparator.comparing(
                                    (PartStore.LeasedPart part) -> !part.isReservedFor(self))
                                .thenComparingInt(part -> Hashes.of(part.id() ^ self)))
                        .toList());
    for (PartStore.LeasedPart part : claimable) {
      PartLease lease = mayBeginStep(open) ? PartLease.claim(services, open.stage, part) : null;
      if (lease != null) {
        Thread thread =
            Thread.ofVirtual().name("halcyon-backup-part").unstarted(() -> run(open, lease));
        running.put(lease, thread);
        thread.start();
      }
    }
  }

  private void run(OpenStage open, PartLease lease) {
    try (lease) {
      try {
        work(open, lease);
      } catch (RunningJob.Stopped e) {
        throw e;
      } catch (IOException | RuntimeException e) {
        if (!(e instanceof IOException
            || e instanceof HalcyonException
            || e instanceof BackupException
            || e instanceof SqlError)) {
          log.atError().addKeyValue("job", open.stage.job()).setCause(e).log("a part has failed");
        }
        lease.requireRunning();
        lease.report(PartProblem.of(e));
      }
    } catch (RunningJob.Stopped | InterruptedException | HalcyonException | SqlError e) {
      log.atDebug()
          .addKeyValue("job", open.stage.job())
          .setCause(e)
          .log("a part is left to others");
    } finally {
      running.remove(lease);
      searchSoon();
    }
  }

  private void work(OpenStage open, PartLease lease) throws IOException, InterruptedException {
    Task.Work<? super Loads> work = open.work(lease);
    RouterCluster cluster = new RouterCluster(services, lease);
    boolean exports = open.spec.mode() != BackupSpec.Mode.RESTORE;
    boolean more;
    do {
      lease.requireRunning();
      var pace =
          new StepPace(
              lease,
              open.rate,
              services.clock(),
              exports,
              services.lease().dividedBy(3),
              exports ? exported : restored);
      Task.Step step = work.step(lease.part(), cluster, pace);
      try {
        more = lease.commit(step, pace.bytes());
      } catch (RunningJob.Stopped e) {
        work.discard(step);
        throw e;
      }
      if (step.rest().size() > 1) {
        searchSoon();
      }
    } while (more && stepsOf(open) <= stepsPerStage());
  }

  /// Stops all steps, and waits briefly until they have freed their parts.
  @Override
  public void close() {
    closed = true;
    searchSoon();
    running.keySet().forEach(PartLease::stop);
    long end = services.clock().monotonicNanos() + CLOSE_WAIT.toNanos();
    try {
      for (Thread thread : running.values()) {
        if (thread.isAlive()
            && !thread.join(Duration.ofNanos(end - services.clock().monotonicNanos()))) {
          thread.interrupt();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
