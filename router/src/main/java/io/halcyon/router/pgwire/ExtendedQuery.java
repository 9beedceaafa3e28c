package io.halcyon.router.pgwire;

import io.halcyon.router.activity.OpenSession;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.SessionServices.NamedStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.monitor.StatementText;
import io.halcyon.sql.parser.Script;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.session.ClientParameters;
import io.halcyon.sql.session.Cursor;
import io.halcyon.sql.session.KeptByName;
import io.halcyon.sql.session.OwnStatements;
import io.halcyon.sql.session.SessionStatistics;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.UnsentRows;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The extended query protocol of one connection: statements and portals by name. Owned by the
/// connection's thread.
final class ExtendedQuery {
  private static final int PORTAL_BYTES = 256;

  /// For a longer unnamed statement, only the text is retained after its transaction ends.
  private static final int UNNAMED_CHARS_MAX = 2 << 10;

  private final SqlSession session;
  private final WireClient client;
  private final MessageReader reader;
  private final OpenSession open;
  private final KeptByName<Parsed> statements;
  private final KeptByName<Portal> portals;
  private final BatchRuns runs;
  private String text = "";

  /// The unnamed statement, from its Parse until it is described or a transaction ends.
  private @Nullable Parsed untold;

  /// The statement that was parsed last, until its transaction ends.
  private @Nullable Parsed fresh;

  /// The portal whose description is deferred until its rows are sent.
  private @Nullable Portal owed;

  /// A prepared statement.
  ///
  /// @param oids the parameter types as reported to the client
  /// @param statement null for an empty query
  /// @param prepared null for a statement that the session executes itself
  /// @param shelved whether only the text and the parameter types are retained
  private record Parsed(
      NamedStatement named,
      List<Integer> oids,
      @Nullable Statement statement,
      @Nullable StatementText text,
      @Nullable Prepared prepared,
      boolean shelved) {
    String sql() {
      return named.text();
    }

    List<SqlType> parameters() {
      return named.parameters();
    }
  }

  /// A statement with its parameters.
  private static final class Portal {
    final Parsed parsed;
    final @Nullable Object[] parameters;
    final int[] formats;
    @Nullable Cursor cursor;
    SessionStatistics.@Nullable Execution execution;
    // The unsent rows of a statement that the session executes itself, once it has started.
    @Nullable UnsentRows unsent;
    boolean over;
    // The output position of its BindComplete, until the Execute that arrived with its Bind has
    // run; otherwise -1.
    long boundAt = -1;

    Portal(Parsed parsed, @Nullable Object[] parameters, int[] formats) {
      this.parsed = parsed;
      this.parameters = parameters;
      this.formats = formats;
    }
  }

  ExtendedQuery(SqlSession session, WireClient client, MessageReader reader, OpenSession open) {
    this.session = session;
    this.client = client;
    this.reader = reader;
    this.open = open;
    this.statements = session.named().ofProtocol(Parsed::named);
    this.portals = session.named().portals(portal -> close(portal));
    this.runs = new BatchRuns(session, reader);
    session.own().fetchAlsoFrom(this::rowsOf);
  }

  /// Returns the text of the statement that a message last referred to.
  String text() {
    return text;
  }

