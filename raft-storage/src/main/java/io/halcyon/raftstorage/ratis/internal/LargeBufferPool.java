package io.halcyon.raftstorage.ratis.internal;

import java.lang.foreign.Arena;
import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The buffers that a node's logs borrow for the writes that exceed their own {@link WriteBuffer}.
///
/// A log borrows one only until its entries are written, and those are on the heap, which thus
/// bounds the pool. The memory does not count against `-XX:MaxDirectMemorySize`, and borrowing
/// never waits: a log on a hanging disk must not stop the others.
///
/// Thread-safe.
public final class LargeBufferPool {
  /// Frees the buffer of a log that was closed, or failed, in the middle of a write.
  private static final Cleaner CLEANER = Cleaner.create();

  /// @param cleanable frees the memory
  record Loan(ByteBuffer buffer, Cleaner.Cleanable cleanable) {}

  // Both are guarded by this. The stale buffers were not used since the last trim.
  private List<Loan> recent = new ArrayList<>();
  private List<Loan> stale = new ArrayList<>();

  /// Returns an empty buffer with a capacity of `bytes`. Callers keep to a few sizes.
  @SuppressWarnings("MustBeClosedChecker") // the loan closes its arena
  Loan borrow(int bytes) {
    Loan free = takeFree(bytes);
    if (free != null) {
      free.buffer().clear();
      return free;
    }
    Arena arena = Arena.ofShared();
    ByteBuffer buffer = arena.allocate(bytes).asByteBuffer();
    return new Loan(buffer, CLEANER.register(buffer, arena::close));
  }

  private synchronized @Nullable Loan takeFree(int bytes) {
    Loan loan = take(recent, bytes);
    return loan == null ? take(stale, bytes) : loan;
  }

  private static @Nullable Loan take(List<Loan> free, int bytes) {
    for (int i = free.size() - 1; i >= 0; i--) {
      if (free.get(i).buffer().capacity() == bytes) {
        return free.remove(i);
      }
    }
    return null;
  }

  synchronized void giveBack(Loan loan) {
    recent.add(loan);
  }

  /// Frees the buffers that no log has used since the previous call.
  public void trim() {
    List<Loan> unused;
    synchronized (this) {
      unused = stale;
      stale = recent;
      recent = new ArrayList<>();
    }
    unused.forEach(loan -> loan.cleanable().clean());
  }

  /// Returns how many buffers wait to be borrowed.
  synchronized int freeCount() {
    return recent.size() + stale.size();
  }
}
