package io.halcyon.sql.memory;

import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// What one operator keeps that can go to disk: rows in memory as long as there is room, then
/// files. Owned by the statement's thread; usable again after it was closed.
public final class OperatorMemory implements AutoCloseable {
  private static final int AHEAD_BYTES = 4 << 10;

  private final MemoryBudget budget;
  private final LongConsumer spilled;
  private final int level;
  private final List<SpillFile> files = new ArrayList<>();
  private long held;
  // Of what is held: what is not used yet.
  private long ahead;
  private long overdrawn;

  OperatorMemory(MemoryBudget budget, LongConsumer spilled, int level) {
    this.budget = budget;
    this.spilled = spilled;
    this.level = level;
  }

  /// Returns how often the rows were parted that this is for ({@link SpillPartitions}).
  public int level() {
    return level;
  }

  /// Returns the memory for rows that were parted once more.
  public OperatorMemory ofPart(int atLevel) {
    return new OperatorMemory(budget, spilled, atLevel);
  }

  /// Returns the memory for other rows of the same operator, which come and go by themselves.
  public OperatorMemory another() {
    return ofPart(level);
  }

  /// Returns whether rows of such columns can go to disk.
  public boolean canSpill(List<SqlType> types) {
    return budget.hasDisk() && types.stream().allMatch(ValueCodec::writes);
  }

  /// Reserves room for rows, if there is some.
  ///
  /// @param more bytes that are kept for each row besides its values
  public boolean offer(Batch rows, int more) {
    long bytes = SizeEstimator.of(rows) + (long) more * rows.size();
    boolean room = budget.offer(bytes, held);
    held += room ? bytes : 0;
    return room;
  }

  /// Reserves room for one of many small things, if there is some. Asks the statement only now and
  /// then.
  ///
  /// @param more bytes that it takes besides the values
  public boolean offer(@Nullable Object[] values, int more) {
    return offer(SizeEstimator.of(values) + more);
  }

  /// The same for so many bytes.
  public boolean offer(long bytes) {
    if (ahead < bytes) {
      long wanted = Math.max(bytes, AHEAD_BYTES);
      if (!budget.offer(wanted, held)) {
        return false;
      }
      held += wanted;
      ahead += wanted;
    }
    ahead -= bytes;
    return true;
  }

  /// Reserves room for rows that cannot go to disk.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if there is none
  public void keep(Batch rows) {
    held += budget.reserve(rows);
  }

  /// Reserves room for one of many small things that cannot go to disk.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if there is none
  public void keep(@Nullable Object[] values, int more) {
    keep(SizeEstimator.of(values) + more);
  }

  /// The same for so many bytes.
  public void keep(long bytes) {
    if (!offer(bytes)) {
      held += budget.reserve(bytes);
    }
  }

  /// Reserves room for a state that grows and cannot go to disk, after {@link #offer} has refused.
  /// What can go to disk may have all the room, and for these very values; so the states of a
  /// process may together take as much more as one value may.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if there is none
  public void overdraw(long bytes) {
    if (budget.overdraw(bytes)) {
      overdrawn += bytes;
    } else {
      keep(bytes);
    }
  }

  /// Gives back the memory, not the files.
  public void release() {
    budget.release(held);
    budget.repay(overdrawn);
    held = 0;
    overdrawn = 0;
    ahead = 0;
  }

  /// Opens a file for rows; closed with this at the latest.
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
