package io.halcyon.sql.error;

import io.halcyon.core.failure.SqlState;

/// Limits the memory of a single value. Code that can expand a small input into a large value
/// (`repeat`, a parser) checks the limit before or while it allocates, because a JVM that runs out
/// of heap exits with all its sessions.
///
/// See docs/internals/admission-control.md#statement-memory. Stateless.
public final class ValueLimit {
  /// An eighth of the heap, and PostgreSQL's limit at most.
  public static final long BYTES_MAX = Math.min(0x3fff_ffff, Runtime.getRuntime().maxMemory() / 8);

  /// The approximate minimum size of an array or JSON element.
  private static final int PART_BYTES = 64;

  private ValueLimit() {}

  /// @throws SqlError 53200 if a value of this size is too large
  public static void require(long bytes) {
    if (bytes > BYTES_MAX) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for a value")
          .withDetail("It would take more than %d bytes.".formatted(BYTES_MAX))
          .withHint(
              "Use smaller values, or increase the servers' heap: a value may use one eighth of"
                  + " it.");
    }
  }

  /// Checks the limit for a value of `count` elements, each a separate object.
  public static void requireParts(long count) {
    require(count * PART_BYTES);
  }
}
