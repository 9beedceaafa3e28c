package io.halcyon.sql.memory;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The memory pools of all statements of the process. Thread-safe.
///
/// When the pool for rows is full, operators that can spill are refused and spill to disk. For
/// operators that cannot, the statement that holds the most memory is cancelled. Its memory counts
/// as free from then on, although the statement only stops at its next batch. Until then, the pool
/// may exceed its limit by at most half.
public final class ProcessMemory {
  /// Every session gets this much for temporary tables, so that sessions that never release memory
  /// cannot starve it.
  private static final long TEMPORARY_BYTES_MIN = 16 << 10;

  private final MemoryPool rows;
  private final MemoryPool temporaryTables;
  private final MemoryPool cachedTables;
  private final MemoryPool computedValues = new MemoryPool(2 * ValueLimit.BYTES_MAX);
  private final MemoryPool overdrafts = new MemoryPool(ValueLimit.BYTES_MAX);
  private final long statementBytesMax;
  private final SpillSpace space;
  private final Set<MemoryBudget> holders = ConcurrentHashMap.newKeySet();

  /// @param bytesMax the limit for all statements together
  /// @param statementBytesMax the limit for one statement
  /// @param space the disk space for spilled rows
  public ProcessMemory(long bytesMax, long statementBytesMax, SpillSpace space) {
    this.rows = new MemoryPool(bytesMax);
    this.temporaryTables = rows.newSubpool(bytesMax / 2);
    this.cachedTables = rows.newSubpool(bytesMax / 4);
    this.statementBytesMax = statementBytesMax;
    this.space = space;
  }

  /// Opens the budget of a statement.
  ///
  /// @param cancelled polled periodically; if it is true, the statement fails (57014)
  public MemoryBudget statement(BooleanSupplier cancelled) {
    return new MemoryBudget(this, cancelled);
  }

  /// Returns how many bytes are reserved.
  public long bytes() {
    return rows.bytes();
  }

  public SpillSpace space() {
    return space;
  }

  /// Returns the pool for the rows that operators retain.
  MemoryPool rows() {
    return rows;
  }

  /// Returns the pool for aggregate states that cannot spill and get no memory from {@link #rows}.
  MemoryPool overdrafts() {
    return overdrafts;
  }

  public long statementBytesMax() {
    return statementBytesMax;
  }

  /// Makes a statement that holds rows a candidate for cancellation.
  void addHolder(MemoryBudget statement) {
    holders.add(statement);
  }

  void removeHolder(MemoryBudget statement) {
    holders.remove(statement);
  }

  /// Cancels the largest statements until `count` more bytes fit once they have ended.
  ///
  /// @throws SqlError 53200 if the requesting statement is the largest
  synchronized void cancelLargest(MemoryBudget requester, long count) {
    if (rows.bytes() + count > rows.bytesMax() + rows.bytesMax() / 2) {
      throw exhausted();
    }
    long ending =
        holders.stream().filter(MemoryBudget::revoked).mapToLong(MemoryBudget::held).sum();
    while (!rows.fits(count - ending)) {
      MemoryBudget largest = largest();
      if (largest == null || largest == requester || largest.held() <= requester.held() + count) {
        throw exhausted();
      }
      ending += largest.held();
      largest.revoke();
    }
  }

  private @Nullable MemoryBudget largest() {
    return holders.stream()
        .filter(holder -> !holder.revoked())
        .max(Comparator.comparingLong(MemoryBudget::held))
        .orElse(null);
  }

  /// Returns the error for the statement that is cancelled.
  SqlError exhausted() {
    return new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for the statements of this router")
        .withDetail(
            "All statements together may hold %d bytes of rows; the largest is canceled."
                .formatted(rows.bytesMax()))
        .withHint(
            "Retry with fewer concurrent statements, read fewer rows, or raise "
                + "router.sql.memory-bytes-max.");
  }

  /// Returns an empty reservation for a session's temporary tables. They outlive their statements,
  /// so they may use only half of the pool for rows.
  public MemoryReservation newTemporaryReservation() {
    return temporaryTables.newReservation();
  }

  /// Returns an empty reservation for a cached table. Together they may use a quarter of the pool
  /// for rows.
  public MemoryReservation newTableCacheReservation() {
    return cachedTables.newReservation();
  }

  /// Grows or shrinks a reservation for temporary tables to `size` bytes.
  ///
  /// @throws SqlError 53200 if the memory is not available
  public void resizeTemporary(MemoryReservation reservation, long size) {
    if (!reservation.tryResize(size, TEMPORARY_BYTES_MIN)) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "temporary tables take too much memory")
          .withDetail(
              ("Temporary tables of all sessions of this router may use %d bytes; this session's"
                      + " use %d.")
                  .formatted(temporaryTables.bytesMax(), reservation.bytes()))
          .withHint(
              "Use a regular table, or increase the router's heap: temporary tables may use one"
                  + " eighth of it.");
    }
  }

  /// Reserves memory for short-lived expression values.
  ///
  /// @throws SqlError 53200 if the memory is not available
  void reserveComputed(long count) {
    if (!computedValues.tryReserve(count)) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for the values of expressions")
          .withDetail(
              "Values being computed may use %d bytes in total."
                  .formatted(computedValues.bytesMax()))
          .withHint(
              "Compute smaller values, retry with fewer concurrent statements, or increase the "
                  + "servers' heap.");
    }
  }

  void releaseComputed(long count) {
    computedValues.release(count);
  }
}
