package io.halcyon.sql.session;

import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.engine.Prepared;
import io.halcyon.sql.engine.Rows;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.value.Batch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A session's cursors, and the statements about them. Owned by its thread.
final class CursorStatements {
  private final SqlSession session;
  private final Map<String, Cursor> cursors = new HashMap<>();

  CursorStatements(SqlSession session) {
    this.session = session;
  }

  boolean isEmpty() {
    return cursors.isEmpty();
  }

  /// Returns the columns of a cursor; none if there is no such cursor.
  List<OutputColumn> columns(String name) {
    Cursor cursor = cursors.get(name);
    return cursor == null ? List.of() : cursor.columns();
  }

  void declare(SessionStatement.DeclareCursor declare, Client client) {
    if (declare.options().contains("SCROLL") || declare.options().contains("BINARY")) {
      throw SqlError.unsupported("a SCROLL or BINARY cursor", declare.at());
    }
    if (session.state() != SqlSession.State.BLOCK && !declare.hold()) {
      throw new SqlError(
          SqlState.NO_ACTIVE_SQL_TRANSACTION,
          "DECLARE CURSOR can only be used in transaction blocks");
    }
    if (cursors.containsKey(declare.name())) {
      throw new SqlError(
          SqlState.DUPLICATE_CURSOR, "cursor \"%s\" already exists".formatted(declare.name()));
    }
    if (declare.query().changesRows()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "DECLARE CURSOR must not contain data-modifying statements in WITH");
    }
    session.beginImplicit();
    Prepared prepared = session.engine().prepare(declare.query(), List.of(), session.context());
    Rows rows = session.open(new Runs.Filled(prepared, new @Nullable Object[0], false));
    if (declare.hold()) {
      rows.hold();
    }
    cursors.put(declare.name(), new Cursor(rows));
    client.done("DECLARE CURSOR");
  }

  void fetch(SessionStatement.Fetch fetch, Client client) {
    Cursor cursor = cursor(fetch.cursor());
    Integer given = fetch.count();
    long count =
        switch (fetch.direction()) {
          case FORWARD, RELATIVE -> given == null ? 1 : given;
          case FORWARD_ALL -> Long.MAX_VALUE;
          case BACKWARD, ABSOLUTE, BACKWARD_ALL -> -1;
        };
    // To fetch none is to fetch the last one again.
    if (count < 0 || (count == 0 && !fetch.move() && cursor.hasBegun())) {
      throw new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "cursor can only scan forward")
          .withHint("Only FETCH NEXT, FORWARD n, RELATIVE n and ALL are supported.");
    }
    session.beginImplicit();
    if (fetch.direction() == SessionStatement.Direction.RELATIVE && count > 1) {
      take(cursor, count - 1, _ -> {});
      count = 1;
    }
    if (fetch.move()) {
      client.done("MOVE " + take(cursor, count, _ -> {}));
    } else {
      client.columns(cursor.columns());
      client.done("FETCH " + take(cursor, count, rows -> client.rows(cursor.columns(), rows)));
    }
  }

  /// Returns how many rows there were.
  private static long take(Cursor cursor, long most, Consumer<Batch> taker) {
    long count = 0;
    while (count < most) {
      Batch batch = cursor.next(most - count);
      if (batch == null) {
        break;
      }
      count += batch.size();
      taker.accept(batch);
    }
    return count;
  }

  private Cursor cursor(String name) {
    Cursor cursor = cursors.get(name);
    if (cursor == null) {
      throw new SqlError(
          SqlState.INVALID_CURSOR_NAME, "cursor \"%s\" does not exist".formatted(name));
    }
    return cursor;
  }

  /// @param name null for all
  void close(@Nullable String name) {
    if (name == null) {
      cursors.values().forEach(Cursor::close);
    } else {
      cursor(name).close();
    }
    forgetClosed();
  }

  /// Forgets those that have ended with their transaction or savepoint.
  void forgetClosed() {
    cursors.values().removeIf(cursor -> !cursor.isOpen());
  }
}
