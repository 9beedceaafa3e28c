package io.halcyon.sql.statement;

import io.halcyon.sql.error.SqlError;
import java.util.stream.Stream;

/// Bounds how deep users' functions and procedures call each other. The stack must never overflow
/// within a transaction, which shares queues with other threads. Stateless.
public final class StackDepth {
  private static final int FRAMES_MAX = 3_000;

  private StackDepth() {}

  /// Takes time by the depth.
  ///
  /// @throws SqlError 54001 if there is no room for one more call
  public static void requireRoom() {
    if (StackWalker.getInstance().walk(Stream::count) > FRAMES_MAX) {
      throw SqlError.tooDeep();
    }
  }
}
