package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.SessionResources.NamedStatement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.monitor.StatementText;
import io.halcyon.sql.parser.Script;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.session.ClientParameters;
import io.halcyon.sql.session.NamedObjectMap;
import io.halcyon.sql.session.PortalExecution;
import io.halcyon.sql.session.SessionState;
import io.halcyon.sql.session.SessionStatistics;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.SuspendedPortalRows;
import io.halcyon.sql.session.UtilityStatements;
import io.halcyon.sql.statement.Cursor;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.type.SqlType;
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
  private final OpenSession openSession;
  private final NamedObjectMap<Parsed> statements;
  private final NamedObjectMap<Portal> portals;
  private final PipelinedBatch pipelinedBatch;
  private final SyncLookAhead lookAhead;
  private String text = "";

  /// The unnamed statement, from its Parse until it is described or a transaction ends.
  private @Nullable Parsed undescribedUnnamed;

  /// The statement that was parsed last, until its transaction ends.
  private @Nullable Parsed lastParsed;

  /// The portal whose description is deferred until its rows are sent.
  private @Nullable Portal deferredDescribe;

  /// A prepared statement.
  ///
  /// @param oids the parameter types as reported to the client
  /// @param statement null for an empty query
  /// @param prepared null for a statement that the session executes itself
  /// @param textOnly whether only the text and the parameter types are retained
  private record Parsed(
      NamedStatement named,
      List<Integer> oids,
      @Nullable Statement statement,
      @Nullable StatementText text,
      @Nullable Prepared prepared,
      boolean textOnly) {
    NamedStatement shown() {
      return prepared == null
          ? named
          : named.executed(prepared.genericPlans(), prepared.customPlans());
    }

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
    @Nullable PortalExecution rows;
    SessionStatistics.@Nullable Execution execution;
    // The unsent rows of a statement that the session executes itself, once it has started.
    @Nullable SuspendedPortalRows unsent;
    boolean finished;
    // How many of the existing savepoints precede it.
    int savepoints;
    // Whether it has ended with its transaction or savepoint.
    boolean ended;
    // The output position of its BindComplete, until the Execute that arrived with its Bind has
    // run; otherwise -1.
    long bindCompletePosition = -1;

    Portal(Parsed parsed, @Nullable Object[] parameters, int[] formats) {
      this.parsed = parsed;
      this.parameters = parameters;
      this.formats = formats;
    }

    boolean isSuspended() {
      return rows != null && rows.isSuspended();
    }
  }

  ExtendedQuery(
      SqlSession session, WireClient client, MessageReader reader, OpenSession openSession) {
    this.session = session;
    this.client = client;
    this.reader = reader;
    this.openSession = openSession;
    this.statements = session.named().createProtocolStatements(Parsed::shown);
    this.portals = session.named().createPortals(portal -> close(portal));
    this.pipelinedBatch = new PipelinedBatch(session, reader);
    this.lookAhead = new SyncLookAhead(reader);
    session.utilityStatements().fetchAlsoFrom(this::cursorOf);
    client.onDone(this::afterStatement);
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
    undescribedUnnamed = name.isEmpty() ? parsed : null;
    lastParsed = parsed;
    client.sendEmptyMessage('1');
  }

  private Parsed parse(String name, String sql, List<Integer> oids, List<SqlType> declared) {
    openSession.memory().awaitParsing(sql);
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
    boolean failed = session.state() == SessionState.FAILED;
    Prepared prepared =
        statement == null || (failed && UtilityStatements.isUtility(statement))
            ? null
            : openSession.prepare(sql, statement, declared);
    List<SqlType> types = List.of();
    if (statement != null) {
      types =
          prepared == null
              ? session.utilityStatements().parameters(statement, declared)
              : prepared.parameters();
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
    session.beginStatement(); // a parameter may be 'now'
    @Nullable Object[] parameters = BindDecoder.parameters(message, parsed.named(), session);
    int[] results = BindDecoder.formats(message);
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
    Portal newPortal = new Portal(parsed, parameters, results);
    newPortal.savepoints = session.settings().savepointCount();
    portals.put(portal, newPortal, bytes);
    boolean outlivesRequest = !portal.isEmpty() && session.state() == SessionState.EXPLICIT;
    if (outlivesRequest && prepared != null && prepared.onlyReads() && reader.isNext('S')) {
      // This is a driver's cursor, which must not see writes made between Bind and its first
      // Execute.
      try (var _ = session.startStatementTimeout()) {
        rowsOf(newPortal, prepared, true, PipelinedBatch.UNBATCHED).start();
      }
    }
    newPortal.bindCompletePosition = runsNext ? client.position() : -1;
    client.sendEmptyMessage('2');
  }

  /// Returns whether the portal's Execute is already buffered, with at most its Describe in front.
  private boolean isExecutedNext(String portal) throws IOException {
    if (!(reader.isNext('E') || reader.isNext('D'))) {
      return false;
    }
    Supplier<@Nullable Message> ahead = reader.lookAhead();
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
    if (prepared != null && parsed != lastParsed) {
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
    return parsed.textOnly()
        ? parse(name, parsed.sql(), parsed.oids(), parsed.parameters())
        : parsed;
  }

  private @Nullable Portal find(String name) {
    Portal portal = portals.get(name);
    return portal == null || portal.ended ? null : portal;
  }

  private Portal portal(String name) {
    Portal portal = find(name);
    if (portal == null) {
      if (portals.get(name) != null) {
        // A failed replay destroys all savepoints, and the client must learn of its conflict.
        session.requireNotAborted();
      }
      throw new SqlError(
          SqlState.INVALID_CURSOR_NAME, "portal \"%s\" does not exist".formatted(name));
    }
    text = portal.parsed.sql();
    return portal;
  }

  /// Reads whether a message refers to a statement rather than a portal.
  private static boolean readIsStatement(Message message) {
    int kind = message.int8();
    if (kind != 'S' && kind != 'P') {
      throw new SqlError(SqlState.PROTOCOL_VIOLATION, "invalid message subtype " + kind);
    }
    return kind == 'S';
  }

  void describe(Message message) throws IOException {
    boolean ofStatement = readIsStatement(message);
    String name = message.text();
    // In the protocol, a declared cursor is a portal.
    List<OutputColumn> ofCursor =
        ofStatement || find(name) != null
            ? null
            : session.utilityStatements().columnsOfCursor(name);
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
    if (portal != null && canDeferDescribe(portal)) {
      deferredDescribe = portal;
    } else {
      describe(parsed, portal == null ? new int[0] : portal.formats);
    }
    undescribedUnnamed = null;
  }

  /// Returns whether a portal's description can be deferred until it executes. PostgreSQL locks
  /// tables from Parse on, but here their columns may change until Execute. Such a change must not
  /// fail a client that has sent both messages together and does not depend on a description yet.
  @SuppressWarnings("ReferenceEquality") // the same text may have been parsed twice
  private boolean canDeferDescribe(Portal portal) throws IOException {
    Prepared prepared = portal.parsed.prepared();
    return portal.parsed == undescribedUnnamed
        && prepared != null
        && prepared.returnsRows()
        && portal.formats.length <= 1
        && !portal.isSuspended()
        && reader.isNext('E');
  }

  private void describe(Parsed parsed, int[] formats) {
    List<OutputColumn> columns = columns(parsed);
    if (columns == null) {
      client.sendEmptyMessage('n');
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
        statement == null
            ? List.of()
            : session.utilityStatements().columns(statement, parsed.parameters());
    return columns.isEmpty() ? null : columns;
  }

  void execute(Message message) throws IOException {
    String name = message.text();
    int maxRows = message.int32();
    Portal undescribed = deferredDescribe;
    deferredDescribe = null;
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
      openSession.run(
          portal.parsed.sql(),
          "",
          () -> execute(portal, statement, maxRows, !portal.equals(undescribed)));
      execution.pause();
      if (!portal.isSuspended()) {
        execution.finish();
      }
    } catch (SqlError e) {
      execution.failed(e);
      Prepared prepared = portal.parsed.prepared();
      if (portal.bindCompletePosition >= 0
          && prepared != null
          && prepared.isStale()
          && !portal.equals(undescribed)) {
        client.retractTo(portal.bindCompletePosition);
      }
      throw e;
    } finally {
      portal.bindCompletePosition = -1;
    }
  }

  private void execute(Portal portal, Statement statement, int maxRows, boolean described)
      throws IOException {
    client.setResultFormats(portal.formats, !described);
    Prepared prepared = portal.parsed.prepared();
    if (prepared == null) {
      pipelinedBatch.reset();
      runSessionStatement(portal, statement, maxRows);
    } else if (!portal.isSuspended()
        && !portal.finished
        && (maxRows <= 0 || !prepared.onlyReads())
        && session.state() == SessionState.IDLE
        && isLastBeforeSync(portal)) {
      // The statement is alone in its transaction, so it can be retried.
      client.suspendAfter(maxRows, null);
      session.runAutocommit(prepared, portal.parameters, described, client);
      // A Describe that follows must not fail after the commit.
      lastParsed = portal.parsed;
    } else {
      try (var _ = session.startStatementTimeout()) {
        run(portal, prepared, maxRows <= 0 ? Long.MAX_VALUE : maxRows, described);
      }
    }
  }

  /// Waits for the Sync only outside a transaction, where it makes an autocommit statement.
  private boolean isLastBeforeSync(Portal portal) throws IOException {
    return lookAhead.isSyncNext(
        session.state() == SessionState.IDLE,
        describe ->
            portal.parsed.prepared() != null
                && (readIsStatement(describe)
                    ? portal.parsed.equals(statements.get(describe.text()))
                    : portal.equals(find(describe.text()))));
  }

  private void runSessionStatement(Portal portal, Statement statement, int maxRows)
      throws IOException {
    SuspendedPortalRows unsent = portal.unsent;
    if (unsent == null) {
      portal.unsent = new SuspendedPortalRows(session);
      client.suspendAfter(maxRows, portal.unsent);
      List<SqlType> types = portal.parsed.parameters();
      session
          .utilityStatements()
          .run(
              statement,
              portal.parsed.text(),
              types,
              portal.parameters,
              client,
              isLastBeforeSync(portal));
      return;
    }
    session.requireNotAborted();
    if (!unsent.isResumable()) {
      throw portalExhausted();
    }
    try (var _ = session.startStatementTimeout()) {
      if (!unsent.send(maxRows <= 0 ? Long.MAX_VALUE : maxRows, client)) {
        client.sendEmptyMessage('s');
      }
    }
  }

  private static SqlError portalExhausted() {
    return new SqlError(SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "portal cannot be run anymore");
  }

  private void run(Portal portal, Prepared prepared, long maxRows, boolean described)
      throws IOException {
    session.requireNotAborted();
    if (portal.finished) {
      if (!prepared.returnsRows()) {
        throw portalExhausted();
      }
      client.done("SELECT 0");
      return;
    }
    Supplier<@Nullable Rows> batched =
        portal.isSuspended()
            ? PipelinedBatch.UNBATCHED
            : pipelinedBatch.resultOf(portal.parsed.named(), prepared, portal.parameters);
    if (rowsOf(portal, prepared, described, batched).fetch(maxRows, client)) {
      close(portal);
    } else {
      client.sendEmptyMessage('s');
    }
  }

  private PortalExecution rowsOf(
      Portal portal, Prepared prepared, boolean described, Supplier<@Nullable Rows> batched) {
    PortalExecution rows = portal.rows;
    if (rows == null || !rows.isSuspended()) {
      rows = session.portal(prepared, portal.parsed.text(), portal.parameters, described, batched);
      portal.rows = rows;
    }
    return rows;
  }

  /// Returns the rows of a portal for `FETCH` and `MOVE`; null if no such portal has rows left.
  private @Nullable Cursor cursorOf(String name) {
    Portal portal = find(name);
    Prepared prepared = portal == null || portal.finished ? null : portal.parsed.prepared();
    return portal == null || prepared == null || !prepared.returnsRows()
        ? null
        : rowsOf(portal, prepared, true, PipelinedBatch.UNBATCHED).rowsForFetch();
  }

  private static void close(@Nullable Portal portal) {
    if (portal != null) {
      portal.finished = true;
      if (portal.execution != null) {
        portal.execution.finish();
      }
      if (portal.unsent != null) {
        portal.unsent.close();
      }
      PortalExecution rows = portal.rows;
      portal.rows = null;
      if (rows != null) {
        rows.close();
      }
    }
  }

  void close(Message message) {
    boolean ofStatement = readIsStatement(message);
    String name = message.text();
    if (ofStatement) {
      var _ = statements.remove(name);
    } else {
      close(portals.remove(name));
    }
    client.sendEmptyMessage('3');
  }

  /// Handles a Sync.
  void onSync() {
    pipelinedBatch.reset();
  }

  /// Marks the portals that a statement has ended. They are closed later, because one of them may
  /// be running that statement. Tags are followed instead of the session, whose replays repeat
  /// statements.
  private void afterStatement(String tag) {
    boolean ends = tag.equals("COMMIT") || tag.equals("ROLLBACK");
    if (ends || tag.equals("RELEASE")) {
      int left = session.settings().savepointCount();
      portals
          .values()
          .forEach(portal -> {
            portal.ended |= ends && portal.savepoints >= left;
            portal.savepoints = Math.min(portal.savepoints, left);
          });
    }
  }

  /// Closes the portals, which end with their transaction.
  void onTransactionEnd() {
    undescribedUnnamed = null;
    lastParsed = null;
    deferredDescribe = null;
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
    return session.state() != SessionState.IDLE && portals.any(Portal::isSuspended);
  }

  /// Drops the unnamed statement and portal, which a simple query replaces.
  void onSimpleQuery() {
    pipelinedBatch.reset();
    close(portals.remove(""));
    var _ = statements.remove("");
  }
}
