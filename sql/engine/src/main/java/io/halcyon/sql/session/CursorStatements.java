package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SessionResources.NamedCursor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.plpgsql.interpreter.RoutineCursors;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.statement.Cursor;
import io.halcyon.sql.statement.CursorRowBuffer;
import io.halcyon.sql.statement.PositionedCursor;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds a session's cursors, and runs `DECLARE`, `FETCH`, `MOVE` and `CLOSE`. Owned by the
/// session's thread.
final class CursorStatements implements RoutineCursors {
  /// The memory that the operators of a small query use while it is open.
  private static final int CURSOR_BYTES = 8 << 10;

  /// @param transaction identifies the declaring transaction by how many had ended before it
  private record Declared(NamedCursor named, PositionedCursor rows, long transaction) {}

  private final SessionExecutor executor;
  private final SessionTransaction transaction;
  private final RecordedInputs inputs;
  private final NamedObjectMap<Declared> cursors;
  private Function<String, @Nullable Cursor> portals = _ -> null;
  private long unnamed;

  CursorStatements(
      SessionExecutor executor,
      SessionTransaction transaction,
      PreparedMemory memory,
      RecordedInputs inputs) {
    this.inputs = inputs;
    this.cursors = new NamedObjectMap<>(memory);
    this.executor = executor;
    this.transaction = transaction;
  }

  void fetchAlsoFrom(Function<String, @Nullable Cursor> ofProtocol) {
    portals = ofProtocol;
  }

  boolean isEmpty() {
    return !cursors.any(declared -> declared.rows().isOpen());
  }

  List<NamedCursor> list() {
    return cursors
        .values()
        .filter(declared -> declared.rows().isOpen())
        .map(Declared::named)
        .toList();
  }

  /// Returns the columns of a cursor; null if there is no such cursor.
  @Nullable List<OutputColumn> columns(String name) {
    PositionedCursor rows = rows(name);
    return rows == null ? null : rows.columns();
  }

  private @Nullable PositionedCursor rows(String name) {
    PositionedCursor declared = find(name);
    if (declared != null) {
      return declared;
    }
    Cursor portal = portals.apply(name);
    return portal == null ? null : new PositionedCursor(portal, null);
  }

  /// @param types the types of the query's parameters, if the protocol supplied any
  void declare(
      SessionStatement.DeclareCursor declare,
      List<SqlType> types,
      @Nullable Object[] parameters,
      Client client) {
    boolean scrolls = declare.options().contains("SCROLL");
    if (declare.options().contains("BINARY")) {
      throw SqlError.unsupported("a BINARY cursor", declare.at());
    }
    if (scrolls && declare.options().contains("NO SCROLL")) {
      throw new SqlError(
          SqlState.INVALID_CURSOR_DEFINITION, "cannot specify both SCROLL and NO SCROLL");
    }
    if (transaction.state() != SessionState.EXPLICIT && !declare.hold()) {
      throw new SqlError(
          SqlState.NO_ACTIVE_SQL_TRANSACTION,
          "DECLARE CURSOR can only be used in transaction blocks");
    }
    if (find(declare.name()) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_CURSOR, "cursor \"%s\" already exists".formatted(declare.name()));
    }
    if (declare.query().changesRows()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "DECLARE CURSOR must not contain data-modifying statements in WITH");
    }
    transaction.beginImplicit();
    Prepared prepared = executor.prepare(declare.query(), types);
    Rows rows = executor.open(new Invocation(prepared, parameters, false));
    rows.takeSnapshot();
    if (declare.hold()) {
      rows.hold();
    }
    NamedCursor named =
        new NamedCursor(
            declare.name(),
            Printer.print(declare),
            transaction.times().arrivalMicros(),
            declare.hold(),
            scrolls);
    add(named, rows, SizeEstimator.of(parameters));
    client.done("DECLARE CURSOR");
  }

  @Override
  public void open(String name, String query, boolean scrolls, Supplier<OpenQuery> opener) {
    requireFree(name);
    OpenQuery opened = opener.get();
    try {
      // A function that the query calls may have taken the name.
      requireFree(name);
    } catch (SqlError e) {
      opened.rows().close();
      throw e;
    }
    add(
        new NamedCursor(name, query, transaction.times().arrivalMicros(), false, scrolls),
        opened.rows(),
        opened.bytes());
  }

  private void requireFree(String name) {
    if (rows(name) != null) {
      throw new SqlError(SqlState.DUPLICATE_CURSOR, "cursor \"%s\" already in use".formatted(name));
    }
  }

  /// @param bytes the size of the query's parameter values
  private void add(NamedCursor named, Rows rows, long bytes) {
    long size =
        CURSOR_BYTES
            + SizeEstimator.ofValue(named.name())
            + PreparedMemory.estimate(named.text())
            + bytes;
    try {
      CursorRowBuffer buffer =
          named.scrolls() ? new CursorRowBuffer(rows.columns(), rows.bufferMemory()) : null;
      cursors.put(
          named.name(),
          new Declared(
              named, new PositionedCursor(new Cursor(rows), buffer), transaction.endedCount()),
          size);
    } catch (SqlError e) {
      rows.close();
      throw e;
    }
  }

  @Override
  public String newName() {
    return "<unnamed portal %d>"
        .formatted(inputs.next(RecordedInputs.Source.CURSOR_NAME, () -> ++unnamed));
  }

  @Override
  public PositionedCursor declared(String name) {
    PositionedCursor declared = find(name);
    if (declared == null) {
      throw unknown(name);
    }
    return declared;
  }

  /// Returns an open cursor, or null. A closed cursor may still be in the map.
  private @Nullable PositionedCursor find(String name) {
    Declared declared = cursors.get(name);
    if (declared != null && declared.transaction() != transaction.endedCount()) {
      inputs.preventReplay("it has used a cursor of an earlier transaction");
    }
    return declared != null && declared.rows().isOpen() ? declared.rows() : null;
  }

  /// Runs `FETCH` or `MOVE`, and returns the number of rows.
  long fetch(SessionStatement.Fetch fetch, Client client) {
    PositionedCursor cursor = rows(fetch.cursor());
    if (cursor == null) {
      throw unknown(fetch.cursor());
    }
    transaction.beginImplicit();
    if (fetch.move()) {
      return cursor.fetch(fetch, _ -> {});
    }
    client.columns(cursor.columns());
    return cursor.fetch(fetch, rows -> client.rows(cursor.columns(), rows));
  }

  private static SqlError unknown(String name) {
    return new SqlError(
        SqlState.INVALID_CURSOR_NAME, "cursor \"%s\" does not exist".formatted(name));
  }

  @Override
  public void close(@Nullable String name) {
    if (name == null) {
      cursors.clear().forEach(declared -> declared.rows().close());
    } else {
      PositionedCursor rows = declared(name);
      rows.requireUnused(name);
      rows.close();
      var _ = cursors.remove(name);
    }
  }

  /// Removes the cursors that have ended with their transaction or savepoint.
  void forgetClosed() {
    cursors.removeIf(declared -> !declared.rows().isOpen());
  }
}
