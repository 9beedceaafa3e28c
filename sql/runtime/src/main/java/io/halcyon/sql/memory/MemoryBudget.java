package io.halcyon.sql.memory;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.core.runtime.Maps;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.core.tenant.PoolShare;
import io.halcyon.core.tenant.TenantMeter;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The memory and temporary files of one statement. Closing it releases all of them, whatever state
/// its operators are in.
///
/// Owned by the statement's thread; other threads may read its size and revoke it.
public final class MemoryBudget implements ExpressionMemory, AutoCloseable {
  /// An operator that can spill may use the statement's limit divided by this, whatever the other
  /// operators hold. Otherwise it might write a file for every few rows.
  private static final int OPERATOR_FLOOR_DIVISOR = 16;

  /// Operators that can spill leave the limit divided by this to later operators that cannot.
  private static final int UNSPILLABLE_DIVISOR = 4;

  /// An operator gets this much even if the pool is full. It is small, because many statements may
  /// do so at once.
  private static final long GUARANTEED_BYTES = 256 << 10;

  /// A statement gets this much even beyond its tenant's limit, so that a tenant at its limit can
  /// still run those that free memory.
  private static final long BEYOND_QUOTA_BYTES = 64 << 10;

  private static final SpillSpace NO_DISK = new SpillSpace(SpillSpace.systemDirectory(), 0);

  private final ProcessMemory process;
  private final TenantMemory tenant;
  private final @Nullable SessionSpill sessionSpill;
  private final BooleanSupplier cancelled;
  private final MemoryReservation reservation;
  private final Set<SpillFile> files = Collections.newSetFromMap(Maps.fewByIdentity());
  private @Nullable Runnable onClose;
  private volatile boolean revoked;
  private boolean closed;

  // The last batch that expressions were evaluated for, and the size of their results.
  private @Nullable Batch evaluated;
  private long computedBytes;
  private long overdrawnBytes;
  private long largestBatchBytes;
  private boolean countsPages;

  MemoryBudget(
      ProcessMemory process,
      TenantMemory tenant,
      @Nullable SessionSpill sessionSpill,
      BooleanSupplier cancelled) {
    this.process = process;
    this.tenant = tenant;
    this.sessionSpill = sessionSpill;
    this.reservation = tenant.rows().pool().newReservation();
    this.cancelled = cancelled;
  }

  /// Returns a budget with a pool of its own, which cannot spill.
  public static MemoryBudget alone(long bytesMax) {
    return new ProcessMemory(bytesMax, bytesMax, NO_DISK).statement(() -> false);
  }

  /// Returns how many bytes of rows the statement may hold if it runs alone.
  public long bytesMax() {
    return Math.min(routerBytesMax(), tenant.account().memory().quota().bytesMax());
  }

  private long routerBytesMax() {
    return Math.min(process.statementBytesMax(), tenant.rows().pool().bytesMax());
  }

  /// Fails if the statement must stop.
  ///
  /// @throws SqlError 57014 if it was cancelled, 53200 if other statements need its memory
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
  @SuppressWarnings("ReferenceEquality") // the same batch, for another of its columns
  public void beforeEvaluation(Batch rows) {
    if (rows != evaluated) {
      evaluated = rows;
      releaseComputed();
    }
  }

  /// Computed values have their own pool, because a sort fills the pool for rows before it spills.
  @Override
  public void onAllocated(long bytes) {
    if (closed) {
      return;
    }
    PoolShare share = tenant.computedValues();
    if (computedBytes + bytes <= BEYOND_QUOTA_BYTES) {
      share.pool().forceReserve(bytes);
    } else if (!share.pool().tryReserve(bytes)) {
      TenantMemory.requireWithinQuota(share, "the values of expressions");
      throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for the values of expressions")
          .withDetail(
              "Values being computed may use %d bytes in total. %s"
                  .formatted(share.pool().bytesMax(), FairShare.RESERVE_NOTE))
          .withHint(
              "Compute smaller values, retry with fewer concurrent statements, or increase the "
                  + "servers' heap.");
    }
    computedBytes += bytes;
  }

  @Override
  public void onRowsHeld(long bytes) {
    if (bytes > largestBatchBytes) {
      largestBatchBytes += reserve(bytes - largestBatchBytes);
    }
  }

  /// Also counts the pages of the statement's scans. By default they are in the reservation of the
  /// session's request (docs/internals/admission-control.md#large-messages), which covers one
  /// statement.
  public void countPages() {
    countsPages = true;
  }

  @Override
  public void onPageRead(long bytes) {
    if (countsPages) {
      onRowsHeld(bytes);
    }
  }

