package io.halcyon.client;

import io.halcyon.client.rpc.SqlStream;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlCancel;
import io.halcyon.proto.v1.SqlEnd;
import io.halcyon.proto.v1.SqlRequest;
import io.halcyon.proto.v1.SqlResponse;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The responses to one request of a SQL session. Only the session's thread may use it, but any
/// thread may call {@link #cancel} and {@link #markUnread}.
final class SqlAnswer {
  private static final Set<String> PREPARATIONS = Set.of("BEGIN", "START TRANSACTION", "SET");

  private final SqlSession session;
  private final SqlStream stream;
  private final long id;

  /// Whether the request may have committed a change. If so, a broken stream is ambiguous.
  private boolean mayChange;

  private final String sql;
  private SqlDeadline deadline;

  /// Whether the request was canceled at its deadline.
  private boolean timedOut;

  /// The value of [SqlSession#commits] when the request was sent.
  private final long commitsBefore;

  /// Whether a statement has completed that does more than prepare a transaction.
  private boolean completedWork;

  private boolean onlyRowsLost;
  private boolean abandoned;
  private boolean over;

  /// The thread that last used the application's result; null if the application has none.
  private volatile @Nullable Thread reader;

  SqlAnswer(
      SqlSession session,
      SqlStream stream,
      long id,
      String sql,
      boolean mayChange,
      SqlDeadline deadline) {
    this.session = session;
    this.stream = stream;
    this.id = id;
    this.sql = sql;
    this.mayChange = mayChange;
    this.deadline = deadline;
    this.commitsBefore = session.commits();
  }

  void deadline(SqlDeadline other) {
    deadline = other;
  }

  /// Returns the next result message, or null at the end. Handles settings, notices and other
  /// control messages internally.
  ///
  /// @throws SqlException at the end, if the request failed
  /// @throws HalcyonException if the session broke or the deadline expired; with `Ambiguous` if the
  ///   request may have written
  @Nullable SqlResponse next() {
    if (reader != null) {
      handToApplication();
    }
    while (!over) {
      SqlResponse response = take();
      switch (response.getKindCase()) {
        case SETTING -> session.set(response.getSetting());
        case NOTICE -> session.notice(response.getNotice());
        case NOTIFICATION -> session.notified(response.getNotification());
        case MAY_WRITE -> {
          // After the deadline, do not permit the write: the request has been canceled.
          if (!timedOut) {
            mayChange = true;
            send(SqlRequest.newBuilder().setMayWrite(response.getMayWrite()));
          }
        }
        case DONE -> {
          if (session.completed(response.getDone().getTag())) {
            completedWork |= !PREPARATIONS.contains(response.getDone().getTag());
            return response;
          }
        }
        case END -> {
          over = true;
          SqlEnd end = response.getEnd();
          onlyRowsLost = end.getOnlyRowsLost();
          session.ended(end);
          if (end.hasError()) {
            throw explained(failed(new SqlException(end.getError())));
          }
        }
        default -> {
          return response;
        }
      }
    }
    return null;
  }

  private SqlException failed(SqlException error) {
    if (error.isRefusal()) {
      session.failover().onRefused(!mayChange || (!completedWork && SqlText.commitsAtOnce(sql)));
    }
    return error;
  }

