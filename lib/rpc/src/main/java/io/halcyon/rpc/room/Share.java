package io.halcyon.rpc.room;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one request or stream holds of a {@link Room}. It *uses* some of what it holds; the rest is
/// its own to use again, without waiting. A closed share holds nothing, and is refused nothing but
/// waits. Thread-safe; never blocks.
public final class Share implements AutoCloseable {
  record Wait(long bytes, long untilNanos, Runnable granted, Runnable refused) {}

  private record Stall(long sinceNanos, Runnable evict) {}

  private final Room room;

  // Guarded by the room.
  long held;
  long used;
  List<Wait> waits = List.of();

  // Each is written before the other is read: so either the room sees the share closed, or closing
  // sees that the room has to be told. Most shares never get that far.
  private volatile boolean involved;
  private volatile boolean closed;

  private volatile boolean awaited;
  private volatile @Nullable Stall stall;

  Share(Room room) {
    this.room = room;
  }

  /// Uses more, if it is its turn by the room's rules.
  public boolean take(long bytes) {
    involved = true;
    return room.take(this, bytes);
  }

  /// Like {@link #take}, as soon as that can be. Exactly one of the two is called, by the room's
  /// timer.
  ///
  /// @param untilNanos by the monotonic clock; of several waits at a time the first one's counts
  /// @param refused called when that time has come, or the share is closed
  public void await(long bytes, long untilNanos, Runnable granted, Runnable refused) {
    involved = true;
    room.await(this, new Wait(bytes, untilNanos, granted, refused));
  }

  /// Like {@link #await}, for {@link Room#PATIENCE} at most.
  public void awaitPatiently(long bytes, Runnable granted, Runnable refused) {
    await(bytes, room.nowNanos() + Room.PATIENCE.toNanos(), granted, refused);
  }

  /// Uses more if it fits, or if the room is empty: for those who do not wait, but refuse.
  public boolean offer(long bytes) {
    involved = true;
    return room.offer(this, bytes);
  }

  /// Uses more in any case: for what is there already. Others wait the longer.
  public void add(long bytes) {
    involved = true;
    room.use(this, bytes);
  }

  /// Says that nothing is used any more, but may be again.
  public void reuse() {
    if (involved) {
      room.shrink(this, 0, Long.MAX_VALUE);
    }
  }

  /// Gives back all but so much.
  public void keep(long bytes) {
    if (involved) {
      room.shrink(this, bytes, bytes);
    }
  }

  /// Gives back so much of what is used, and all that is not.
  public void giveBack(long bytes) {
    synchronized (room) {
      keep(Math.max(0, used - bytes));
    }
  }

  /// Says that holders may be waiting for it, as for a lock: so it must not queue behind them.
  public void awaited() {
    awaited = true;
  }

  public boolean isAwaited() {
    return awaited;
  }

  /// Says that from now on only its peer can let it go on, by reading or writing.
  ///
  /// @param evict makes the holder give back what it holds, soon; called by the room's timer if
  ///   that lasts while others lack room
  public void stalled(Runnable evict) {
    if (involved && stall == null) {
      stall = new Stall(room.nowNanos(), evict);
    }
  }

  /// Says that its peer has moved.
  public void moved() {
    if (involved) {
      stall = null;
    }
  }

  /// Returns whether large newcomers to its room would have to wait.
  public boolean crowded() {
    return room.crowded();
  }

  @Override
  public void close() {
    closed = true;
    if (involved) {
      room.close(this);
    }
  }

  public boolean isClosed() {
    return closed;
  }

  /// Returns how much more it must hold to use so much more.
  long lacking(long bytes) {
    return closed ? 0 : Math.max(0, used + bytes - held);
  }

  long stalledNanos(long nowNanos) {
    Stall now = stall;
    return now == null ? 0 : nowNanos - now.sinceNanos;
  }

  void evict() {
    Stall now = stall;
    stall = null;
    if (now != null) {
      now.evict.run();
    }
  }
}
