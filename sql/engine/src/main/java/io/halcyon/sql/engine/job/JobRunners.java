package io.halcyon.sql.engine.job;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.ast.MaintenanceStatement.StartJob;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.JobListing;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.sql.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The runners of this process by kind, and the threads of their jobs. A process adopts only jobs
/// of the kinds that it has a runner for. Thread-safe.
public final class JobRunners implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(JobRunners.class);

  /// How long a closing process waits for its runners to stop and release their jobs.
  private static final Duration RELEASE_WAIT = Duration.ofSeconds(2);

  private final Storage storage;
  private final Duration leaseDuration;
  private final Supplier<CatalogSnapshot> catalog;
  private final Map<String, Consumer<JobLease>> byKind = new ConcurrentHashMap<>();
  private final Map<Integer, Running> running = new ConcurrentHashMap<>();
  private final List<Runnable> searchListeners = new CopyOnWriteArrayList<>();
  private final Map<StartJob.Action, JobRequest.Starter> starters = new ConcurrentHashMap<>();
  private volatile List<JobListing.Destination> destinations = List.of();
  private volatile boolean closed;

  private record Running(JobLease lease, Thread thread) {}

  /// @param catalog supplies a recent catalog, without blocking
  public JobRunners(Storage storage, Duration leaseDuration, Supplier<CatalogSnapshot> catalog) {
    this.catalog = catalog;
    this.storage = storage;
    this.leaseDuration = leaseDuration;
  }

  /// Lets this process run the jobs of a kind.
  public <S> void register(JobKind<S> kind, JobRunner<S> runner) {
    byKind.put(
        kind.name(),
        lease -> {
          var execution = new JobExecution<>(kind, runner, lease, this::isClosed);
          Runnable watch = execution::watch;
          searchListeners.add(watch);
          try {
            execution.run();
          } finally {
            searchListeners.remove(watch);
          }
        });
  }

  /// Lets a statement start jobs.
  public void register(StartJob.Action action, JobRequest.Starter starter) {
    starters.put(action, starter);
  }

  /// @throws SqlError 0A000 if this process has no starter for the statement
  public JobRequest.Starter starter(StartJob.Action action) {
    JobRequest.Starter starter = starters.get(action);
    if (starter == null) {
      throw SqlError.unsupported(action.tag + " without a router");
    }
    return starter;
  }

  /// Sets the destinations that SQL may name.
  public void listDestinations(List<JobListing.Destination> configured) {
    destinations = List.copyOf(configured);
  }

  public List<JobListing.Destination> destinations() {
    return destinations;
  }

  /// Calls a listener three times per lease duration, on the thread that looks for orphaned jobs.
  /// It must not block for long.
  public void onSearch(Runnable listener) {
    searchListeners.add(listener);
  }

  /// Calls the listeners of {@link #onSearch}.
  public void searched() {
    for (Runnable listener : searchListeners) {
      try {
        listener.run();
      } catch (HalcyonException | SqlError e) {
        log.atDebug().addKeyValue("problem", e.getMessage()).log("periodic work of jobs failed");
      }
    }
  }

  public Duration leaseDuration() {
    return leaseDuration;
  }

  /// Returns whether a job's kind has a runner.
  public boolean canRun(Job job) {
    return !closed && byKind.containsKey(job.kind());
  }

  /// Starts a job that has just been submitted, unless another process has. Blocks briefly. If it
  /// fails, the next search starts the job.
  public void start(int id) {
    try {
      JobLease lease = JobLease.takeOver(storage, leaseDuration, id, this::canRun);
      if (lease != null) {
        start(lease);
      }
    } catch (HalcyonException e) {
      log.atDebug().addKeyValue("job", id).setCause(e).log("job left to the next search");
    }
  }

  /// Runs a job that this process {@link #canRun} on a new thread.
  public void start(JobLease lease) {
    Job job = lease.job();
    Consumer<JobLease> runner = Objects.requireNonNull(byKind.get(job.kind()));
    log.atDebug().addKeyValue("job", job.id()).addKeyValue("kind", job.kind()).log("job begun");
    if (job.resumed() > 0) {
      log.atInfo()
          .addKeyValue("job", job.id())
          .addKeyValue("kind", job.kind())
          .log("job taken over");
    }
    Thread thread =
        Thread.ofVirtual()
            .name("halcyon-sql-job-" + job.id())
            .unstarted(() -> {
              try (lease;
                  var _ = CurrentTenant.enter(job.asker().tenant(catalog.get()))) {
                runner.accept(lease);
              } finally {
                running.remove(job.id(), new Running(lease, Thread.currentThread()));
              }
            });
    running.put(job.id(), new Running(lease, thread));
    thread.start();
  }

  /// Lets a job that runs in this process see a change of its state at once.
  public void onChanged(int id) {
    Running local = running.get(id);
    if (local != null) {
      local.lease().renewSoon();
    }
  }

  /// Returns the thread of a job that runs in this process, or null.
  public @Nullable Thread threadOf(int id) {
    Running local = running.get(id);
    return local == null || !local.thread().isAlive() ? null : local.thread();
  }

  public boolean isClosed() {
    return closed;
  }

  /// Stops the jobs, so that other processes take them over, and waits briefly for them.
  @Override
  public void close() {
    closed = true;
    long end = SystemClock.INSTANCE.monotonicNanos() + RELEASE_WAIT.toNanos();
    try {
      for (int id : running.keySet()) {
        Thread thread = threadOf(id);
        if (thread != null) {
          var _ = thread.join(Duration.ofNanos(end - SystemClock.INSTANCE.monotonicNanos()));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
