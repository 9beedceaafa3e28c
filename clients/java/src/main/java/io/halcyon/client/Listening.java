package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A session that listens to channels, and the thread that passes its notifications to a
/// [ListenHandler]. It replaces a lost session, on another router if necessary, and then delivers a
/// [ListenEvent.Gap]. Thread-safe.
public final class Listening implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Listening.class);
  private static final int CHANNEL_BYTES_MAX = 63;

  private final Session session;
  private final Supplier<SqlSession> opener;
  private final String statements;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile @Nullable SqlSession current;

  /// @param opener opens a session that accepts notifications, with a deadline for its calls
  /// @throws IllegalArgumentException if there is no channel, or a name is empty or too long
  Listening(Session session, Supplier<SqlSession> opener, List<String> channels) {
    if (channels.isEmpty()) {
      throw new IllegalArgumentException("name at least one channel to listen to");
    }
    this.session = session;
    this.opener = opener;
    this.statements = channels.stream().map(Listening::listenTo).collect(Collectors.joining(";"));
  }

  private static String listenTo(String channel) {
    int bytes = Text.forSql(channel, "a channel").getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0 || bytes > CHANNEL_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a channel's name must have 1 to %d bytes: \"%s\"".formatted(CHANNEL_BYTES_MAX, channel));
    }
    return "LISTEN \"" + channel.replace("\"", "\"\"") + '"';
  }

  /// Blocks until a router listens.
  ///
  /// @param until the deadline of retries, in monotonic nanoseconds
  SqlSession subscribe(long until) {
    for (int attempt = 0; ; attempt++) {
      try {
        return subscribeOnce();
      } catch (HalcyonException | SqlException e) {
        if (!isTransient(e) || !session.pause(session.retry().backoffNanos(attempt), until)) {
          throw e;
        }
      }
    }
  }

  private SqlSession subscribeOnce() {
    SqlSession opened = opener.get();
    current = opened;
    if (isClosed()) {
      opened.close();
    }
    try {
      opened.listen(statements);
      return opened;
    } catch (RuntimeException e) {
      opened.close();
      throw e;
    }
  }

  private boolean isTransient(RuntimeException thrown) {
    Failure failure =
        thrown instanceof SqlException error
            ? error.transientFailure()
            : ((HalcyonException) thrown).failure();
    return failure != null && RetryRules.mayRetry(failure) && !isClosed();
  }

  /// Completes the future once a router listens, and then acts as [#run].
  void subscribeAndRun(long until, CompletableFuture<Listening> future, ListenHandler handler) {
    SqlSession first;
    try {
      first = subscribe(until);
    } catch (RuntimeException e) {
      future.completeExceptionally(e);
      return;
    }
    if (future.complete(this)) {
      run(first, handler);
    } else {
      close(); // the future was canceled, so the caller cannot
    }
  }

  /// Delivers events on the calling thread until listening ends.
  void run(SqlSession first, ListenHandler handler) {
    try {
      for (SqlSession each = first; ; ) {
        Failure lost = deliver(each, handler);
        each = resubscribe();
        if (each == null) {
          return;
        }
        handler.received(new ListenEvent.Gap(lost));
      }
    } catch (RuntimeException | Error e) {
      if (!isClosed()) {
        close();
        if (!session.isClosed()) {
          // Most handlers are lambdas, whose `failed` does nothing.
          log.atWarn().setCause(e).log("listening to notifications has ended");
        }
        handler.failed(e);
      }
    }
  }

  /// Returns why the session has ended.
  private Failure deliver(SqlSession from, ListenHandler handler) {
    while (true) {
      ListenEvent event;
      try {
        event = from.nextNotification();
      } catch (HalcyonException e) {
        return e.failure();
      }
      if (isClosed()) {
        return Session.CLOSED;
      }
      handler.received(event);
    }
  }

  /// Retries for as long as the failures are transient. Returns null once this is closed.
  private @Nullable SqlSession resubscribe() {
    for (int attempt = 0; pause(attempt); attempt++) {
      try {
        return subscribeOnce();
      } catch (HalcyonException | SqlException e) {
        if (!isTransient(e)) {
          throw e;
        }
        log.atWarn().addKeyValue("problem", e.getMessage()).log("cannot listen again; retrying");
      }
    }
    return null;
  }

  private boolean pause(int attempt) {
    if (session.isClosed()) {
      throw new HalcyonException(Session.CLOSED);
    }
    try {
      return !closed.await(session.retry().backoffNanos(attempt), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(
          new Failure.Unavailable("the handler's thread was interrupted"), e);
    }
  }

  /// Returns whether listening has failed or was closed.
  public boolean isClosed() {
    return closed.getCount() == 0;
  }

  /// Stops listening. It does not wait for an event that is being delivered. Idempotent.
  @Override
  public void close() {
    closed.countDown();
    SqlSession last = current;
    if (last != null) {
      last.close();
    }
  }
}
