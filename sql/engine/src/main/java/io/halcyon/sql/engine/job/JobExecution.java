package io.halcyon.sql.engine.job;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.JobTask;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls a job's runner for as long as this process holds the lease. Owned by the job's thread.
///
/// | State | The runner | Next |
/// |---|---|---|
/// | running, paused | returns | succeeded |
/// | running, paused | is stopped, or has a transient error | the same, when the job may go on |
/// | running, paused | has an obstacle | the same, with the next owner |
/// | running, paused | has another error | failing |
/// | canceling, failing | has cleaned up | canceled, failed |
/// | canceling, failing | cannot clean up | the same, after a backoff |
final class JobExecution<S> {
  private static final Logger log = LoggerFactory.getLogger(JobExecution.class);
  private static final Duration BACKOFF_MIN = Duration.ofMillis(250);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(16);

  private final JobKind.Lifetime lifetime;
  private final JobRunner<S> runner;
  private final JobLease lease;
  private final BooleanSupplier closing;
  private final ObstacleWatch obstacles;
  private final RunningJob<S> working;
  private final RunningJob<S> cleaning;
  private Duration backoff = BACKOFF_MIN;

  // What the runner's last call has decided, until that is stored.
  private boolean succeeded;
  private @Nullable SqlError failure;

  JobExecution(JobKind<S> kind, JobRunner<S> runner, JobLease lease, BooleanSupplier closing) {
    JobTask task = lease.job().task();
    this.lifetime = task == null ? kind.lifetime() : task.lifetime();
    this.runner = runner;
    this.lease = lease;
    this.closing = closing;
    S specification = kind.specificationOf(lease.job());
    this.obstacles = new ObstacleWatch(lease, () -> runner.obstacle(specification));
    this.working =
        new RunningJob<>(
            lease, specification, () -> closing.getAsBoolean() || obstacles.hasFound(), false);
    this.cleaning = new RunningJob<>(lease, specification, closing, true);
  }

  /// Returns when the job has ended or must be taken over.
  void run() {
    try (lease) {
      boolean begun = false;
      // A runner that has returned is not called again, so its outcome is stored even at shutdown.
      while (!closing.getAsBoolean() || succeeded || failure != null) {
        lease.requireHeld();
        if (isBlocked()) {
          if (!begun || runner.releasesLeaseAtShutdown()) {
            lease.release();
          }
          return;
        }
        begun = true;
        if (tryStep()) {
          return;
        }
      }
      if (runner.releasesLeaseAtShutdown()) {
        lease.release();
      }
    } catch (JobLease.Lost | HalcyonException e) {
      log.atDebug()
          .addKeyValue("job", working.id())
          .addKeyValue("problem", e.getMessage())
          .log("job ended or left to others");
    }
  }

  /// Looks for an obstacle while the runner works. Called on another thread.
  void watch() {
    if (lease.job().stopping() == null) {
      obstacles.poll();
    }
  }

  /// Neither an outcome nor a cleanup waits for the destination.
  private boolean isBlocked() {
    return !succeeded && failure == null && lease.job().stopping() == null && obstacles.isBlocked();
  }

  private boolean tryStep() {
    try {
      return step();
    } catch (HalcyonException e) {
      if (closing.getAsBoolean()) {
        throw e;
      }
      // The job's record could not be written.
      cleaning.sleep(BACKOFF_MIN);
      return false;
    }
  }

  /// Returns whether the job has ended.
  private boolean step() {
    if (succeeded) {
      return lease.succeedIf(_ -> true);
    }
    if (failure != null) {
      lease.stop(failure);
      failure = null;
    } else if (lease.job().stopping() != null) {
      return cleanUp();
    } else {
      work();
    }
    return false;
  }

  private void work() {
    boolean once = lifetime == JobKind.Lifetime.NEVER_ADOPTED;
    SqlError problem;
    try {
      problem = errorOf(() -> runner.run(working));
    } catch (RunningJob.Stopped _) {
      if (once) {
        failure = JobLease.outcomeUnknown(working.id());
      } else {
        awaitResumption();
      }
      return;
    }
    if (problem == null) {
      succeeded = true;
    } else if (once) {
      failure = problem;
    } else if (working.mustStop()) {
      log.atDebug().addKeyValue("job", working.id()).log("job stopped with an error");
    } else if (JobErrors.isTransient(problem) || isBug(problem)) {
      interrupted(problem, working);
      if (lifetime == JobKind.Lifetime.FINITE && lease.isStuck()) {
        failure = problem;
      }
    } else {
      failure = problem;
    }
  }

  private void awaitResumption() {
    // The renewal reads the state that has stopped the runner.
    lease.renew(_ -> lease.run().withoutSetbacks());
    do {
      working.sleep(BACKOFF_MIN);
    } while (working.isPaused() && !working.mustStop());
  }

  private boolean cleanUp() {
    SqlError problem;
    try {
      problem = errorOf(() -> runner.cleanUp(cleaning));
    } catch (RunningJob.Stopped _) {
      cleaning.sleep(BACKOFF_MIN);
      return false;
    }
    if (problem != null) {
      interrupted(problem, cleaning);
      return false;
    }
    Job.StoredError ended = lease.endStopped();
    log.atInfo()
        .addKeyValue("job", working.id())
        .addKeyValue("sqlstate", ended.sqlState())
        .log("job ended");
    return true;
  }

  private void interrupted(SqlError problem, RunningJob<S> job) {
    // Do not log the message, which may quote rows.
    log.atInfo()
        .addKeyValue("job", job.id())
        .addKeyValue("sqlstate", problem.sqlState())
        .log("job interrupted");
    if (lease.run().setbacks() == 0) {
      backoff = BACKOFF_MIN;
    }
    lease.renew(_ -> lease.run().interruptedBy(problem.message()).afterTakeover());
    job.sleep(backoff);
    backoff = backoff.compareTo(BACKOFF_MAX) < 0 ? backoff.multipliedBy(2) : BACKOFF_MAX;
  }

  private static boolean isBug(SqlError problem) {
    return problem.sqlState().equals(SqlState.INTERNAL_ERROR);
  }

  private @Nullable SqlError errorOf(Runnable call) {
    try {
      call.run();
      return null;
    } catch (SqlError e) {
      return e;
    } catch (HalcyonException e) {
      return JobErrors.of(e);
    } catch (RunningJob.Stopped | JobLease.Lost e) {
      throw e;
    } catch (RuntimeException e) {
      log.atError().addKeyValue("job", working.id()).setCause(e).log("a job's runner failed");
      return new SqlError(SqlState.INTERNAL_ERROR, "internal error; the router's log has details");
    }
  }
}
