package io.halcyon.raftstorage.ratis.internal;

import io.halcyon.raftstorage.ratis.internal.LargeBufferPool.Loan;
import java.nio.ByteBuffer;
import java.util.AbstractQueue;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.locks.Lock;
import java.util.function.ToLongFunction;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.netty.util.internal.PlatformDependent;
import org.jspecify.annotations.Nullable;

/// Gives a log a small write buffer, which is exchanged for a larger one only while entries do not
/// fit (docs/internals/raft-and-ratis.md#workarounds).
///
/// Ratis gives each log a direct buffer for the largest possible entry. This one grows up to that
/// size, so the file gets the same writes and syncs.
///
/// Ratis has no callback before a write. The buffer is therefore exchanged when the log writer
/// thread polls its queue, which it does before each task and after the last. That thread owns the
/// state. It holds the queue's lock meanwhile, so nothing here may wait for the disk.
///
/// Without its workaround for Ratis, this test fails:
/// - `WriteBufferTest#aLogHoldsLittleDirectMemory`
public final class WriteBuffer {
  static final int SMALL_BYTES = 64 << 10;

  /// An entry's length (at most 5 B) and checksum (4 B).
  private static final int FRAME_BYTES = 9;

  private final Object worker;
  private final LargeBufferPool pool;
  private final int bytesMax;
  private final ByteBuffer small = ByteBuffer.allocateDirect(SMALL_BYTES);

  /// The borrowed buffer, and the channel that writes from it.
  private record Borrowed(Loan loan, Object channel) {}

  private @Nullable Borrowed borrowed;

  private WriteBuffer(Object worker, LargeBufferPool pool, int bytesMax) {
    this.worker = worker;
    this.pool = pool;
    this.bytesMax = bytesMax;
  }

  /// Replaces and frees the buffer of an open log, to which nothing may have been appended yet.
  @SuppressWarnings("unchecked") // the queue's elements are of a class that Ratis does not export
  public static void install(RaftLog log, LargeBufferPool pool) {
    Object worker = PrivateField.LOG_WORKER.get(log);
    var original = (ByteBuffer) PrivateField.WORKER_BUFFER.get(worker);
    var buffer = new WriteBuffer(worker, pool, original.capacity());
    Object queue = PrivateField.WORKER_QUEUE.get(worker);
    var lock = (Lock) PrivateField.QUEUE_LOCK.get(queue);
    lock.lock();
    try {
      PrivateField.WORKER_BUFFER.set(worker, buffer.small);
      Object channel = buffer.channel();
      if (channel != null) {
        PrivateField.CHANNEL_BUFFER.set(channel, buffer.small);
      }
      var tasks = (Queue<Object>) PrivateField.QUEUE_ELEMENTS.get(queue);
      var size = (ToLongFunction<Object>) PrivateField.QUEUE_ELEMENT_SIZE.get(queue);
      PrivateField.QUEUE_ELEMENTS.set(queue, buffer.new Tasks(tasks, size));
    } finally {
      lock.unlock();
    }
    PlatformDependent.freeDirectBuffer(original);
  }

  private @Nullable Object channel() {
    Object stream = PrivateField.WORKER_STREAM.getOrNull(worker);
    return stream == null ? null : PrivateField.STREAM_CHANNEL.get(stream);
  }

  /// Returns the borrowed buffer if it is empty, or if its segment was closed.
  @SuppressWarnings("ReferenceEquality") // Ratis has a new channel for each file
  private void shrink() {
    Borrowed large = borrowed;
    if (large != null && (large.loan().buffer().position() == 0 || large.channel() != channel())) {
      PrivateField.CHANNEL_BUFFER.set(large.channel(), small);
      pool.giveBack(large.loan());
      borrowed = null;
    }
  }

  /// Makes room for an entry beside the buffered ones. At the largest size, Ratis makes room by
  /// writing them.
  private void grow(long entryBytes) {
    Borrowed previous = borrowed;
    ByteBuffer current = previous == null ? small : previous.loan().buffer();
    long needed = current.position() + entryBytes + FRAME_BYTES;
    if (needed <= current.capacity() || current.capacity() == bytesMax) {
      return;
    }
    Object channel = channel();
    if (channel == null) {
      return; // the log has failed, and Ratis rejects the task
    }
    Loan loan = pool.borrow((int) Math.min(bytesMax, Long.highestOneBit(needed - 1) << 1));
    loan.buffer().put(current.flip());
    current.clear();
    PrivateField.CHANNEL_BUFFER.set(channel, loan.buffer());
    borrowed = new Borrowed(loan, channel);
    if (previous != null) {
      pool.giveBack(previous.loan());
    }
  }

  /// The elements of the log writer's queue.
  private final class Tasks extends AbstractQueue<Object> {
    private final Queue<Object> tasks;
    private final ToLongFunction<Object> entryBytes;

    Tasks(Queue<Object> tasks, ToLongFunction<Object> entryBytes) {
      this.tasks = tasks;
      this.entryBytes = entryBytes;
    }

    @Override
    public @Nullable Object poll() {
      shrink();
      Object next = tasks.poll();
      long bytes = next == null ? 0 : entryBytes.applyAsLong(next);
      if (bytes > 0) {
        grow(bytes);
      }
      return next;
    }

    /// Any thread may clear the queue, so this must not poll.
    @Override
    public void clear() {
      tasks.clear();
    }

    @Override
    public boolean offer(Object task) {
      return tasks.offer(task);
    }

    @Override
    public @Nullable Object peek() {
      return tasks.peek();
    }

    @Override
    public Iterator<Object> iterator() {
      return tasks.iterator();
    }

    @Override
    public int size() {
      return tasks.size();
    }
  }
}
