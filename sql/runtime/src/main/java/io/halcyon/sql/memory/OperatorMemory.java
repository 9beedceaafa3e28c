package io.halcyon.sql.memory;

import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The memory and spill files of one operator. It reserves small sizes from the statement's {@link
/// MemoryBudget} in chunks, so that most rows cost no atomic operation. Owned by the statement's
/// thread; reusable after it is closed.
public final class OperatorMemory implements AutoCloseable {
  private static final int CHUNK_BYTES = 4 << 10;

  private final MemoryBudget budget;
  private final LongConsumer spilled;
  private final int level;
  private final List<SpillFile> files = new ArrayList<>();
  private long held;
  // The part of `held` that is not used yet.
  private long unused;
  private long overdrawn;

  OperatorMemory(MemoryBudget budget, LongConsumer spilled, int level) {
    this.budget = budget;
    this.spilled = spilled;
    this.level = level;
  }

  /// Returns how many times the rows have been partitioned ({@link SpillPartitions}).
  public int level() {
    return level;
  }

  /// Returns the memory for a partition of the rows.
  public OperatorMemory ofPart(int atLevel) {
    return new OperatorMemory(budget, spilled, atLevel);
  }

  /// Returns the memory for other rows of the same operator, which are released separately.
  public OperatorMemory another() {
    return ofPart(level);
  }

  /// Returns whether rows of these column types can spill.
  public boolean canSpill(List<SqlType> types) {
    return budget.hasDisk() && types.stream().allMatch(ValueCodec::writesLocally);
  }

  /// Tries to reserve memory for rows, and returns whether it succeeded.
  ///
  /// @param more the overhead per row, in bytes
  public boolean offer(Batch rows, int more) {
    long bytes = SizeEstimator.of(rows) + (long) more * rows.size();
    boolean reserved = budget.offer(bytes, held);
    held += reserved ? bytes : 0;
    return reserved;
  }

  /// Tries to reserve memory for one row or group, and returns whether it succeeded.
  ///
  /// @param more its size in bytes, without the values
  public boolean offer(@Nullable Object[] values, int more) {
    return offer(SizeEstimator.of(values) + more);
  }

  /// Reserves a number of bytes, and returns whether it did.
  public boolean offer(long bytes) {
    if (unused < bytes) {
      long wanted = Math.max(bytes, CHUNK_BYTES);
      if (!budget.offer(wanted, held)) {
        return false;
      }
      held += wanted;
      unused += wanted;
    }
    unused -= bytes;
    return true;
  }

  /// Reserves memory for rows that cannot spill.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if the memory is not available
  public void keep(Batch rows) {
    held += budget.reserve(rows);
  }

  /// Reserves memory for one row or group that cannot spill.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if the memory is not available
  public void keep(@Nullable Object[] values, int more) {
    keep(SizeEstimator.of(values) + more);
  }

  /// Reserves a number of bytes that cannot spill.
  public void keep(long bytes) {
    if (!offer(bytes)) {
      held += budget.reserve(bytes);
    }
  }

  /// Reserves memory for a growing state that cannot spill, after {@link #offer} has refused.
  /// Operators that can spill may hold the whole pool, even for the same values, so such states
  /// have a small pool of their own.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if the memory is not available
  public void overdraw(long bytes) {
    if (budget.overdraw(bytes)) {
      overdrawn += bytes;
    } else {
      keep(bytes);
    }
  }

  /// Releases the memory, but keeps the files.
  public void release() {
    budget.release(held);
    budget.repay(overdrawn);
    held = 0;
    overdrawn = 0;
    unused = 0;
  }

  /// Opens a spill file. Closing this object also closes it.
  public SpillFile file(List<SqlType> types) {
    SpillFile file = budget.file(types, spilled);
    files.add(file);
    return file;
  }

  @Override
  public void close() {
    release();
    files.forEach(SpillFile::close);
    files.clear();
  }
}
