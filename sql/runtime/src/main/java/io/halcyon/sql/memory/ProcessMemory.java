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

/// The memory for the rows of all statements of the process. Thread-safe.
///
/// Whoever can go to disk is refused when it is used up, and does so. For those who cannot, the
/// statement that holds the most is cancelled, and what it holds counts as free from then on: it
/// ends at its next batch. So that such room is not given away twice while that one has not ended,
/// no more than half of the budget is lent.
public final class ProcessMemory {
  private static final long PASSING_BYTES_MAX = 2 * ValueLimit.BYTES_MAX;

  /// So much a session has in any case: others that never let go must not keep it from working.
  private static final long TEMPORARY_BYTES_MIN = 16 << 10;

  private final long bytesMax;
  private final long statementBytesMax;
  private final SpillSpace space;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong temporary = new AtomicLong();
  private final AtomicLong passing = new AtomicLong();
  private final AtomicLong overdrawn = new AtomicLong();
  private final Set<MemoryBudget> holders = ConcurrentHashMap.newKeySet();

  /// @param bytesMax what all statements may keep together
  /// @param statementBytesMax what one may keep
  /// @param space for what has no room
  public ProcessMemory(long bytesMax, long statementBytesMax, SpillSpace space) {
    this.bytesMax = bytesMax;
    this.statementBytesMax = statementBytesMax;
    this.space = space;
  }

  /// Opens the budget of a statement.
  ///
  /// @param cancelled asked now and then: then the statement fails (57014)
  public MemoryBudget statement(BooleanSupplier cancelled) {
    return new MemoryBudget(this, cancelled);
  }

  /// Returns how many bytes are kept now.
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

  /// Takes memory if there is some.
  boolean offer(MemoryBudget to, long count) {
    if (bytes.addAndGet(count) > bytesMax) {
      bytes.addAndGet(-count);
      return false;
    }
    holders.add(to);
    return true;
  }

  /// Takes a little memory in any case, with which a statement can go on.
  void grant(MemoryBudget to, long count) {
    bytes.addAndGet(count);
    holders.add(to);
  }

  /// Takes memory for a statement that cannot do without, if need be from the largest one.
  ///
  /// @throws SqlError 53200, if that is this one
  void require(MemoryBudget by, long count) {
    if (!offer(by, count)) {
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

  /// Returns the error of the statement that has to go.
  SqlError exhausted() {
    return new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for the statements of this router")
        .withDetail(
            "All statements together may hold %d bytes of rows; the largest is canceled."
                .formatted(bytesMax))
        .withHint(
            "Retry with fewer concurrent statements, read fewer rows, or raise "
                + "router.sql.memory-bytes-max.");
  }

  /// Takes memory for temporary tables, or gives it back if the count is negative. They stay when
  /// their statements end, and so may have only half of it.
  ///
  /// @param has what the session's have already
  /// @throws SqlError 53200 if there is none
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

  /// Takes memory for values that are computed and soon gone.
  ///
  /// @throws SqlError 53200 if there is none
  void pass(long count) {
    if (passing.addAndGet(count) > PASSING_BYTES_MAX) {
      passed(count);
      throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for the values of expressions")
          .withDetail(
              "Values being computed may use %d bytes in total.".formatted(PASSING_BYTES_MAX))
          .withHint(
              "Compute smaller values, retry with fewer concurrent statements, or increase the "
                  + "servers' heap.");
    }
  }

  void passed(long count) {
    passing.addAndGet(-count);
  }

  /// Takes memory beyond the budget if there is some: for all together as much as one value may
  /// take.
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

  void giveBack(long count) {
    bytes.addAndGet(-count);
  }

  void ended(MemoryBudget statement) {
    holders.remove(statement);
  }
}
