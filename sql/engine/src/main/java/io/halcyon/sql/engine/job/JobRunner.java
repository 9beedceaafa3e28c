package io.halcyon.sql.engine.job;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Does the work of the jobs of one kind. Each job has its own virtual thread. Thread-safe.
///
/// The text of an error is stored with the job and shown to its submitter, so it must quote neither
/// a credential nor a pinned row.
///
/// @param <S> the specification record
public interface JobRunner<S> {
  /// Runs a job from its stored progress; the job succeeds when this returns. It is called again
  /// after a takeover, a pause or a transient error, and may be called for a job that is paused.
  ///
  /// @throws RunningJob.Stopped to give up the thread because of a pause, a cancellation or a
  ///   shutdown
  /// @throws io.halcyon.sql.error.SqlError to fail the job, unless it is {@linkplain
  ///   JobErrors#isTransient transient}
  void run(RunningJob<S> job);

  /// Returns why this process must leave a job to others; null if it may run it. The text is shown
  /// as the job's error. It is also asked every few seconds while the job runs, and then stops the
  /// runner. A cleanup runs regardless.
  default @Nullable String obstacle(S specification) {
    return null;
  }

  /// Removes what a canceled or failed job has left. It is called, on any router, until it returns;
  /// only then does the job end. It must be idempotent, and may be called although `run` never was.
  default void cleanUp(RunningJob<S> job) {}

  /// Returns whether the next owner may start as soon as `run` has returned at shutdown. That is
  /// unsafe if only {@link RunningJob#leasedUntil} fences the job's writes.
  default boolean releasesLeaseAtShutdown() {
    return false;
  }

  /// Returns a runner without a cleanup that {@link #releasesLeaseAtShutdown}.
  static <S> JobRunner<S> releasingLease(Consumer<RunningJob<S>> work) {
    return new JobRunner<>() {
      @Override
      public void run(RunningJob<S> job) {
        work.accept(job);
      }

      @Override
      public boolean releasesLeaseAtShutdown() {
        return true;
      }
    };
  }
}
