package io.halcyon.backup;

/// Hears how far something has come, on the thread that runs it, several times a second.
@FunctionalInterface
public interface Watcher {
  /// @param records done so far
  /// @param fraction done, from 0 to 1; negative if it is not known
  void at(long records, double fraction);
}
