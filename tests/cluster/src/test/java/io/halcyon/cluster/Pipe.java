package io.halcyon.cluster;

import io.halcyon.core.hlc.SystemClock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/// One direction of an [InMemorySocket]: a bounded buffer of bytes. Unlike the JDK's piped streams,
/// it has read timeouts and outlives the threads that use it. Thread-safe.
final class Pipe {
  private final ByteBuffer buffer = ByteBuffer.allocate(128 << 10).flip();
  private boolean closed;
  private long discardedBytes;

  synchronized void write(byte[] bytes, int offset, int length) throws IOException {
    for (int written = 0; written < length; ) {
      while (!closed && buffer.remaining() == buffer.capacity()) {
        pause(Long.MAX_VALUE);
      }
      if (closed) {
        // As in TCP, the first writes succeed, so that a client gets to read its last error.
        discardedBytes += length - written;
        if (discardedBytes > buffer.capacity()) {
          throw new SocketException("Broken pipe");
        }
        return;
      }
      int count = Math.min(length - written, buffer.capacity() - buffer.remaining());
      buffer.compact().put(bytes, offset + written, count).flip();
      written += count;
      notifyAll();
    }
  }

  /// @param timeoutMillis of real time; 0 for none
  synchronized int read(byte[] bytes, int offset, int length, int timeoutMillis)
      throws IOException {
    long since = SystemClock.INSTANCE.monotonicNanos();
    long limit = timeoutMillis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (length > 0 && !buffer.hasRemaining()) {
      long left = limit - (SystemClock.INSTANCE.monotonicNanos() - since);
      if (closed) {
        return -1;
      } else if (left <= 0) {
        throw new SocketTimeoutException("Read timed out");
      }
      pause(left);
    }
    int count = Math.min(length, buffer.remaining());
    buffer.get(bytes, offset, count);
    notifyAll();
    return count;
  }

  private void pause(long nanos) throws InterruptedIOException {
    try {
      TimeUnit.NANOSECONDS.timedWait(this, nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  synchronized int available() {
    return buffer.remaining();
  }

  synchronized void close() {
    closed = true;
    notifyAll();
  }
}
