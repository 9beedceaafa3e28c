package io.halcyon.sql.catalog.store;

import java.time.Duration;

/// A kind of job. Immutable.
///
/// @param name stored with each job, and shown by `SHOW JOBS`
/// @param specification the record that says what one job does; stored as JSON, so it must hold no
///   secret
/// @param retention how long a job's record is kept after its end
public record JobKind<S>(
    String name, Class<S> specification, Lifetime lifetime, Duration retention) {
  /// The specification is the subscription's id.
  public static final JobKind<Integer> SUBSCRIPTION =
      new JobKind<>("subscription", Integer.class, Lifetime.CONTINUOUS);

  /// What happens to a job that is interrupted, by a transient error or the loss of its router.
  public enum Lifetime {
    /// It continues, but fails after ten interruptions without progress.
    FINITE,
    /// It continues, however often it is interrupted.
    CONTINUOUS,
    /// It runs at most once. If its router is lost, another only cleans up, and the job fails with
    /// 40003.
    NEVER_ADOPTED
  }

  /// Creates a kind whose records are kept for a week.
  public JobKind(String name, Class<S> specification, Lifetime lifetime) {
    this(name, specification, lifetime, JobStore.RETENTION);
  }

  /// Returns this kind for the submission of a job with another lifetime.
  public JobKind<S> with(Lifetime other) {
    return new JobKind<>(name, specification, other, retention);
  }

  /// Returns whether a job is of this kind.
  public boolean includes(Job job) {
    return job.kind().equals(name);
  }

  /// Returns the specification of a job of this kind.
  public S specificationOf(Job job) {
    JobTask task = job.task();
    return task == null
        ? specification.cast(job.subscription())
        : JobTask.parse(task.specification(), specification);
  }

  /// See {@link JobTask} for the parameters.
  public JobTask task(S value, String target, int role) {
    return new JobTask(name, JobTask.json(value), target, role, lifetime, retention.toSeconds(), null);
  }
}
