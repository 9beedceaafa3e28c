package io.halcyon.backup.parts;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the stages of one backup or restore: in one process for a command, and on all routers for a
/// job.
///
/// A job's next owner runs the same code from its beginning. That code must therefore take every
/// decision through {@link #once}, and call {@link #run} in the same order; finished stages are
/// skipped.
///
/// Used by one thread at a time.
///
/// @param <C> what the tasks may ask of the cluster
public interface Execution<C> {
  /// Computes a value that must not change.
  @FunctionalInterface
  interface Decision<T> {
    T take() throws IOException, InterruptedException;
  }

  C cluster();

  /// Returns the location against which stored locations are resolved, with the encryption key.
  BackupDirectory root();

  /// Returns a location in the form that a task or decision stores.
  default String locate(BackupDirectory directory) {
    return root().store().locate(directory.store());
  }

  /// Returns the value of a decision; null if it has not been taken.
  <T> @Nullable T recall(String name, Class<T> type);

  /// Stores the value of a decision; jobs store it as JSON.
  void remember(String name, Object value);

  /// Returns the value of a decision, and takes it if necessary.
  default <T> T once(String name, Class<T> type, Decision<T> decision)
      throws IOException, InterruptedException {
    T value = recall(name, type);
    if (value == null) {
      value = decision.take();
      remember(name, value);
    }
    return value;
  }

  /// Runs a stage, and returns when all its parts are done.
  ///
  /// @param parts in the order in which they should begin
  /// @param recordsExpected how many records the parts will read; 0 if it is not known
  void run(Task<? super C> task, List<? extends Part> parts, long recordsExpected)
      throws IOException, InterruptedException;

  /// Returns the files of all steps so far.
  List<DataFile> files();

  /// Returns the records of all steps so far.
  long records();

  /// Returns whether the work outlasts a failure or the loss of this process.
  boolean isResumable();

  /// Returns how many processes share the parts.
  int processes();

  /// Keeps the MVCC history from a timestamp on until {@link #reset}, also while no page is read.
  void protect(long timestamp);

  /// Drops the unfinished parts, and returns when none of them can write to the cluster.
  void stopParts();

  /// Forgets the decisions and stages, so that another backup can follow.
  void reset();
}
