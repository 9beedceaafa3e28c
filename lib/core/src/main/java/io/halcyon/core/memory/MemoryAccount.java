package io.halcyon.core.memory;

/// Counts one user's part of a {@link MemoryPool}, and decides in the pool's place whether it may
/// grow. Thread-safe; never blocks.
public interface MemoryAccount {
  /// Adds `count` bytes if the user may have them, and returns whether it did.
  ///
  /// @param freeBytes what would remain free in the pool; negative if they do not fit
  boolean tryAdd(long count, long freeBytes);

  /// Adds bytes unconditionally, or subtracts them if `count` is negative.
  void add(long count);
}
