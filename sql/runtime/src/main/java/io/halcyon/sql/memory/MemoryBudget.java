package io.halcyon.sql.memory;

import io.halcyon.core.runtime.Maps;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// What one statement keeps: rows in memory, and temporary files. All of it is given back when this
/// is closed, whatever the operators have done. Owned by the statement's thread; others may look at
/// how much it holds, and revoke it.
public final class MemoryBudget implements ExpressionMemory, AutoCloseable {
  /// An operator that can go to disk may have this part of a statement's memory whatever the other
  /// operators hold, so that these do not make it write a file for each few rows.
  private static final int FLOOR_PART = 16;

  /// Such operators leave this part to what cannot go to disk, and comes after them.
  private static final int SPARED_PART = 4;

  /// An operator has this much even if the process has no more. Small, as many statements may do so
  /// at once.
  private static final long LEAST_BYTES = 256 << 10;

  private static final SpillSpace NO_DISK = new SpillSpace(SpillSpace.systemDirectory(), 0);

  private final ProcessMemory process;
  private final BooleanSupplier cancelled;
  private final AtomicLong held = new AtomicLong();
  private final Set<SpillFile> files = Collections.newSetFromMap(Maps.fewByIdentity());
  private @Nullable Runnable onClose;
  private volatile boolean revoked;
  private boolean closed;

  // The rows that expressions were evaluated for last, and the bytes of what these made.
  private @Nullable Batch evaluated;
  private long passing;
  private long overdrawn;
  private long heldByAStep;
  private boolean countsPages;

  MemoryBudget(ProcessMemory process, BooleanSupplier cancelled) {
    this.process = process;
    this.cancelled = cancelled;
  }

  /// Returns a budget beside that of the process, without disk space.
  public static MemoryBudget alone(long bytesMax) {
    return new ProcessMemory(bytesMax, bytesMax, NO_DISK).statement(() -> false);
  }

  /// Returns how many bytes of rows the statement may keep if no other wants any.
  public long bytesMax() {
    return Math.min(process.statementBytesMax(), process.bytesMax());
  }

  /// Fails if the statement is to end.
  ///
  /// @throws SqlError 57014 if it was cancelled, 53200 if others need its memory
  @Override
  public void checkNotCancelled() {
    if (cancelled.getAsBoolean()) {
      throw SqlError.cancelled();
    }
    if (revoked) {
      throw process.exhausted();
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the very rows, for another of their columns
  public void beforeEvaluation(Batch rows) {
    if (rows != evaluated) {
      evaluated = rows;
      passed();
    }
  }

  /// That room is apart from the one of rows that are kept, which a sort may use up with good
  /// reason.
  @Override
  public void onAllocated(long bytes) {
    if (!closed) {
      process.reserveTransient(bytes);
      passing += bytes;
    }
  }

  @Override
  public void onRowsHeld(long bytes) {
    if (bytes > heldByAStep) {
      heldByAStep += reserve(bytes - heldByAStep);
    }
  }

  /// Makes it answer for the pages of its scans, too. Those of one statement of each session have
  /// room elsewhere (docs/internals/admission-control.md#large-messages).
  public void countPages() {
    countsPages = true;
  }

  @Override
  public void onPageRead(long bytes) {
    if (countsPages) {
      onRowsHeld(bytes);
    }
  }

  private void passed() {
    if (passing > 0) {
      process.releaseTransient(passing);
      passing = 0;
    }
  }

  /// Reserves room for rows that are kept until the statement ends.
  ///
  /// @return how much
  /// @throws SqlError 53200 if there is none
  public long reserve(Batch rows) {
    return reserve(SizeEstimator.of(rows));
  }

  /// The same for so many bytes.
  public long reserve(long bytes) {
    if (closed) {
      return bytes;
    }
    if (held.get() + bytes > process.statementBytesMax()) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for this statement")
          .withDetail(
              "The statement would hold more than %d bytes of rows."
                  .formatted(process.statementBytesMax()))
          .withHint("Read fewer rows or columns, or raise router.sql.statement-bytes-max.");
    }
    process.require(this, bytes);
    held.addAndGet(bytes);
    return bytes;
  }

  /// Reserves room if there is some.
  ///
  /// @param has what the operator has already
  boolean offer(long bytes, long has) {
    if (closed) {
      return true;
    }
    long floor = process.statementBytesMax() / FLOOR_PART;
    if (has + bytes > floor && held.get() + bytes > bytesMax() - bytesMax() / SPARED_PART) {
      return false;
    }
    if (!process.tryReserve(this, bytes)) {
      if (has + bytes > Math.min(floor, LEAST_BYTES)) {
        return false;
      }
      process.grant(this, bytes);
    }
    held.addAndGet(bytes);
    return true;
  }

  /// See {@link ProcessMemory#overdraw}.
  boolean overdraw(long bytes) {
    boolean room = !closed && process.overdraw(bytes);
    overdrawn += room ? bytes : 0;
    return room;
  }

  void repay(long bytes) {
    if (!closed && bytes > 0) {
      overdrawn -= bytes;
      process.repay(bytes);
    }
  }

  /// Gives back what was reserved.
  public void release(long bytes) {
    if (!closed) {
      held.addAndGet(-bytes);
      process.release(bytes);
    }
  }

  /// Returns what an operator that can go to disk keeps its rows in.
  ///
  /// @param spilled told of bytes that are written
  public OperatorMemory operator(LongConsumer spilled) {
    return new OperatorMemory(this, spilled, 0);
  }

  boolean hasDisk() {
    return process.space().isEnabled();
  }

  SpillFile file(List<SqlType> types, LongConsumer spilled) {
    if (closed) {
      throw new IllegalStateException("the statement has ended");
    }
    SpillFile file = new SpillFile(this, process.space(), types, spilled);
    files.add(file);
    return file;
  }

  void closed(SpillFile file) {
    files.remove(file);
  }

  /// Returns how much is held. Any thread.
  long held() {
    return held.get();
  }

  /// Makes the statement fail at its next batch. Any thread.
  void revoke() {
    revoked = true;
  }

  boolean revoked() {
    return revoked;
  }

  /// Has an action run when the statement ends, for what no single operator owns.
  public void onClose(Runnable action) {
    Runnable earlier = onClose;
    onClose =
        earlier == null
            ? action
            : () -> {
              earlier.run();
              action.run();
            };
  }

  @Override
  public void close() {
    Runnable action = onClose;
    onClose = null;
    try {
      if (action != null) {
        action.run();
      }
    } finally {
      giveBackAll();
    }
  }

  private void giveBackAll() {
    if (!closed) {
      repay(overdrawn);
      closed = true;
      passed();
      process.release(held.getAndSet(0));
      process.ended(this);
      List.copyOf(files).forEach(SpillFile::close);
    }
  }
}
