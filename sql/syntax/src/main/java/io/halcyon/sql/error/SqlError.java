package io.halcyon.sql.error;

import io.halcyon.core.failure.SqlState;
import org.jspecify.annotations.Nullable;

/// A statement's failure, with PostgreSQL's SQLSTATE and message for the client.
///
/// Has no stack trace, because it describes the client's statement and data rather than the
/// server's code. Immutable.
public final class SqlError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String sqlState;
  private final @Nullable String detail;
  private final @Nullable String hint;
  private final transient @Nullable Position at;
  private final @Nullable Subject subject;
  private final @Nullable String context;
  private final int row;
  private final Origin origin;

  /// Tells errors apart that the server treats differently although they share an SQLSTATE.
  public enum Origin {
    /// The user's code has raised it, with an SQLSTATE of its choice.
    RAISED,
    /// The statement cannot go on at its snapshot, but would succeed at a new one.
    OUTDATED_SNAPSHOT,
    /// The result type of a prepared statement has changed.
    CHANGED_RESULT_TYPE,
    /// A value cannot be assigned to a column of another type.
    ASSIGNMENT,
    /// Halcyon refuses what PostgreSQL would do, with another state than 0A000.
    REFUSAL,
    /// A value cannot be converted, for which PostgreSQL has the state 0A000 too.
    CONVERSION,
    OTHER
  }

  /// The schema objects that an error concerns. A component is null if it does not apply.
  public record Subject(
      @Nullable String schema,
      @Nullable String table,
      @Nullable String column,
      @Nullable String dataType,
      @Nullable String constraint)
      implements java.io.Serializable {}

  private SqlError(
      String sqlState,
      String message,
      @Nullable String detail,
      @Nullable String hint,
      @Nullable Position at,
      @Nullable Subject subject,
      @Nullable String context,
      int row,
      Origin origin) {
    super(message, null, false, false);
    this.sqlState = sqlState;
    this.detail = detail;
    this.hint = hint;
    this.at = at;
    this.subject = subject;
    this.context = context;
    this.row = row;
    this.origin = origin;
  }

  public SqlError(String sqlState, String message) {
    this(sqlState, message, null, null, null, null, null, -1, Origin.OTHER);
  }

  public SqlError(String sqlState, String message, Position at) {
    this(sqlState, message, null, null, at, null, null, -1, Origin.OTHER);
  }

  /// Returns the error for a PostgreSQL feature that Halcyon does not support.
  public static SqlError unsupported(String what) {
    return new SqlError(SqlState.FEATURE_NOT_SUPPORTED, what + " is not supported");
  }

  /// Returns the error for a PostgreSQL feature that Halcyon does not support.
  public static SqlError unsupported(String what, Position at) {
    return new SqlError(SqlState.FEATURE_NOT_SUPPORTED, what + " is not supported", at);
  }

  /// Returns the error for a statement that a user has cancelled.
  public static SqlError cancelled() {
    return new SqlError(SqlState.QUERY_CANCELED, "canceling statement due to user request");
  }

  public SqlError withDetail(@Nullable String text) {
    return new SqlError(sqlState, message(), text, hint, at, subject, context, row, origin);
  }

  public SqlError withHint(String text) {
    return new SqlError(sqlState, message(), detail, text, at, subject, context, row, origin);
  }

  public SqlError about(Subject newSubject) {
    return new SqlError(sqlState, message(), detail, hint, at, newSubject, context, row, origin);
  }

  /// Returns this error with a context, such as the line of a `COPY`.
  public SqlError withContext(String text) {
    return new SqlError(sqlState, message(), detail, hint, at, subject, text, -1, origin);
  }

  /// Returns this error attributed to a row of the batch that is being written.
  public SqlError inRow(int index) {
    return new SqlError(sqlState, message(), detail, hint, at, subject, context, index, origin);
  }

  public SqlError from(Origin newOrigin) {
    return new SqlError(sqlState, message(), detail, hint, at, subject, context, row, newOrigin);
  }

  public Origin origin() {
    return origin;
  }

  /// Returns this error as one that the user's code has raised.
  public SqlError asRaised() {
    return from(Origin.RAISED);
  }

  public boolean isRaised() {
    return origin == Origin.RAISED;
  }

  /// Returns the context; null if there is none.
  public @Nullable String context() {
    return context;
  }

  /// Returns the row index set by {@link #inRow}; -1 if there is none.
  public int row() {
    return row;
  }

  /// Returns this error with a position in the statement, unless it already has one.
  public SqlError at(Position place) {
    return at == null
        ? new SqlError(sqlState, message(), detail, hint, place, subject, context, row, origin)
        : this;
  }

  /// Returns this error without a position.
  public SqlError withoutPosition() {
    return new SqlError(sqlState, message(), detail, hint, null, subject, context, row, origin);
  }

  /// Returns the schema objects that the error concerns, or null.
  public @Nullable Subject subject() {
    return subject;
  }

  public String sqlState() {
    return sqlState;
  }

  public String message() {
    return String.valueOf(getMessage());
  }

  public @Nullable String detail() {
    return detail;
  }

  public @Nullable String hint() {
    return hint;
  }

  /// Returns whether the error concerns a computed value, rather than the statement or the server:
  /// SQLSTATE class 21, 22 or 23.
  public boolean isOfValue() {
    return sqlState.startsWith("21") || sqlState.startsWith("22") || sqlState.startsWith("23");
  }

  /// Returns the error's position in `sql`, in characters counted from 1; 0 if it has none.
  public int position(String sql) {
    return at == null ? 0 : sql.codePointCount(0, Math.min(at.offset(), sql.length())) + 1;
  }

  /// Returns the error for excessive nesting: 54001.
  public static SqlError tooDeep() {
    return new SqlError(SqlState.STATEMENT_TOO_COMPLEX, "stack depth limit exceeded");
  }

  /// Converts an unexpected exception to the error for the client.
  public static SqlError unexpected(Throwable problem) {
    return problem instanceof StackOverflowError
        ? tooDeep()
        : new SqlError(SqlState.INTERNAL_ERROR, "internal error: " + problem);
  }
}
