package io.halcyon.verify.database;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Learns of every change of some keys. One thread at a time.
public interface Follower extends AutoCloseable {
  /// One change of one key.
  ///
  /// @param before null if it was absent
  /// @param after null if it is deleted
  record Change(String key, @Nullable String before, @Nullable String after) {}

  /// Returns all that has changed since the last call, in order, up to now at least and with whole
  /// transactions only. The first time, keys that there are count as changed.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if that takes too long; the next call goes on
  /// @throws WrongAnswerException if the order of what is told contradicts itself
  List<Change> changes();

  @Override
  void close();
}
