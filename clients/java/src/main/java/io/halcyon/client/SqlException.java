package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlErrorDetail;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// An error from a SQL statement, with PostgreSQL's error fields. Later statements of the same SQL
/// string were not run.
///
/// The failed statement had no effect, with two exceptions. After SQLSTATE 40003, the outcome of
/// the commit is unknown. A `CALL` or `DO` keeps what it committed before it failed.
public final class SqlException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient SqlErrorDetail error;

  /// Negative outside a batch.
  private final int batchIndex;

  SqlException(SqlErrorDetail error) {
    this(error, error.getStatement() - 1);
  }

  private SqlException(SqlErrorDetail error, int batchIndex) {
    super(
        error.getMessage()
            + " ("
            + error.getCode()
            + ")"
            + (batchIndex < 0 ? "" : " at batch index " + batchIndex));
    this.error = error;
    this.batchIndex = batchIndex;
  }

  /// Returns a copy with the stack trace of the calling thread.
  SqlException onThisThread() {
    return new SqlException(error, batchIndex);
  }

  SqlException inBatch(int index) {
    return new SqlException(error, index);
  }

  /// Returns the zero-based index of the parameters with which a batch failed. It is empty outside
  /// a batch, and for an error of the commit, such as that of a deferred constraint.
  public OptionalInt batchIndex() {
    return batchIndex < 0 ? OptionalInt.empty() : OptionalInt.of(batchIndex);
  }

  /// Creates an error that the client detected.
  static SqlException of(String sqlState, String message) {
    return new SqlException(
        SqlErrorDetail.newBuilder().setCode(sqlState).setMessage(message).build());
  }

  /// Returns the SQLSTATE, for instance `23505`.
  public String sqlState() {
    return error.getCode();
  }

  /// Returns the primary message, without the SQLSTATE.
  public String text() {
    return error.getMessage();
  }

  public Optional<String> detail() {
    return given(error.getDetail());
  }

  /// Returns the suggestion for fixing the error, if any.
  public Optional<String> hint() {
    return given(error.getHint());
  }

  /// Returns the context in which the error occurred, for example `COPY towns, line 7`.
  public Optional<String> context() {
    return given(error.getContext());
  }

  /// Returns the one-based character position of the error in the SQL string, or 0 if there is
  /// none.
  public int position() {
    return error.getPosition();
  }

  public Optional<String> schema() {
    return given(error.getSchema());
  }

  public Optional<String> table() {
    return given(error.getTable());
  }

  public Optional<String> column() {
    return given(error.getColumn());
  }

  public Optional<String> constraint() {
    return given(error.getConstraint());
  }

  /// Returns whether this is a serialization failure (40001) or a deadlock (40P01). The caller
  /// should then retry the whole transaction.
  public boolean isRetryable() {
    return error.getCode().equals(SqlState.SERIALIZATION_FAILURE)
        || error.getCode().equals(SqlState.DEADLOCK_DETECTED);
  }

  /// Returns whether the router or a shard could not take the statement.
  boolean isRefusal() {
    return error.getCode().equals(SqlState.CANNOT_CONNECT_NOW);
  }

  /// Returns whether this is the stored outcome of a request id, which holds for all its attempts.
  boolean isStored() {
    return error.getStored();
  }

  /// Returns the failure that this error stands for if the same request may succeed later, and
  /// otherwise null.
  @Nullable Failure transientFailure() {
    if (isStored()) {
      return null;
    }
    String message = String.valueOf(getMessage());
    return switch (error.getCode()) {
      case SqlState.STATEMENT_COMPLETION_UNKNOWN -> new Failure.Ambiguous(message);
      case SqlState.CANNOT_CONNECT_NOW,
          SqlState.ADMIN_SHUTDOWN,
          SqlState.SERIALIZATION_FAILURE,
          SqlState.DEADLOCK_DETECTED ->
          new Failure.Unavailable(message);
      case SqlState.INSUFFICIENT_RESOURCES, SqlState.TOO_MANY_CONNECTIONS ->
          new Failure.Overloaded(message, Session.OVERLOAD_RETRY);
      default -> null;
    };
  }

  private static Optional<String> given(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }
}
