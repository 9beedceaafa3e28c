package io.halcyon.router.pgwire;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A client's input, for whose next byte the connection can wait with a timeout. Polling
/// `available` would miss TLS records, which it counts only once a read has decrypted them. Owned
/// by the connection's thread.
final class AwaitableInput extends InputStream {
  private final InputStream in;

  /// The read of the next byte, which outlasts a wait that has timed out. It ends with the socket.
  private @Nullable FutureTask<Integer> pending;

  AwaitableInput(InputStream in) {
    this.in = in;
  }

  /// Returns whether a byte can be read without blocking, after waiting for one if necessary.
  boolean await(Duration timeout) throws IOException {
    FutureTask<Integer> next = pending;
    if (next == null) {
      next = new FutureTask<>(in::read);
      pending = next;
      Thread.ofVirtual().name("halcyon-postgres-input").start(next);
    }
    return byteOf(next, timeout.toNanos()) >= 0;
  }

  /// Returns -1 at the end of the stream, and after the timeout.
  private static int byteOf(FutureTask<Integer> read, long timeoutNanos) throws IOException {
    try {
      return read.get(timeoutNanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException _) {
      return -1;
    } catch (ExecutionException e) {
      throw new IOException(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  @Override
  public int available() throws IOException {
    if (pending == null) {
      return in.available();
    }
    return pending.isDone() && byteOf(pending, 0) >= 0 ? 1 + in.available() : 0;
  }

  @Override
  public int read() throws IOException {
    FutureTask<Integer> next = pending;
    pending = null;
    return next == null ? in.read() : byteOf(next, Long.MAX_VALUE);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    if (pending == null || length == 0) {
      return in.read(into, offset, length);
    }
    int first = read();
    if (first < 0) {
      return -1;
    }
    into[offset] = (byte) first;
    return 1 + Math.max(0, in.read(into, offset + 1, Math.min(length - 1, in.available())));
  }
}
