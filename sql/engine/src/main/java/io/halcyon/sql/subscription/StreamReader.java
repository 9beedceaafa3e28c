package io.halcyon.sql.subscription;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Lsn;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads and decodes a slot's output on a thread of its own, a bounded amount ahead of its
/// consumer. That thread also reports to the source, which would otherwise time out while a large
/// transaction is being applied. One thread consumes.
public final class StreamReader implements ChangeStream {
  private static final int QUEUED_BYTES_MAX = 16 << 20;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration REPORT_INTERVAL = Duration.ofMillis(500);

  private final Source source;
  private final Source.Changes changes;
  private final Duration silenceMax;
  private final PhysicalClock clock;
  private final BlockingQueue<StreamMessage> queue = new LinkedBlockingQueue<>();
  private final Semaphore space = new Semaphore(QUEUED_BYTES_MAX);
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile Lsn confirmed;
  private volatile @Nullable RuntimeException failure;

  // Owned by the reading thread.
  private Lsn reported = Lsn.NONE;
  private long reportedNanos;

  // Owned by the consumer.
  private long heardBytes;
  private long heardNanos;

  private StreamReader(
      Source source,
      Source.Changes changes,
      Lsn confirmed,
      Duration silenceMax,
      PhysicalClock clock) {
    this.source = source;
    this.changes = changes;
    this.confirmed = confirmed;
    this.silenceMax = silenceMax;
    this.clock = clock;
    this.heardNanos = clock.monotonicNanos();
    this.reportedNanos = heardNanos;
  }

  /// @param from a position that may be confirmed
  public static StreamReader start(
      Source source,
      String slot,
      List<String> publications,
      Lsn from,
      Duration silenceMax,
      PhysicalClock clock) {
    StreamReader reader =
        new StreamReader(source, source.follow(slot, publications, from), from, silenceMax, clock);
    Thread.ofVirtual().name("halcyon-subscription-reader").start(reader::run);
    return reader;
  }

  private void run() {
    // An Error must end the consumer's wait too.
    RuntimeException end = new IllegalStateException("the reader of a subscription has ended");
    try {
      read();
    } catch (RuntimeException e) {
      end = e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      failure = end;
    }
  }

  private void read() throws InterruptedException {
    PgoutputDecoder decoder = new PgoutputDecoder();
    long bytesAtIdle = source.bytesReceived();
    while (closed.getCount() > 0) {
      reportIfDue();
      ByteBuffer data = changes.poll();
      if (data != null) {
        StreamMessage message = decoder.decode(data);
        if (message != null) {
          enqueue(message);
        }
      } else if (source.bytesReceived() != bytesAtIdle) {
        bytesAtIdle = source.bytesReceived();
        long now = Calendar.ofUnixMillis(clock.wallMillis());
        enqueue(new StreamMessage.Idle(changes.position(), changes.positionMicros(now)));
      } else {
        var _ = closed.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
  }

  private void enqueue(StreamMessage message) throws InterruptedException {
    while (!space.tryAcquire(size(message), REPORT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
      if (closed.getCount() == 0) {
        return;
      }
      reportIfDue();
    }
    queue.add(message);
  }

  private static int size(StreamMessage message) {
    return Math.min(message.bytes(), QUEUED_BYTES_MAX);
  }

  private void reportIfDue() {
    long now = clock.monotonicNanos();
    Lsn lsn = confirmed;
    if (!lsn.equals(reported) || now - reportedNanos >= REPORT_INTERVAL.toNanos()) {
      changes.confirm(lsn);
      reported = lsn;
      reportedNanos = now;
    }
  }

  @Override
  public @Nullable StreamMessage next(Duration wait) {
    RuntimeException failed = failure;
    StreamMessage message;
    try {
      message = queue.poll(wait.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"));
    }
    if (message != null) {
      space.release(size(message));
    } else if (failed != null) {
      throw failed;
    } else {
      requireHeardFrom();
    }
    return message;
  }

  private void requireHeardFrom() {
    long now = clock.monotonicNanos();
    long bytes = source.bytesReceived();
    if (bytes != heardBytes) {
      heardBytes = bytes;
      heardNanos = now;
    } else if (now - heardNanos > clock.stretch(silenceMax.toNanos())) {
      throw new SqlError(
          SqlState.CONNECTION_FAILURE,
          "the publisher has sent nothing for %d s".formatted(silenceMax.toSeconds()));
    }
  }

  @Override
  public void confirm(Lsn lsn) {
    confirmed = lsn;
  }

  /// Stops the thread, unless it waits for the source, which the caller closes too.
  @Override
  public void close() {
    closed.countDown();
  }
}
