package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The retry loop of one call of {@link HalcyonClient#transact}.
///
/// All attempts share one request ID and, from the first ambiguous commit on, one anchor, so at
/// most one attempt commits. Each attempt stores its number with its commit. When a later attempt
/// or a status lookup finds that the request committed, that number selects the result to return.
///
/// | Outcome of an attempt | Action |
/// |---|---|
/// | committed | return the result of the attempt that committed |
/// | `MustRestart` | restart in the same session, with backoff except after the first attempt |
/// | aborted by a conflict, or overloaded | begin again |
/// | router failed before the commit | begin again on another router |
/// | ambiguous commit | retry the status lookup until it succeeds; begin again if undecided |
/// | any other failure or exception | roll back and throw |
///
/// Only the calling thread uses an instance.
final class TransactRun<T> {
  private final Session session;
  private final AsyncClient client;
  private final TransactionOptions options;
  private final Function<TransactionContext, T> body;
  private final RequestId request;
  private final long deadlineNanos;
  private final Map<Integer, Ending.Done<T>> results = new HashMap<>();
  private Optional<byte[]> anchor;
  private int attempts;
  private int pauses;
  private int failures;
  private boolean open;
  private int router;

  TransactRun(
      Session session,
      AsyncClient client,
      TransactionOptions options,
      Function<TransactionContext, T> body) {
    this.session = session;
    this.client = client;
    this.options = options;
    this.body = body;
    this.request = session.nextRequestId();
    this.deadlineNanos = session.nowNanos() + client.timeout().toNanos();
    this.anchor = Optional.ofNullable(options.anchor());
    this.router = session.health().any();
  }

  /// The outcome of an attempt: a result, or a retryable failure.
  private sealed interface Ending<T> {
    record Done<T>(T result) implements Ending<T> {}

    record Lost<T>(Failure why) implements Ending<T> {}
  }

  T run() {
    return session.observers().run(CallObservers.Kind.TRANSACTION, this::untilDone);
  }

  private T untilDone() {
    while (true) {
      router = session.health().choose(router);
      Ending<T> ending = open ? statusThenSession() : session();
      if (ending instanceof Ending.Done<T> done) {
        session.succeeded();
        return done.result();
      } else {
        Failure why = ((Ending.Lost<T>) ending).why();
        pauseOrGiveUp(why, session.retry().backoffNanos(pauses++, why));
      }
    }
  }

  /// After an ambiguous commit, looks up the status first, and runs the body again only if no
  /// attempt has committed.
  private Ending<T> statusThenSession() {
    Optional<CommitOutcome.Committed> committed;
    try {
      committed =
          client.awaitRead(
              client.status(
                  request, anchor.orElseThrow(), router, session.ofOneAttempt(remaining())));
    } catch (HalcyonException e) {
      return lost(e);
    }
    return committed.isPresent() ? resultOf(committed.orElseThrow()) : session();
  }

  /// Makes attempts in one session, until one commits or the session cannot be restarted.
  private Ending<T> session() {
    if (session.isClosed()) {
      return lost(new HalcyonException(new Failure.Unavailable("the client is closed")));
    }
    AsyncClient.Begun begun =
        client.beginAhead(options, request, anchor, router, remaining(), true);
    try (Transaction txn = new Transaction(client, begun.transaction(), begun.answer())) {
      while (true) {
        Ending<T> attempt = attempt(txn);
        if (!(attempt instanceof Ending.Lost<T> lost)
            || !(lost.why() instanceof Failure.MustRestart restart)) {
          return attempt;
        }
        // The first retry needs no backoff: it locks the conflicting keys, and may already hold
        // those locks.
        pauseOrGiveUp(restart, attempts == 1 ? 0 : session.retry().backoffNanos(pauses++));
        try {
          txn.restart();
        } catch (HalcyonException e) {
          return lost(e);
        }
      }
    }
  }

  private Ending<T> attempt(Transaction txn) {
    attempts++;
    T result;
    try {
      result = body.apply(txn);
    } catch (HalcyonException e) {
      return lost(e);
    } catch (RuntimeException e) {
      if (open) {
        throw new HalcyonException(
            new Failure.Ambiguous("an earlier attempt was not answered, and this one failed: " + e),
            e);
      }
      throw e;
    }
    results.put(attempts, new Ending.Done<>(result));
    CommitOutcome outcome;
    try {
      outcome = txn.tryCommit(ByteBuffer.allocate(Integer.BYTES).putInt(attempts).array());
    } catch (HalcyonException e) {
      // The session broke before the commit was sent.
      results.remove(attempts);
      return lost(e);
    }
    if (outcome instanceof CommitOutcome.Committed committed) {
      return resultOf(committed);
    }
    if (outcome instanceof CommitOutcome.MustRestart lost) {
      results.remove(attempts);
      return new Ending.Lost<>(new Failure.MustRestart(lost.conflict()));
    }
    if (outcome instanceof CommitOutcome.Failed failed) {
      results.remove(attempts);
      return lost(new HalcyonException(failed.failure()));
    }
    return unknown((CommitOutcome.Ambiguous) outcome);
  }

  /// Handles an ambiguous commit. A transaction that neither locked nor wrote has no anchor and no
  /// recorded outcome. It had no effect, so it is retried without a status lookup.
  private Ending<T> unknown(CommitOutcome.Ambiguous ambiguous) {
    moveOn(new Failure.Ambiguous(ambiguous.detail()));
    if (ambiguous.anchor().isEmpty()) {
      return new Ending.Lost<>(new Failure.Unavailable(ambiguous.detail()));
    }
    open = true;
    anchor = ambiguous.anchor();
    return new Ending.Lost<>(new Failure.Ambiguous(ambiguous.detail()));
  }

  /// Returns the result of the attempt whose number was stored with the commit.
  private Ending<T> resultOf(CommitOutcome.Committed committed) {
    byte[] answer = committed.answer();
    int winner = answer.length == Integer.BYTES ? ByteBuffer.wrap(answer).getInt() : 0;
    Ending<T> result = results.get(winner);
    if (result == null) {
      throw new HalcyonException(
          new Failure.Internal(
              "the request has taken effect, by an attempt that this client never made"));
    }
    return result;
  }

  /// @throws HalcyonException if the failure is not retryable
  private Ending<T> lost(HalcyonException thrown) {
    Failure failure = thrown.failure();
    if (!prepareRetry(failure)) {
      throw open ? ambiguous(failure) : thrown;
    }
    return new Ending.Lost<>(failure);
  }

  /// Returns whether a retry may succeed, and fails over to the next router if this one failed.
  private boolean prepareRetry(Failure failure) {
    if (failure instanceof Failure.NotLeader
        || failure instanceof Failure.Unavailable
        || failure instanceof Failure.Blocked
        || failure instanceof Failure.DeadlineExceeded) {
      moveOn(failure);
      return !session.isClosed();
    }
    if (failure instanceof Failure.Ambiguous) {
      // Only a statement was ambiguous. Nothing has committed, so the transaction can be retried.
      moveOn(failure);
      return true;
    }
    if (failure instanceof Failure.TxnEnded ended) {
      return ended.cause() == Failure.EndCause.UNKNOWN;
    }
    return failure.isConflict()
        || failure instanceof Failure.Overloaded
        || failure instanceof Failure.NotOwner;
  }

  private void moveOn(Failure failure) {
    router = session.health().after(router, failure);
  }

  private void pauseOrGiveUp(Failure last, long pause) {
    boolean outOfTime = session.nowNanos() + pause - deadlineNanos >= 0;
    if (outOfTime
        || attempts >= options.attemptsMax()
        || session.isClosed()
        || !session.pause(
            session.budgeted(pause, last, ++failures, deadlineNanos), deadlineNanos)) {
      throw open ? ambiguous(last) : new HalcyonException(last);
    }
  }

  private HalcyonException ambiguous(Failure last) {
    return last instanceof Failure.Ambiguous
        ? new HalcyonException(last)
        : new HalcyonException(new Failure.Ambiguous(last.message()));
  }

  private Duration remaining() {
    return Duration.ofNanos(Math.max(1_000_000, deadlineNanos - session.nowNanos()));
  }
}
