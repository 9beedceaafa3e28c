package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.notify.Notification;
import io.halcyon.sql.session.SuspendedPortalRows;
import io.halcyon.sql.text.BinaryFormats;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Encodes a session's output as PostgreSQL protocol messages. Owned by the connection's thread.
final class WireClient implements Client {
  private final MessageReader reader;
  private final MessageWriter writer;
  private final Supplier<SessionContext> context;
  private final Supplier<Encoding> encoding;
  private final Consumer<String> errors;
  private boolean describes = true;
  private int[] formats = new int[0];
  private long rowsLeft = Long.MAX_VALUE;
  private @Nullable SuspendedPortalRows unsent;
  private boolean skipsToSync;
  private Consumer<String> doneListener = _ -> {};

  WireClient(
      MessageReader reader,
      MessageWriter writer,
      Supplier<SessionContext> context,
      Supplier<Encoding> encoding,
      Consumer<String> errors) {
    this.errors = errors;
    this.encoding = encoding;
    this.reader = reader;
    this.writer = writer;
    this.context = context;
  }

  /// Applies the current `client_encoding` in both directions.
  void followEncoding() {
    Encoding now = encoding.get();
    reader.encoding(now);
    writer.encoding(now);
  }

  /// Sets the formats of result rows, and whether a RowDescription precedes them.
  ///
  /// @param columnFormats none for text, one for all columns, or one for each: 0 text, 1 binary
  void setResultFormats(int[] columnFormats, boolean describesRows) {
    formats = columnFormats;
    describes = describesRows;
    unsent = null;
    rowsLeft = Long.MAX_VALUE;
  }

  /// Limits how many rows of the next statement are sent.
  ///
  /// @param rows 0 or less for all
  /// @param rest receives the remaining rows; null if the client cannot fetch them from the portal
  void suspendAfter(int rows, @Nullable SuspendedPortalRows rest) {
    unsent = rest;
    rowsLeft = rows > 0 ? rows : Long.MAX_VALUE;
  }

  @Override
  public long rowLimit() {
    return unsent == null ? rowsLeft : Long.MAX_VALUE;
  }

  @Override
  public void columns(List<OutputColumn> columns) {
    if (unsent != null) {
      unsent.columns(columns);
    }
    if (describes) {
      describe(columns, formats);
    }
  }

  void describe(List<OutputColumn> columns, int[] columnFormats) {
    writer.begin('T').int16(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      OutputColumn column = columns.get(i);
      SqlType type = column.type();
      OutputColumn.Origin origin = column.origin();
      writer
          .text(column.name())
          .int32(origin == null ? 0 : (int) origin.table())
          .int16(origin == null ? 0 : origin.column())
          .int32(type.oid())
          .int16(type.length())
          .int32(column.modifier())
          .int16(format(columnFormats, i));
    }
    writer.end();
  }

  private static int format(int[] formats, int column) {
    return switch (formats.length) {
      case 0 -> 0;
      case 1 -> formats[0];
      default -> column < formats.length ? formats[column] : 0;
    };
  }

  @Override
  public void rows(List<OutputColumn> columns, Batch rows) {
    if (unsent != null && rows.size() > rowsLeft) {
      unsent.add(rows, (int) rowsLeft);
    }
    SessionContext session = context.get();
    for (int row = 0; row < rows.size() && rowsLeft > 0; row++, rowsLeft--) {
      writer.begin('D').int16(columns.size());
      for (int i = 0; i < columns.size(); i++) {
        Vector column = rows.columns().get(i);
        Object value = column.isNull(row) ? null : column.get(row);
        if (value == null) {
          writer.int32(-1);
          continue;
        }
        SqlType type = columns.get(i).type();
        byte[] bytes =
            format(formats, i) == 1
                ? BinaryFormats.write(type, value, writer.encoding())
                : writer.encoding().encode(TextFormats.write(type, value, session));
        writer.int32(bytes.length).bytes(bytes);
      }
      writer.end();
    }
  }

  /// Sets the listener for the tags of completed statements.
  void onDone(Consumer<String> listener) {
    doneListener = listener;
  }

  @Override
  public void done(String tag) {
    doneListener.accept(tag);
    followEncoding();
    if (unsent != null) {
      unsent.done(tag);
    }
    if (rowsLeft == 0) {
      sendEmptyMessage('s');
    } else {
      writer.begin('C').text(tag).end();
    }
  }

  @Override
  public void emptyQuery() {
    writer.begin('I').end();
  }

  @Override
  public void notice(String severity, SqlError notice) {
    report('N', severity, notice, "");
    // It may report the progress of a long procedure.
    writer.flush();
  }

