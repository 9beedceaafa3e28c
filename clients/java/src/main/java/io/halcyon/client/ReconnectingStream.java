package io.halcyon.client;

import io.halcyon.client.rpc.ResponseStream;
import io.halcyon.client.rpc.ResponseStream.Item;
import io.halcyon.client.rpc.WatchStreams;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.Bugs;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A response stream that reconnects when it breaks or makes no progress, to another router if
/// necessary. It fails only on a non-retryable error, or if the routers keep refusing it before its
/// first message, as at a limit of watches.
///
/// Only one thread may call {@link #poll}. Any thread may call {@link #close}.
///
/// @param <A> the message type
final class ReconnectingStream<A> implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ReconnectingStream.class);

  /// The longest wait for a router's first message, before any doubling.
  private static final Duration FIRST_MESSAGE_MAX = Duration.ofSeconds(5);

  /// The timeouts double whenever all routers have timed out, so that a slow cluster can respond.
  private static final int DOUBLINGS_MAX = 4;

  /// Opens a stream to a router, resuming where the previous stream ended.
  interface Opener<A> {
    ResponseStream<?, A> open(WatchStreams streams, int router);
  }

  private final Session session;
  private final long overdueNanos;
  private final long progressTimeoutNanos;
  private final long firstMessageTimeoutNanos;
  private final Opener<A> opener;
  private final Predicate<A> isProgress;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile @Nullable ResponseStream<?, A> stream;
  private WatchStreams streams;

  /// Incomplete while the router is probed because progress is overdue.
  private volatile CompletableFuture<Boolean> overdue = CompletableFuture.completedFuture(true);

  /// The item that {@link #openAndAwaitStart} has received for the first {@link #poll}.
  private @Nullable Item<A> first;

  private Failure lastFailure = new Failure.Unavailable("no router has started the stream");
  private boolean answered;

  /// How long the routers may refuse the stream; null once any router has started it.
  private @Nullable Duration refusalTimeout;

  private @Nullable Long firstRefusalNanos;
  private long openedNanos;
  private long progressNanos;
  private long reopenNanos;
  private int router;
  private int failures;
  private int timeouts;

  /// @param progressInterval the longest time without progress on a healthy stream
  /// @param progressTimeout the time without progress after which the stream counts as broken
  /// @param isProgress whether a message is more than a heartbeat; asked before {@link #poll}
  ///   returns it
  ReconnectingStream(
      Session session,
      Duration progressInterval,
      Duration progressTimeout,
      Opener<A> opener,
      Predicate<A> isProgress) {
    this.session = session;
    this.streams = session.watches();
    this.progressTimeoutNanos = progressTimeout.toNanos();
    this.firstMessageTimeoutNanos =
        session.health().count() == 1
            ? FIRST_MESSAGE_MAX.toNanos()
            : Math.min(FIRST_MESSAGE_MAX.toNanos(), session.attemptTimeout().floorNanos());
    this.overdueNanos = progressInterval.plus(session.health().overdueAfter()).toNanos();
    this.opener = opener;
    this.isProgress = isProgress;
    this.router = session.health().any();
    this.reopenNanos = session.nowNanos();
  }

  /// Opens a stream whose request names its start. Does not block.
  ///
  /// @param timeout how long the routers may refuse it with `Overloaded` before [#poll] throws that
  void open(Duration timeout) {
    refusalTimeout = timeout;
    session.opened(this);
    if (!isClosed()) {
      openStream();
    }
  }

  /// Opens a stream that starts at the current time, and waits for its first message, which fixes
  /// the start. The first {@link #poll} returns that message, or throws a router's refusal.
  ///
  /// @throws HalcyonException if no router has started the stream in time
  void openAndAwaitStart(Duration timeout) {
    if (session.inLoop()) {
      streams = session.watchesOnSpareLoop();
    }
    open(timeout);
    first = receive(timeout);
    if (first == null && !isClosed()) {
      close();
      throw new HalcyonException(RetryRules.conclusion(lastFailure, false, true));
    }
  }

  private void openStream() {
    openedNanos = session.nowNanos();
    progressNanos = openedNanos;
    answered = false;
    router = session.health().choose(router);
    ResponseStream<?, A> opened = opener.open(streams, router);
    stream = opened;
    if (isClosed()) {
      opened.close();
    }
  }

  /// Waits up to `timeout` for the next message. A message that has arrived is returned even if the
  /// timeout is zero or negative.
  ///
  /// @return null if the wait timed out or the stream is closed
  /// @throws HalcyonException on a non-retryable failure
  @Nullable A poll(Duration timeout) {
    Item<A> item = first == null || isClosed() ? receive(timeout) : first;
    first = null;
    if (item instanceof Item.Ended<A> ended) {
      close();
      throw new HalcyonException(ended.failure());
    }
    return item instanceof Item.Message<A> message ? message.response() : null;
  }

  /// Returns the next message or a non-retryable failure; null on timeout or if closed.
  private @Nullable Item<A> receive(Duration timeout) {
    long left = Math.max(0, timeout.toNanos());
    long until = session.nowNanos() + left;
    try {
      while (!isClosed()) {
        Item<A> item = step(left);
        left = until - session.nowNanos();
        if (item != null || left <= 0) {
          return item;
        }
      }
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
    }
    return null;
  }

  /// Performs one step: opens a stream, waits for its next item, or waits for the reconnect
  /// backoff.
  private @Nullable Item<A> step(long timeoutNanos) throws InterruptedException {
    ResponseStream<?, A> current = stream;
    long now = session.nowNanos();
    if (current == null) {
      if (reopenNanos - now > 0) {
        closed.await(Math.min(timeoutNanos, reopenNanos - now), TimeUnit.NANOSECONDS);
      } else {
        openStream();
      }
      return null;
    }
    // Take a queued message before checking the timeout, even if it arrived long ago.
    long stalledAt = progressNanos + stallNanos();
    long overdueAt = progressNanos + overdueNanos;
    long untilOverdue = overdue.isDone() ? overdueAt - now : Long.MAX_VALUE;
    long wait = Math.max(0, Math.min(timeoutNanos, Math.min(stalledAt - now, untilOverdue)));
    Item<A> item = current.next(Duration.ofNanos(wait));
    if (item == null) {
      if (stalledAt - session.nowNanos() <= 0) {
        timeouts++;
        reopenLater(current, new Failure.Unavailable("the stream makes no progress"));
      } else if (overdue.isDone() && overdueAt - session.nowNanos() <= 0) {
        overdue = new CompletableFuture<>();
        session.health().abandonIfLost(router, overdue, current::close);
        if (isClosed()) {
          overdue.complete(true);
        }
      }
      return null;
    }
    if (item instanceof Item.Ended<A> ended) {
      if (isClosed() || (mayResume(ended.failure()) && !isRefusedTooLong(ended.failure()))) {
        reopenLater(current, ended.failure());
        return null;
      }
      return ended;
    }
    answered = true;
    refusalTimeout = null;
    if (isProgress.test(((Item.Message<A>) item).response())) {
      progressNanos = session.nowNanos();
      failures = 0;
      timeouts = 0;
      overdue.complete(true);
    }
    return item;
  }

  private boolean isRefusedTooLong(Failure failure) {
    if (refusalTimeout == null || !(failure instanceof Failure.Overloaded)) {
      return false;
    }
    long now = session.nowNanos();
    if (firstRefusalNanos == null) {
      firstRefusalNanos = now;
    }
    return now - firstRefusalNanos >= refusalTimeout.toNanos();
  }

  private long stallNanos() {
    long nanos = answered ? progressTimeoutNanos : firstMessageTimeoutNanos;
    return nanos << Math.min(DOUBLINGS_MAX, timeouts / session.health().count());
  }

  private void reopenLater(ResponseStream<?, A> current, Failure failure) {
    stream = null;
    overdue.complete(true);
    current.close();
    if (failure instanceof Failure.Overloaded
        && refusalTimeout == null
        && !answered
        && failures == 0) {
      // A stream that has started is retried indefinitely, so its reader sees no failure.
      log.atWarn().addKeyValue("problem", failure.message()).log("stream refused; retrying");
    }
    lastFailure = failure;
    if (RetryRules.blamesRouter(failure)) {
      streams.reconnect(router, openedNanos);
    }
    session.health().onFailure(router, failure);
    router = session.health().next(router);
    long pause = session.retry().backoffNanos(failures++, failure);
    reopenNanos = session.nowNanos() + pause;
  }

  private static boolean mayResume(Failure failure) {
    return !(failure instanceof Failure.Invalid
        || failure instanceof Failure.Denied
        || Bugs.isBug(failure)
        || failure instanceof Failure.Unsupported
        || failure instanceof Failure.OutOfRange
        || failure instanceof Failure.WrongValue);
  }

  boolean isClosed() {
    return closed.getCount() == 0;
  }

  /// Closes the stream. A blocked {@link #poll} returns null. Idempotent.
  @Override
  public void close() {
    closed.countDown();
    overdue.complete(true);
    session.closed(this);
    ResponseStream<?, A> current = stream;
    if (current != null) {
      current.close();
    }
  }
}
