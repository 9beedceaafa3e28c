package io.halcyon.core.replay;

import io.halcyon.core.memory.MemoryPool;
import io.halcyon.core.memory.MemoryReservation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The steps of one transaction, each with a checksum of the result that the client has received.
/// If all steps give the same results at a later snapshot, the client cannot tell that attempt from
/// the first, and the transaction may continue there.
///
/// The log runs nothing. Its owner takes the steps from a {@link Replay} and reports their results.
/// Owned by one thread.
///
/// @param <S> what the owner needs to run a step again
public final class ReplayLog<S> {
  /// The log reserves memory in units of this size. The first is free, so that a short transaction
  /// does not touch the shared pool and can be replayed even if that is full.
  private static final long UNIT_BYTES = 32 << 10;

  private static final int ENTRY_BYTES = 32;

  private record Entry<S>(S step, long checksum) {}

  private final long bytesMax;
  private final MemoryReservation reservation;
  private List<Entry<S>> entries = new ArrayList<>();
  private long bytes;
  private @Nullable String obstacle;

  /// @param bytesMax the limit of one transaction
  /// @param pool the limit of all logs together
  public ReplayLog(long bytesMax, MemoryPool pool) {
    this.bytesMax = bytesMax;
    this.reservation = pool.newReservation();
  }

  /// Appends a step that has ended. Does nothing once the log is discarded.
  ///
  /// @param checksum covers all that the client has learned from the step, even that it found
  ///   nothing
  public void append(S step, long checksum) {
    if (reserve(ENTRY_BYTES)) {
      entries.add(new Entry<>(step, checksum));
    }
  }

  /// Accounts for memory that a step retains, and discards the log if that exceeds a limit.
  ///
  /// @return whether the transaction can still be replayed
  public boolean reserve(long count) {
    if (obstacle != null) {
      return false;
    }
    bytes += count;
    long rounded = bytes / UNIT_BYTES * UNIT_BYTES;
    if (bytes > bytesMax) {
      discard("its statements take more than " + bytesMax + " bytes");
    } else if (rounded > reservation.bytes() && !reservation.tryResize(rounded, 0)) {
      discard("the router had no memory to keep its statements");
    }
    return obstacle == null;
  }

  /// Drops the steps, and records no more for this transaction. The first reason is kept.
  ///
  /// @param reason why the transaction cannot be replayed, as a clause
  public void discard(String reason) {
    if (obstacle == null) {
      clear();
      obstacle = reason;
    }
  }

  /// Returns the number of steps.
  public int size() {
    return entries.size();
  }

  /// Returns why the transaction cannot be replayed; null if it can.
  public @Nullable String obstacle() {
    return obstacle;
  }

  /// Empties the log for the next transaction.
  public void clear() {
    if (!entries.isEmpty()) {
      entries = new ArrayList<>();
    }
    bytes = 0;
    obstacle = null;
    reservation.releaseAll();
  }

  /// Begins a replay. The earlier attempt must be known not to have committed.
  ///
  /// @throws IllegalStateException if the log is discarded
  public Replay<S> replay() {
    if (obstacle != null) {
      throw new IllegalStateException("the transaction cannot be replayed: " + obstacle);
    }
    return new Replay<>(entries);
  }

  /// One pass over the steps. It stays valid if the log is discarded meanwhile.
  public static final class Replay<S> {
    private final List<Entry<S>> entries;
    private int position;

    private Replay(List<Entry<S>> entries) {
      this.entries = entries;
    }

    /// Returns the step to run next; null when all steps have given their recorded results.
    public @Nullable S pending() {
      return position < entries.size() ? entries.get(position).step() : null;
    }

    /// Compares the pending step's new result with the recorded one, and advances if they are
    /// equal. If they are not, the transaction must fail.
    public boolean confirm(long checksum) {
      boolean equal = entries.get(position).checksum() == checksum;
      if (equal) {
        position++;
      }
      return equal;
    }
  }
}
