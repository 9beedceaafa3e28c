package io.halcyon.sql.engine.lock;

/// What `LOCK TABLE` does, for each group of PostgreSQL's modes that Halcyon tells apart.
public enum TableLockMode {
  /// Locks like a query.
  READ,
  /// Locks like a write.
  WRITE,
  /// Blocks DDL, and the modes from this one on.
  BLOCK_DDL,
  /// Also blocks writers.
  BLOCK_WRITERS,
  /// Also blocks readers.
  BLOCK_ALL;

  /// @param words a mode as in `LOCK TABLE`, in upper case
  public static TableLockMode of(String words) {
    return switch (words) {
      case "ACCESS SHARE" -> READ;
      case "ROW SHARE", "ROW EXCLUSIVE" -> WRITE;
      case "SHARE UPDATE EXCLUSIVE" -> BLOCK_DDL;
      case "SHARE", "SHARE ROW EXCLUSIVE", "EXCLUSIVE" -> BLOCK_WRITERS;
      default -> BLOCK_ALL;
    };
  }

  /// Returns whether only one transaction can hold the mode.
  public boolean isExclusive() {
    return this != READ && this != WRITE;
  }
}
