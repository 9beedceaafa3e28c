package io.halcyon.sql.memory;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.error.ValueLimit;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The memory pool for the rows of all statements of the process. Thread-safe.
///
/// When the pool is exhausted, operators that can spill are refused and spill to disk. For
/// operators that cannot, the statement that holds the most memory is cancelled. Its memory counts
/// as free from then on, although the statement only stops at its next batch. To bound the
/// overcommitment until then, the pool lends at most half of its budget.
public final class ProcessMemory {
  private static final long TRANSIENT_BYTES_MAX = 2 * ValueLimit.BYTES_MAX;

  /// Every session gets this much for temporary tables, so that sessions that never release memory
  /// cannot starve it.
  private static final long TEMPORARY_BYTES_MIN = 16 << 10;

  private final long bytesMax;
  private final long statementBytesMax;
  private final SpillSpace space;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong temporary = new AtomicLong();
  private final AtomicLong transientBytes = new AtomicLong();
  private final AtomicLong overdrawn = new AtomicLong();
  private final Set<MemoryBudget> holders = ConcurrentHashMap.newKeySet();

  /// @param bytesMax the limit for all statements together
  /// @param statementBytesMax the limit for one statement
  /// @param space the disk space for spilled rows
  public ProcessMemory(long bytesMax, long statementBytesMax, SpillSpace space) {
    this.bytesMax = bytesMax;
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
    return bytes.get();
  }

  public SpillSpace space() {
    return space;
  }

  long bytesMax() {
    return bytesMax;
  }

  public long statementBytesMax() {
    return statementBytesMax;
  }

  /// Reserves memory if it is available.
  boolean tryReserve(MemoryBudget to, long count) {
    if (bytes.addAndGet(count) > bytesMax) {
      bytes.addAndGet(-count);
      return false;
    }
    holders.add(to);
    return true;
  }

  /// Reserves a small amount unconditionally, so that a statement can make progress.
  void grant(MemoryBudget to, long count) {
    bytes.addAndGet(count);
    holders.add(to);
  }

  /// Reserves memory for a statement that cannot spill, cancelling the largest statement if
  /// necessary.
  ///
  /// @throws SqlError 53200 if the requesting statement is the largest
  void require(MemoryBudget by, long count) {
    if (!tryReserve(by, count)) {
      cancelLargest(by, count);
      grant(by, count);
    }
  }

  private synchronized void cancelLargest(MemoryBudget by, long count) {
    if (bytes.get() + count > bytesMax + bytesMax / 2) {
      throw exhausted();
    }
    long ending =
        holders.stream().filter(MemoryBudget::revoked).mapToLong(MemoryBudget::held).sum();
    while (bytes.get() + count - ending > bytesMax) {
      MemoryBudget largest = largest();
      if (largest == null || largest == by || largest.held() <= by.held() + count) {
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
                .formatted(bytesMax))
        .withHint(
            "Retry with fewer concurrent statements, read fewer rows, or raise "
                + "router.sql.memory-bytes-max.");
  }

  /// Reserves memory for temporary tables, or releases it if the count is negative. They outlive
  /// their statements, so they may use only half of the pool.
  ///
  /// @param has the bytes that the session's temporary tables already use
  /// @throws SqlError 53200 if the memory is not available
  public void changeTemporary(long count, long has) {
    if (temporary.addAndGet(count) > bytesMax / 2
        && count > 0
        && has + count > TEMPORARY_BYTES_MIN) {
      temporary.addAndGet(-count);
      throw new SqlError(SqlState.OUT_OF_MEMORY, "temporary tables take too much memory")
          .withDetail(
              ("Temporary tables of all sessions of this router may use %d bytes; this session's"
                      + " use %d.")
                  .formatted(bytesMax / 2, has))
          .withHint(
              "Use a regular table, or increase the router's heap: temporary tables may use one"
                  + " eighth of it.");
    }
    bytes.addAndGet(count);
  }

  /// Reserves memory for short-lived expression values.
  ///
  /// @throws SqlError 53200 if the memory is not available
  void reserveTransient(long count) {
    if (transientBytes.addAndGet(count) > TRANSIENT_BYTES_MAX) {
      releaseTransient(count);
      throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for the values of expressions")
          .withDetail(
              "Values being computed may use %d bytes in total.".formatted(TRANSIENT_BYTES_MAX))
          .withHint(
              "Compute smaller values, retry with fewer concurrent statements, or increase the "
                  + "servers' heap.");
    }
  }

  void releaseTransient(long count) {
    transientBytes.addAndGet(-count);
  }

  /// Reserves memory beyond the budget if possible. All overdrafts together are limited to the
  /// maximum size of one value.
  boolean overdraw(long count) {
    if (overdrawn.addAndGet(count) > ValueLimit.BYTES_MAX) {
      repay(count);
      return false;
    }
    return true;
  }

  void repay(long count) {
    overdrawn.addAndGet(-count);
  }

  void release(long count) {
    bytes.addAndGet(-count);
  }

  void ended(MemoryBudget statement) {
    holders.remove(statement);
  }
}