  /// Releases the values that expressions have computed so far.
  public void releaseComputed() {
    if (computedBytes > 0) {
      tenant.computedValues().pool().release(computedBytes);
      computedBytes = 0;
    }
  }

  /// Reserves memory for rows that are held until the statement ends.
  ///
  /// @return the reserved bytes
  /// @throws SqlError 53200 if the memory is not available
  public long reserve(Batch rows) {
    return reserve(SizeEstimator.of(rows));
  }

  /// Like {@link #reserve(Batch)}, for a number of bytes.
  public long reserve(long bytes) {
    if (closed) {
      return bytes;
    }
    if (reservation.bytes() + bytes > process.statementBytesMax()) {
      throw new SqlError(SqlState.OUT_OF_MEMORY, "out of memory for this statement")
          .withDetail(
              "The statement would hold more than %d bytes of rows."
                  .formatted(process.statementBytesMax()))
          .withHint("Read fewer rows or columns, or raise router.sql.statement-bytes-max.");
    }
    if (!reservation.tryGrow(bytes)) {
      if (reservation.bytes() + bytes > BEYOND_QUOTA_BYTES) {
        TenantMemory.requireWithinQuota(rows(), "rows that cannot spill");
      }
      if (!process.mayBorrow(rows(), bytes)) {
        process.cancelLargest(this, bytes);
      }
      reservation.forceGrow(bytes);
    }
    process.addHolder(this);
    return bytes;
  }

  /// Reserves memory for an operator that can spill, and returns whether it did.
  ///
  /// @param operatorBytes the bytes that the operator already holds
  boolean offer(long bytes, long operatorBytes) {
    if (closed) {
      return true;
    }
    long floor = process.statementBytesMax() / OPERATOR_FLOOR_DIVISOR;
    long most = routerBytesMax();
    if (operatorBytes + bytes > floor
        && reservation.bytes() + bytes > most - most / UNSPILLABLE_DIVISOR) {
      return false;
    }
    TenantMeter memory = tenant.account().memory();
    boolean withinQuota = memory.leavesFree(bytes, UNSPILLABLE_DIVISOR);
    if (!withinQuota || !reservation.tryGrow(bytes)) {
      long guaranteed =
          withinQuota
              ? GUARANTEED_BYTES
              : Math.clamp(
                  bytesMax() / OPERATOR_FLOOR_DIVISOR, BEYOND_QUOTA_BYTES, GUARANTEED_BYTES);
      if (operatorBytes + bytes > Math.min(floor, guaranteed)
          && !(withinQuota && process.mayBorrow(rows(), bytes))) {
        return false;
      }
      reservation.forceGrow(bytes);
    }
    process.addHolder(this);
    return true;
  }

  /// Reserves memory in {@link TenantMemory#overdrafts}, and returns whether it did.
  boolean overdraw(long bytes) {
    boolean reserved = !closed && tenant.overdrafts().pool().tryReserve(bytes);
    overdrawnBytes += reserved ? bytes : 0;
    return reserved;
  }

  void repay(long bytes) {
    if (!closed && bytes > 0) {
      overdrawnBytes -= bytes;
      tenant.overdrafts().pool().release(bytes);
    }
  }

  /// Releases reserved bytes.
  public void release(long bytes) {
    if (!closed) {
      reservation.shrink(bytes);
    }
  }

  /// Returns the memory of one operator that can spill.
  ///
  /// @param spilled called with the number of bytes of each write to disk
  public OperatorMemory operator(LongConsumer spilled) {
    return new OperatorMemory(this, spilled, 0);
  }

  boolean hasDisk() {
    return tenant.space().isEnabled();
  }

  SpillFile file(List<SqlType> types, LongConsumer spilled) {
    if (closed) {
      throw new IllegalStateException("the statement has ended");
    }
    SpillSpace space = sessionSpill == null ? tenant.space() : tenant.space().within(sessionSpill);
    SpillFile file = new SpillFile(this, space, types, spilled);
    files.add(file);
    return file;
  }

  void closed(SpillFile file) {
    files.remove(file);
  }

  /// Returns the tenant's share of the pool for rows. Any thread.
  PoolShare rows() {
    return tenant.rows();
  }

  /// Returns the reserved bytes of rows. Any thread.
  long held() {
    return reservation.bytes();
  }

  /// Makes the statement fail at its next batch. Any thread.
  void revoke() {
    revoked = true;
  }

  boolean revoked() {
    return revoked;
  }

  /// Runs an action when the statement ends, to free what no single operator owns.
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
      releaseAll();
    }
  }

  private void releaseAll() {
    if (!closed) {
      repay(overdrawnBytes);
      closed = true;
      releaseComputed();
      reservation.releaseAll();
      process.removeHolder(this);
      List.copyOf(files).forEach(SpillFile::close);
    }
  }
}