  /// Converts an error caused by the client's own cancellation at the deadline into a timeout.
  private RuntimeException explained(SqlException error) {
    boolean canceled = error.sqlState().equals(SqlState.QUERY_CANCELED);
    if (!timedOut
        || abandoned
        || !(canceled || error.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN))) {
      return error;
    }
    boolean mayHaveWritten =
        !canceled
            || session.commits() != commitsBefore
            || (session.transaction() == SqlSession.Transaction.NONE && SqlText.isProcedural(sql));
    return new HalcyonException(timeout(mayHaveWritten), error);
  }

  private Failure timeout(boolean mayHaveWritten) {
    Failure exceeded = deadline.exceeded();
    return mayHaveWritten
        ? new Failure.Ambiguous(exceeded.message() + ", and may have committed changes")
        : exceeded;
  }

  /// Waits for the next item. At the deadline, cancels the request and waits a grace period for the
  /// outcome, which shows whether a write committed.
  private SqlStream.Item awaitItem() throws InterruptedException {
    if (!timedOut) {
      long left = deadline.leftNanos();
      SqlStream.Item item = left > 0 ? poll(left) : null;
      if (item != null) {
        return item;
      }
      cancelAtDeadline();
    }
    SqlStream.Item item = stream.next(SqlDeadline.GRACE.leftNanos());
    if (item == null) {
      session.failover().blameRouter();
      broken();
      throw new HalcyonException(timeout(mayChange));
    }
    return item;
  }

  private SqlStream.@Nullable Item poll(long timeoutNanos) throws InterruptedException {
    return mayChange ? stream.next(timeoutNanos) : session.failover().next(stream, timeoutNanos);
  }

  private void cancelAtDeadline() {
    timedOut = true;
    cancel();
  }

  /// Waits until the stream accepts more data. Returns false if the deadline expired first.
  boolean awaitCapacity() {
    try {
      long left = deadline.leftNanos();
      if (left <= 0 || !stream.awaitReady(left)) {
        cancelAtDeadline();
      }
      return !timedOut;
    } catch (InterruptedException e) {
      broken();
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted within a COPY"), e);
    }
  }

  /// Sends a further message of this request.
  void send(SqlRequest.Builder request) {
    stream.send(request.setId(id).build());
  }

  private SqlResponse take() {
    SqlStream.Item item;
    try {
      item = awaitItem();
    } catch (InterruptedException e) {
      broken();
      Thread.currentThread().interrupt();
      throw failure(new Failure.Unavailable("interrupted while the statement ran"));
    }
    if (item instanceof SqlStream.Item.Message message) {
      if (message.response().getId() != id && !message.response().hasNotification()) {
        broken();
        throw new HalcyonException(
            new Failure.Internal("answer " + message.response().getId() + " is out of order"));
      }
      return message.response();
    }
    SqlStream.Item.Ended ended = (SqlStream.Item.Ended) item;
    broken();
    throw ended.orderly() ? new HalcyonException(ended.failure()) : failure(ended.failure());
  }

  private void broken() {
    over = true;
    session.abort();
  }

  private HalcyonException failure(Failure why) {
    boolean lost = why instanceof Failure.Unavailable || why instanceof Failure.DeadlineExceeded;
    return new HalcyonException(
        lost && mayChange
            ? new Failure.Ambiguous(
                "the session broke before the statement was answered: " + why.message())
            : why);
  }

  boolean isOver() {
    return over;
  }

  /// Requests cancellation of the request if it is still running.
  void cancel() {
    // If the stream has ended, the next item reports why. Throwing here would hide a possible
    // write.
    stream.offer(
        SqlRequest.newBuilder().setId(id).setCancel(SqlCancel.newBuilder().setOf(id)).build());
  }

  void handToApplication() {
    reader = Thread.currentThread();
  }

  /// Returns whether the calling thread has left a result unread that closing the session could
  /// keep from committing.
  boolean isLeftUnreadHere() {
    return Thread.currentThread().equals(reader)
        && (mayChange || session.transaction() == SqlSession.Transaction.NONE);
  }

  /// Tells the router that the remaining rows are of no use. Only it knows whether the request has
  /// other effects, and so must run to its end.
  void markUnread() {
    stream.offer(
        SqlRequest.newBuilder().setId(id).setCancel(SqlCancel.newBuilder().setUnread(id)).build());
  }

  /// Waits for the end of a request whose result the application no longer reads.
  ///
  /// @throws SqlException if it fails, and more than its rows may be lost
  void close() {
    if (over) {
      return;
    }
    markUnread();
    try {
      new SqlResult(this).finish();
    } catch (SqlException e) {
      if (!onlyRowsLost) {
        throw e;
      }
    }
  }

  /// Cancels an unfinished request and discards its remaining responses.
  void abandon() {
    if (!over) {
      abandoned = true;
      cancel();
      try {
        SqlResponse response = next();
        while (response != null) {
          response = next();
        }
      } catch (SqlException cancelled) {
        // Usually the requested cancellation. The caller has abandoned the result, so other errors
        // are ignored too.
        return;
      }
    }
  }
}
