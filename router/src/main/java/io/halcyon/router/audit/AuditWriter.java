package io.halcyon.router.audit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.audit.AuditRecord.Line;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/// Numbers the lines of the trail, and logs them in that order on a thread of its own, so that
/// blocked output holds no other thread for long.
///
/// A line that cannot be written stays first in the queue, and is tried again. A line that does not
/// fit in the queue is lost: its number is skipped, and a later line says how many were lost.
/// Thread-safe.
final class AuditWriter implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(AuditWriter.class);

  static final int QUEUE_BYTES_MAX = 8 << 20;
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);
  private static final Duration NOTABLE_DELAY = Duration.ofSeconds(1);

  /// How much of the queue a record may use.
  enum Priority {
    /// Half, so that no client can displace the records below.
    LOW,
    /// All: outcomes, and what an administrator does to get in.
    HIGH,
    /// Any amount. Its thread waits for it, and none is added while the writer is failing.
    AWAITED
  }

  private record Entry(
      long number, long millis, Line line, int bytes, CompletableFuture<Boolean> written) {}

  private final Logger trail;
  private final String router;
  private final PhysicalClock clock;
  private final Duration timeout;
  private final Thread thread;
  private final AtomicLong writtenCount = new AtomicLong();
  private final AtomicLong lostCount = new AtomicLong();
  private volatile boolean failing;
  private volatile boolean closed;

  // Owned by the writer's thread.
  private boolean disabled;

  @GuardedBy("this")
  private final Deque<Entry> queue = new ArrayDeque<>();

  @GuardedBy("this")
  private long queuedBytes;

  @GuardedBy("this")
  private long lastNumber;

  @GuardedBy("this")
  private long unreportedLosses;

  /// @param timeout how long a thread waits for a line
  AuditWriter(Logger trail, String router, PhysicalClock clock, Duration timeout) {
    this.trail = trail;
    this.router = router;
    this.clock = clock;
    this.timeout = timeout;
    this.thread = Thread.ofPlatform().daemon().name("halcyon-audit").unstarted(this::run);
    thread.start();
  }

  /// Queues a record. Never blocks.
  ///
  /// @return completes with whether the record was written
  CompletableFuture<Boolean> add(AuditRecord record, Priority priority) {
    CompletableFuture<Boolean> written = enqueue(record.lines(), priority);
    LockSupport.unpark(thread);
    return written;
  }

  private synchronized CompletableFuture<Boolean> enqueue(List<Line> lines, Priority priority) {
    long bytesMax =
        switch (priority) {
          case LOW -> QUEUE_BYTES_MAX / 2;
          case HIGH -> QUEUE_BYTES_MAX;
          case AWAITED -> Long.MAX_VALUE;
        };
    if (closed || queuedBytes >= bytesMax) {
      lastNumber += lines.size();
      unreportedLosses += lines.size();
      lostCount.addAndGet(lines.size());
      return CompletableFuture.completedFuture(false);
    }
    for (Line line : lines) {
      var entry =
          new Entry(++lastNumber, clock.millis(), line, line.bytes(), new CompletableFuture<>());
      queue.addLast(entry);
      queuedBytes += entry.bytes();
    }
    return queue.getLast().written();
  }

  /// Waits for a record, unless the writer is failing, and returns whether it was written. An
  /// interrupt does not end the wait.
  boolean await(CompletableFuture<Boolean> written) {
    if (failing || written.isDone()) {
      return written.getNow(false);
    }
    if (written.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS).join()) {
      return true;
    }
    markFailingIfQueued();
    return false;
  }

  /// Only a write clears the mark, so there must be a line left to write.
  private synchronized void markFailingIfQueued() {
    failing = !queue.isEmpty();
  }

  /// Returns whether the last write has failed, or a wait has timed out since.
  boolean isFailing() {
    return failing;
  }

  long written() {
    return writtenCount.get();
  }

  long lost() {
    return lostCount.get();
  }

  private void run() {
    while (!closed) {
      Entry entry = first();
      if (entry == null) {
        LockSupport.park(this);
      } else if (write(entry)) {
        removeFirst();
        entry.written().complete(true);
      } else {
        pause();
      }
    }
  }

  private synchronized @Nullable Entry first() {
    return queue.peekFirst();
  }

  private synchronized void removeFirst() {
    Entry entry = queue.pollFirst();
    queuedBytes -= entry == null ? 0 : entry.bytes();
    failing = false;
    if (unreportedLosses > 0 && queuedBytes < QUEUE_BYTES_MAX / 4 && !closed) {
      var losses = new AuditRecord(Level.ERROR, "records lost").with("count", unreportedLosses);
      unreportedLosses = 0;
      var _ = enqueue(losses.lines(), Priority.HIGH);
    }
  }

  /// Releases the waiting threads once, and pauses until the next try or a new record.
  private void pause() {
    synchronized (this) {
      if (!failing) {
        failing = true;
        queue.forEach(entry -> entry.written().complete(false));
      }
    }
    LockSupport.parkNanos(this, RETRY_PAUSE.toNanos());
  }

  /// Returns whether the line is done with: written, or switched off by the operator.
  private boolean write(Entry entry) {
    Line line = entry.line();
    warnIfDisabled();
    if (!trail.isEnabledForLevel(line.level())) {
      lostCount.incrementAndGet();
      return true;
    }
    Exception failure = AuditDelivery.of(() -> event(entry).log(line.message()));
    if (failure == null) {
      writtenCount.incrementAndGet();
    } else if (!failing) {
      log.atError()
          .addKeyValue("problem", failure.getMessage())
          .log("the audit log cannot be written; audited actions are refused");
    }
    return failure == null;
  }

  /// The number comes last, so that a line that was written in part has none.
  private LoggingEventBuilder event(Entry entry) {
    LoggingEventBuilder event = trail.atLevel(entry.line().level());
    for (var field : entry.line().fields().entrySet()) {
      event = event.addKeyValue(field.getKey(), field.getValue());
    }
    if (clock.millis() - entry.millis() > NOTABLE_DELAY.toMillis()) {
      event = event.addKeyValue("occurred", Instant.ofEpochMilli(entry.millis()).toString());
    }
    return event.addKeyValue("router", router).addKeyValue("seq", entry.number());
  }

  private void warnIfDisabled() {
    if (disabled == trail.isInfoEnabled()) {
      disabled = !disabled;
      if (disabled) {
        log.atWarn().log("the audit log is off: the logger halcyon.audit needs the level INFO");
      }
    }
  }

  /// Waits for the queued lines, unless the writer is failing, and stops. Later lines are lost.
  @Override
  public void close() {
    CompletableFuture<Boolean> last;
    synchronized (this) {
      last = queue.isEmpty() ? CompletableFuture.completedFuture(true) : queue.getLast().written();
    }
    var _ = await(last);
    synchronized (this) {
      closed = true;
      queue.forEach(entry -> entry.written().complete(false));
    }
    LockSupport.unpark(thread);
  }
}