  void parse(Message message) {
    String name = message.text();
    String sql = message.text();
    text = sql;
    int count = message.int16();
    List<Integer> oids = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      oids.add(message.int32());
    }
    List<SqlType> declared = oids.stream().map(oid -> ClientParameters.type(oid, session)).toList();
    Parsed parsed = parse(name, sql, oids, declared);
    untold = name.isEmpty() ? parsed : null;
    fresh = parsed;
    client.plain('1');
  }

  private Parsed parse(String name, String sql, List<Integer> oids, List<SqlType> declared) {
    open.room().awaitParsing(sql);
    Script script = Scripts.parse(sql);
    if (script.parts().size() > 1) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR, "cannot insert multiple commands into a prepared statement");
    }
    if (!name.isEmpty() && statements.get(name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_PREPARED_STATEMENT,
          "prepared statement \"%s\" already exists".formatted(name));
    }
    Statement statement = script.parts().isEmpty() ? null : script.statements().getFirst();
    boolean failed = session.state() == SqlSession.State.FAILED;
    Prepared prepared =
        statement == null || (failed && OwnStatements.isOne(statement))
            ? null
            : open.prepare(sql, statement, declared);
    List<SqlType> types = List.of();
    if (statement != null) {
      types =
          prepared == null ? session.own().parameters(statement, declared) : prepared.parameters();
    }
    NamedStatement named = new NamedStatement(name, sql, session.statementMicros(), types, false);
    StatementText counted =
        statement == null ? null : StatementText.of(sql, script.parts().getFirst());
    Parsed parsed =
        new Parsed(
            named, ClientParameters.described(oids, types), statement, counted, prepared, false);
    // The unnamed statement's syntax tree and plan are covered by its request's memory reservation.
    statements.put(name, parsed, name.isEmpty() ? sql.length() : PreparedMemory.estimate(sql));
    if (prepared != null && !name.isEmpty()) {
      prepared.chargePlansTo(statements.extraMemory(name));
    }
    return parsed;
  }

  void bind(Message message) throws IOException {
    String portal = message.text();
    String name = message.text();
    Parsed parsed = statement(name);
    session.statementBegins(); // a parameter may be 'now'
    @Nullable Object[] parameters = Binding.parameters(message, parsed.named(), session);
    int[] results = Binding.formats(message);
    Prepared prepared = parsed.prepared();
    if (results.length > 1 && prepared != null && results.length != prepared.columns().size()) {
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION,
          "bind message has %d result formats but query has %d columns"
              .formatted(results.length, prepared.columns().size()));
    }
    boolean runsNext = isExecutedNext(portal);
    if (!runsNext) {
      revalidate(parsed);
    }
    close(portals.remove(portal));
    long bytes = portal.isEmpty() ? 0 : PORTAL_BYTES + 2L * message.size();
    Portal made = new Portal(parsed, parameters, results);
    portals.put(portal, made, bytes);
    boolean lasts = !portal.isEmpty() && session.state() == SqlSession.State.BLOCK;
    if (lasts && prepared != null && prepared.onlyReads() && reader.isNext('S')) {
      // This is a driver's cursor, which must not see writes made between Bind and its first
      // Execute.
      try (var _ = session.watch()) {
        var _ = opened(made, prepared, true);
      }
    }
    made.boundAt = runsNext ? client.position() : -1;
    client.plain('2');
  }

  /// Returns whether the portal's Execute is already buffered, with at most its Describe in front.
  private boolean isExecutedNext(String portal) throws IOException {
    if (!(reader.isNext('E') || reader.isNext('D'))) {
      return false;
    }
    Supplier<@Nullable Message> ahead = reader.ahead();
    Message next = ahead.get();
    if (next != null && next.type() == 'D' && next.int8() == 'P' && next.text().equals(portal)) {
      next = ahead.get();
    }
    return next != null && next.type() == 'E' && next.text().equals(portal);
  }

  /// A statement that DDL has invalidated must fail at Bind, before BindComplete, because only then
  /// do drivers prepare it again. Checking the catalog may cost a round trip. If Execute follows at
  /// once, the check is therefore left to Execute, which retracts the BindComplete on failure.
  @SuppressWarnings("ReferenceEquality") // the same text may have been parsed twice
  private void revalidate(Parsed parsed) {
    Prepared prepared = parsed.prepared();
    if (prepared != null && parsed != fresh) {
      session.revalidate(prepared);
    }
  }

  private Parsed statement(String name) {
    Parsed parsed = statements.get(name);
    if (parsed == null) {
      throw new SqlError(
          SqlState.INVALID_SQL_STATEMENT_NAME,
          name.isEmpty()
              ? "unnamed prepared statement does not exist"
              : "prepared statement \"%s\" does not exist".formatted(name));
    }
    text = parsed.sql();
    return parsed.shelved()
        ? parse(name, parsed.sql(), parsed.oids(), parsed.parameters())
        : parsed;
  }

  private Portal portal(String name) {
    Portal portal = portals.get(name);
    if (portal == null) {
      throw new SqlError(
          SqlState.INVALID_CURSOR_NAME, "portal \"%s\" does not exist".formatted(name));
    }
    text = portal.parsed.sql();
    return portal;
  }

  /// Reads whether a message refers to a statement rather than a portal.
  private static boolean ofStatement(Message message) {
    int kind = message.int8();
    if (kind != 'S' && kind != 'P') {
      throw new SqlError(SqlState.PROTOCOL_VIOLATION, "invalid message subtype " + kind);
    }
    return kind == 'S';
  }

  void describe(Message message) throws IOException {
    boolean ofStatement = ofStatement(message);
    String name = message.text();
    // In the protocol, a declared cursor is a portal.
    List<OutputColumn> ofCursor =
        ofStatement || portals.get(name) != null ? null : session.own().columnsOfCursor(name);
    if (ofCursor != null) {
      client.describe(ofCursor, new int[0]);
      return;
    }
    Portal portal = ofStatement ? null : portal(name);
    Parsed parsed = portal == null ? statement(name) : portal.parsed;
    if (ofStatement) {
      revalidate(parsed);
      client.parameters(parsed.oids());
    }
    if (portal != null && mayWait(portal)) {
      owed = portal;
    } else {
      describe(parsed, portal == null ? new int[0] : portal.formats);
    }
    untold = null;
  }

  /// Returns whether a portal's description can be deferred until it executes. PostgreSQL locks
  /// tables from Parse on, but here their columns may change until Execute. Such a change must not
  /// fail a client that has sent both messages together and does not depend on a description yet.
  @SuppressWarnings("ReferenceEquality") // the same text may have been parsed twice
  private boolean mayWait(Portal portal) throws IOException {
    Prepared prepared = portal.parsed.prepared();
    return portal.parsed == untold
        && prepared != null
        && prepared.returnsRows()
        && portal.formats.length <= 1
        && portal.cursor == null
        && reader.isNext('E');
  }

  private void describe(Parsed parsed, int[] formats) {
    List<OutputColumn> columns = columns(parsed);
    if (columns == null) {
      client.plain('n');
    } else {
      client.describe(columns, formats);
    }
  }

  private @Nullable List<OutputColumn> columns(Parsed parsed) {
    Prepared prepared = parsed.prepared();
    if (prepared != null) {
      return prepared.returnsRows() ? prepared.columns() : null;
    }
    Statement statement = parsed.statement();
    List<OutputColumn> columns =
        statement == null ? List.of() : session.own().columns(statement, parsed.parameters());
    return columns.isEmpty() ? null : columns;
  }

  void execute(Message message) throws IOException {
    String name = message.text();
    int most = message.int32();
    Portal undescribed = owed;
    owed = null;
    if (undescribed != null && !undescribed.equals(portals.get(name))) {
      describe(undescribed.parsed, undescribed.formats);
    }
    Portal portal = portal(name);
    Statement statement = portal.parsed.statement();
    if (statement == null) {
      client.emptyQuery();
      return;
    }
    if (portal.execution == null) {
      portal.execution = session.statistics().begin(statement, portal.parsed.text());
    }
    SessionStatistics.Execution execution = portal.execution;
    try {
      execution.resume();
      open.run(
          portal.parsed.sql(),
          "",
          () -> execute(portal, statement, most, !portal.equals(undescribed)));
      execution.pause();
      if (portal.cursor == null) {
        execution.finish();
      }
    } catch (SqlError e) {
      execution.failed(e);
      Prepared prepared = portal.parsed.prepared();
      if (portal.boundAt >= 0
          && prepared != null
          && prepared.isStale()
          && !portal.equals(undescribed)) {
        client.retractTo(portal.boundAt);
      }
      throw e;
    } finally {
      portal.boundAt = -1;
    }
  }

  private void execute(Portal portal, Statement statement, int most, boolean described)
      throws IOException {
    client.use(portal.formats, !described);
    Prepared prepared = portal.parsed.prepared();
    if (prepared == null) {
      runs.end();
      runOwn(portal, statement, most);
    } else if (portal.cursor == null
        && !portal.over
        && (most <= 0 || !prepared.onlyReads())
        && session.state() == SqlSession.State.IDLE
        && reader.isNext('S')) {
      // The statement is alone in its transaction, so it can be retried.
      client.suspendAfter(most, null);
      session.runAlone(prepared, portal.parameters, described, client);
    } else {
      try (var _ = session.watch()) {
        run(portal, prepared, most <= 0 ? Long.MAX_VALUE : most, described);
      }
    }
  }

  private void runOwn(Portal portal, Statement statement, int most) throws IOException {
    UnsentRows unsent = portal.unsent;
    if (unsent == null) {
      portal.unsent = new UnsentRows(session);
      client.suspendAfter(most, portal.unsent);
      List<SqlType> types = portal.parsed.parameters();
      session.own().run(statement, types, portal.parameters, client, reader.isNext('S'));
      return;
    }
    session.requireSound();
    if (!unsent.isResumable()) {
      throw spent();
    }
    try (var _ = session.watch()) {
      if (!unsent.send(most <= 0 ? Long.MAX_VALUE : most, client)) {
        client.plain('s');
      }
    }
  }

  private static SqlError spent() {
    return new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "portal cannot be run anymore");
  }

  private void run(Portal portal, Prepared prepared, long most, boolean described)
      throws IOException {
    session.requireSound();
    if (portal.over) {
      if (!prepared.returnsRows()) {
        throw spent();
      }
      client.done("SELECT 0");
      return;
    }
    boolean first = portal.cursor == null;
    Rows made = first ? runs.run(portal.parsed.named(), prepared, portal.parameters) : null;
    if (made != null) {
      portal.cursor = new Cursor(described ? prepared.asDescribed(made) : made);
    }
    Cursor cursor = opened(portal, prepared, described);
    if (first) {
      client.columns(cursor.columns());
    }
    long count = 0;
    while (count < most) {
      Batch batch = cursor.next(most - count);
      if (batch == null) {
        session.tellNotices(client);
        client.done(session.statistics().completed(cursor.tag()));
        close(portal);
        return;
      }
      client.rows(cursor.columns(), batch);
      count += batch.size();
    }
    // The client may never ask for the rest.
    var _ = session.statistics().completed(cursor.tag());
    client.plain('s');
  }

  private Cursor opened(Portal portal, Prepared prepared, boolean described) {
    if (portal.cursor == null) {
      portal.cursor = new Cursor(session.open(prepared, portal.parameters, described));
    }
    return portal.cursor;
  }

  /// Returns the rows of a portal for `FETCH` and `MOVE`; null if no such portal has rows left.
  private @Nullable Cursor rowsOf(String name) {
    Portal portal = portals.get(name);
    Prepared prepared = portal == null || portal.over ? null : portal.parsed.prepared();
    return portal == null || prepared == null || !prepared.returnsRows()
        ? null
        : opened(portal, prepared, true);
  }

  private static void close(@Nullable Portal portal) {
    if (portal != null) {
      portal.over = true;
      if (portal.execution != null) {
        portal.execution.finish();
      }
      if (portal.unsent != null) {
        portal.unsent.close();
      }
      Cursor cursor = portal.cursor;
      portal.cursor = null;
      if (cursor != null) {
        cursor.close();
      }
    }
  }

  void close(Message message) {
    boolean ofStatement = ofStatement(message);
    String name = message.text();
    if (ofStatement) {
      var _ = statements.remove(name);
    } else {
      close(portals.remove(name));
    }
    client.plain('3');
  }

  /// Handles a Sync.
  void synced() {
    runs.end();
  }

  /// Closes the portals, which end with their transaction.
  void transactionEnded() {
    untold = null;
    fresh = null;
    owed = null;
    portals.clear().forEach(ExtendedQuery::close);
    Parsed unnamed = statements.get("");
    Prepared prepared = unnamed == null ? null : unnamed.prepared();
    if (unnamed != null && prepared != null && unnamed.sql().length() > UNNAMED_CHARS_MAX) {
      statements.replace("", new Parsed(unnamed.named(), unnamed.oids(), null, null, null, true));
    }
    text = "";
  }

  /// Returns whether any portal is suspended, and so retains its current page.
  boolean hasCursors() {
    return session.state() != SqlSession.State.IDLE && portals.any(portal -> portal.cursor != null);
  }

  /// Drops the unnamed statement and portal, which a simple query replaces.
  void simpleQueryBegins() {
    runs.end();
    close(portals.remove(""));
    var _ = statements.remove("");
  }
}
