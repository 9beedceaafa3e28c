package io.halcyon.sql.memory;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.util.concurrent.atomic.AtomicLong;

/// The memory for what the sessions of a process keep between requests: prepared statements,
/// portals, settings and savepoints. Thread-safe.
public final class PreparedMemory {
  /// So much a session has in any case: others that never let go must not keep it from working.
  private static final long LEAST_BYTES = 64 << 10;

  private static final int STATEMENT_BYTES = 1 << 10;

  /// Of the syntax tree and the bound one.
  private static final int WORD_BYTES = 80;

  /// The text, and its literals in both trees.
  private static final int CHARACTER_BYTES = 3;

  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  /// What memory is taken for.
  public enum Use {
    STATEMENTS(
        "prepared statements and cursors", "DEALLOCATE or CLOSE some, let the driver cache fewer"),
    SETTINGS("settings and savepoints", "RESET large settings, RELEASE savepoints");

    private final String what;
    private final String remedy;

    Use(String what, String remedy) {
      this.what = what;
      this.remedy = remedy;
    }
  }

  public PreparedMemory(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /// Returns one of a quarter of the heap.
  public static PreparedMemory ofHeap() {
    return new PreparedMemory(Runtime.getRuntime().maxMemory() / 4);
  }

  /// Returns about what a statement takes when it is prepared, but for views and `*`.
  public static long estimate(String sql) {
    long words = 0;
    boolean quoted = false;
    boolean inWord = false;
    for (int i = 0; i < sql.length(); i++) {
      char c = sql.charAt(i);
      quoted ^= c == '\'';
      boolean part = quoted || c == '_' || Character.isLetterOrDigit(c);
      words += (part ? !inWord : c > ' ') ? 1 : 0;
      inWord = part;
    }
    return STATEMENT_BYTES + WORD_BYTES * words + (long) CHARACTER_BYTES * sql.length();
  }

  /// Returns how many bytes are kept now.
  public long bytes() {
    return bytes.get();
  }

  /// Takes memory, or gives it back if the count is negative.
  ///
  /// @param has what the taker has already
  /// @throws SqlError 53200 if there is none
  public void change(long count, long has, Use use) {
    if (!tryChange(count, has)) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for " + use.what)
          .withDetail(
              "Prepared statements, settings and savepoints of all sessions of this router may take %d bytes; this session's %s take %d."
                  .formatted(bytesMax, use.what, has))
          .withHint(use.remedy + ", or increase the router's heap: they may use a quarter of it.");
    }
  }

  /// As {@link #change}, but returns whether there was memory.
  public boolean tryChange(long count, long has) {
    if (bytes.addAndGet(count) > bytesMax && count > 0 && has + count > LEAST_BYTES) {
      bytes.addAndGet(-count);
      return false;
    }
    return true;
  }
}
