package io.halcyon.backup.parts;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What all parts of one stage of a backup or restore have in common. Jobs store it as JSON, so it
/// holds neither secrets nor keys of pinned tables.
///
/// @param <C> what it asks of the cluster
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
public interface Task<C> {
  /// Prepares the task in one process.
  ///
  /// @param root see {@link Execution#root}
  Work<C> open(BackupDirectory root) throws IOException;

  /// An opened task. Thread-safe.
  @FunctionalInterface
  interface Work<C> {
    /// Does the beginning of a part. A step whose result is lost is repeated, perhaps by another
    /// process and at the same time.
    Step step(Part part, C cluster, Pace pace) throws IOException, InterruptedException;

    /// Removes the file of a step whose result has certainly not been stored.
    default void discard(Step step) throws IOException {}
  }

  /// The result of a step.
  ///
  /// @param rest replaces the part; empty if it is done
  /// @param file what the step has added to a backup
  /// @param records how many it has exported or loaded
  record Step(List<? extends Part> rest, @Nullable DataFile file, long records) {}
}