  /// Sends an error.
  ///
  /// @param sql the text that the error's position refers to
  void error(String severity, SqlError error, String sql) {
    errors.accept(error.sqlState());
    report('E', severity, error, sql);
  }

  private void report(char type, String severity, SqlError error, String sql) {
    writer.begin(type);
    field('S', severity);
    field('V', severity);
    field('C', error.sqlState());
    field('M', error.message());
    field('D', error.detail());
    field('H', error.hint());
    int position = error.position(sql);
    field('P', position == 0 || sql.isEmpty() ? null : Integer.toString(position));
    field('W', error.context());
    SqlError.Subject subject = error.subject();
    if (subject != null) {
      field('s', subject.schema());
      field('t', subject.table());
      field('c', subject.column());
      field('d', subject.dataType());
      field('n', subject.constraint());
    }
    field('R', routine(error));
    writer.int8(0).end();
  }

  /// Drivers use the name of PostgreSQL's routine to decide whether to prepare a statement again.
  /// Without it, a statement that returns `*` would fail permanently once a column is added to its
  /// table.
  private static @Nullable String routine(SqlError error) {
    if (error.sqlState().equals(SqlState.INVALID_SQL_STATEMENT_NAME)) {
      return "FetchPreparedStatement";
    }
    return switch (error.origin()) {
      case ASSIGNMENT -> "transformAssignedExpr";
      case CHANGED_RESULT_TYPE -> "RevalidateCachedQuery";
      case RAISED, OUTDATED_SNAPSHOT, REFUSAL, CONVERSION, OTHER -> null;
    };
  }

  private void field(char name, @Nullable String value) {
    if (value != null) {
      writer.int8(name).reportText(value.replace('\0', ' '));
    }
  }

  @Override
  public void setting(String name, String value) {
    writer.begin('S').text(name).reportText(value).end();
  }

  @Override
  public void copyIn(int columns, boolean binary) {
    copyFormats('G', columns, binary);
    writer.flush();
  }

  private void copyFormats(char type, int columns, boolean binary) {
    int format = binary ? 1 : 0;
    writer.begin(type).int8(format).int16(columns);
    for (int i = 0; i < columns; i++) {
      writer.int16(format);
    }
    writer.end();
  }

  @Override
  public byte @Nullable [] copyData() {
    while (true) {
      Message message = read();
      switch (message.type()) {
        case 'd' -> {
          return message.rest();
        }
        case 'c' -> {
          return null;
        }
        case 'f' ->
            throw new SqlError(
                SqlState.QUERY_CANCELED, "COPY from stdin failed: " + message.text());
        case 'H', 'S' -> {
          // Flush and Sync are allowed during COPY, and ignored.
        }
        default ->
            throw new SqlError(
                SqlState.PROTOCOL_VIOLATION,
                "unexpected message type 0x%02X during COPY from stdin"
                    .formatted((int) message.type()));
      }
    }
  }

  private Message read() {
    try {
      Message message = reader.next();
      if (message == null) {
        throw new ClientGone(new java.io.EOFException());
      }
      return message;
    } catch (IOException e) {
      throw new ClientGone(e);
    }
  }

  @Override
  public void copyOut(int columns, boolean binary) {
    copyFormats('H', columns, binary);
  }

  @Override
  public void copyData(List<byte[]> rows) {
    // Clients expect one row per message.
    rows.forEach(row -> writer.begin('d').bytes(row).end());
  }

  @Override
  public void copyDone() {
    writer.begin('c').end();
  }

  /// Sends a NotificationResponse.
  void notification(Notification notification) {
    writer
        .begin('A')
        .int32(notification.processId())
        .text(notification.channel())
        .text(notification.payload())
        .end();
  }

  /// Sends a ParameterDescription.
  void parameters(List<Integer> oids) {
    writer.begin('t').int16(oids.size());
    oids.forEach(writer::int32);
    writer.end();
  }

  /// See {@link MessageWriter#position}.
  long position() {
    return writer.position();
  }

  /// See {@link MessageWriter#retractTo}.
  void retractTo(long position) {
    writer.retractTo(position);
  }

  /// Sends a message without a body.
  void sendEmptyMessage(char type) {
    writer.begin(type).end();
  }

  /// Sends ReadyForQuery and flushes.
  void readyForQuery(char state) {
    writer.begin('Z').int8(state).end();
    writer.finish();
  }

  void flush() {
    writer.flush();
  }

  boolean skipsToSync() {
    return skipsToSync;
  }

  void skipToSync(boolean value) {
    skipsToSync = value;
  }
}
