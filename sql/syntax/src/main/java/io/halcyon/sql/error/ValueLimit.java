package io.halcyon.sql.error;

/// How much memory one value may take. Whatever can make much of little (`repeat`, a parser) asks
/// before it allocates, or as it goes: a JVM that runs out of heap ends, with all its sessions.
///
/// See docs/internals/admission-control.md#statement-memory. Stateless.
public final class ValueLimit {
  /// An eighth of the heap, and PostgreSQL's limit at most.
  public static final long BYTES_MAX = Math.min(0x3fff_ffff, Runtime.getRuntime().maxMemory() / 8);

  /// About what an element of an array or of JSON takes at least.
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

  /// The same for a value of so many parts, each an object of its own.
  public static void requireParts(long count) {
    require(count * PART_BYTES);
  }
}
