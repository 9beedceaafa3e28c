package io.halcyon.verify.database;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Receives every change to a set of keys. Not thread-safe.
public interface Follower extends AutoCloseable {
  /// One change of one key.
  ///
  /// @param before null if it was absent
  /// @param after null if it is deleted
  record Change(String key, @Nullable String before, @Nullable String after) {}

  /// Returns all changes since the last call, in order, at least up to now and only in whole
  /// transactions. The first call reports the existing keys as changes.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException on a timeout; the next call resumes
  /// @throws WrongAnswerException if the feed delivers events out of order
  List<Change> changes();

  @Override
  void close();
}
