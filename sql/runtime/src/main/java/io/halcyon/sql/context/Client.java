package io.halcyon.sql.context;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The other end of a session: takes what statements return. Calls may block while the client is
/// slow; they throw {@link ClientGone} when it is no more. Owned by the session's thread.
public interface Client {
  /// A statement is about to run that may write, if only through a function.
  default void mayWrite() {}

  /// Tells whether the running statement is a query without effects that is alone in its
  /// transaction, so that nothing but its rows is lost if it is cancelled.
  default void cancellable(boolean cancellable) {}

  /// Returns false if no client will read further rows. A query without effects then ends early.
  default boolean wantsRows() {
    return true;
  }

  /// Returns how many rows of an autocommit statement the client takes. A query ends after them.
  default long rowLimit() {
    return Long.MAX_VALUE;
  }

  /// Rows of these columns follow.
  void columns(List<OutputColumn> columns);

  /// Rows of the columns that were announced.
  void rows(List<OutputColumn> columns, Batch rows);

  /// A statement is done.
  void done(String tag);

  /// There was no statement.
  void emptyQuery();

  /// Something that is no error.
  void notice(String severity, SqlError notice);

  /// A setting that clients want to know of has changed.
  void setting(String name, String value);

  /// Rows are to be sent by the client; what it sends comes from {@link #copyData}.
  void copyIn(int columns, boolean binary);

  /// Returns the next bytes that the client copies in; null at the end.
  ///
  /// @throws SqlError if the client gives up
  byte @Nullable [] copyData();

  /// Rows are sent to the client in the format of `COPY`.
  void copyOut(int columns, boolean binary);

  /// Rows that are copied out, the bytes of each.
  void copyData(List<byte[]> rows);

  /// All has been copied out.
  void copyDone();

  /// The client is no more.
  final class ClientGone extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ClientGone(Throwable cause) {
      super(cause);
    }
  }
}
