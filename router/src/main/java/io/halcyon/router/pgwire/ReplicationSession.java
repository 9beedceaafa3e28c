package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.RunningStatement;
import io.halcyon.router.audit.Outcomes;
import io.halcyon.router.replication.ReplicationCommand;
import io.halcyon.router.replication.ReplicationCommand.SnapshotAction;
import io.halcyon.router.replication.ReplicationCommandParser;
import io.halcyon.router.replication.WalSenders;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.ReplicationSlots;
import io.halcyon.sql.context.SnapshotName;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SilentClient;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Lsn;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the replication commands of a connection with `replication=database`. Owned by the
/// connection's thread.
final class ReplicationSession {
  private static final int TIMELINE = 1;

  private final WalSenders senders;
  private final OpenSession open;
  private final SqlSession session;
  private final WireClient client;
  private final Supplier<CopyBoth> streams;
  private @Nullable CopyBoth lastStream;

  /// @throws SqlError 42501 if the session's user may not replicate
  ReplicationSession(
      WalSenders senders, OpenSession open, WireClient client, Supplier<CopyBoth> streams) {
    this.senders = senders;
    this.open = open;
    this.session = open.session();
    this.client = client;
    this.streams = streams;
    senders.requireReplication(session.identity());
  }

  /// Runs a text if it is a replication command, and returns whether it was one.
  boolean run(String text) {
    ReplicationCommand command = ReplicationCommandParser.parse(text);
    if (command == null) {
      return false;
    }
    session.beginStatement();
    session.requireNotAborted();
    senders.requireReplication(session.identity());
    switch (command) {
      case ReplicationCommand.IdentifySystem _ -> identify();
      case ReplicationCommand.CreateSlot create ->
          Outcomes.run(attempt("CREATE_REPLICATION_SLOT", create.name()), () -> create(create));
      case ReplicationCommand.DropSlot drop ->
          Outcomes.run(attempt("DROP_REPLICATION_SLOT", drop.name()), () -> drop(drop));
      case ReplicationCommand.Start start ->
          Outcomes.run(attempt("START_REPLICATION", start.slot()), () -> start(start));
    }
    return true;
  }

  private AuditAttempt attempt(String command, String slot) {
    return session
        .identity()
        .auditHook()
        .attempt(AuditEvent.of(AuditClass.FEED, command, "slot " + slot));
  }

  /// Waits until the connection's thread may read the next message.
  void awaitInput() {
    CopyBoth stream = lastStream;
    lastStream = null;
    if (stream != null) {
      stream.awaitInput();
    }
  }

  private void identify() {
    sendRow(
        List.of("systemid", "timeline", "xlogpos", "dbname"),
        senders.systemId(),
        TIMELINE,
        senders.slots().current().toString(),
        session.identity().database());
    client.done("IDENTIFY_SYSTEM");
  }

  private void create(ReplicationCommand.CreateSlot create) {
    requireTransactionFor(create.snapshot());
    Identity identity = session.identity();
    ReplicationSlots.Request request =
        new ReplicationSlots.Request(
            create.name(),
            create.plugin(),
            identity.databaseId(),
            create.temporary(),
            create.twoPhase());
    Lsn position = senders.slots().create(request, identity.processId());
    String snapshot = SnapshotName.of(position.timestamp());
    if (create.snapshot() == SnapshotAction.USE) {
      session.query("SET TRANSACTION SNAPSHOT '%s'".formatted(snapshot), SilentClient.INSTANCE);
    }
    sendRow(
        List.of("slot_name", "consistent_point", "snapshot_name", "output_plugin"),
        create.name(),
        position.toString(),
        create.snapshot() == SnapshotAction.EXPORT ? snapshot : null,
        create.plugin());
    client.done("CREATE_REPLICATION_SLOT");
  }

  private void requireTransactionFor(SnapshotAction action) {
    boolean inside = session.state().isInTransactionBlock();
    if (action == SnapshotAction.EXPORT && inside) {
      throw misplaced("export", "must not be called inside a transaction");
    }
    if (action != SnapshotAction.USE) {
      return;
    }
    if (!inside) {
      throw misplaced("use", "must be called inside a transaction");
    }
    if (session.settings().mode().isolation() != TransactionMode.Isolation.SNAPSHOT) {
      throw misplaced("use", "must be called in REPEATABLE READ isolation mode transaction");
    }
    if (session.engine().transactions().hasRead()) {
      throw misplaced("use", "must be called before any query");
    }
  }

  private static SqlError misplaced(String action, String problem) {
    return new SqlError(
        SqlState.INVALID_TRANSACTION_STATE,
        "CREATE_REPLICATION_SLOT ... (SNAPSHOT '%s') %s".formatted(action, problem));
  }

  private void drop(ReplicationCommand.DropSlot drop) {
    boolean dropped;
    do {
      dropped = tryDrop(drop);
    } while (!dropped);
    client.done("DROP_REPLICATION_SLOT");
  }

  /// Returns false if the slot has stayed busy for some time, and the command waits.
  ///
  /// @throws SqlError 57014 if the command is cancelled
  private boolean tryDrop(ReplicationCommand.DropSlot drop) {
    try {
      senders.slots().drop(drop.name(), session.identity().processId());
      return true;
    } catch (SqlError e) {
      if (drop.waits() && e.sqlState().equals(SqlState.OBJECT_IN_USE)) {
        return false;
      }
      throw e;
    }
  }

  private void start(ReplicationCommand.Start start) {
    if (session.state().isInTransactionBlock()) {
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "START_REPLICATION cannot run inside a transaction block");
    }
    RunningStatement.markStream();
    CopyBoth stream = streams.get();
    lastStream = stream;
    try {
      senders.stream(start, open, stream);
    } finally {
      stream.end();
    }
    client.copyDone();
    // PostgreSQL completes the copy and the command separately, and its subscribers rely on that.
    client.done("COPY 0");
    client.done("START_REPLICATION");
  }

  private void sendRow(List<String> names, @Nullable Object... values) {
    List<OutputColumn> columns = new ArrayList<>();
    List<Vector> vectors = new ArrayList<>();
    for (int i = 0; i < values.length; i++) {
      SqlType type = values[i] instanceof Integer ? Types.INT4 : Types.TEXT;
      columns.add(new OutputColumn(names.get(i), type, -1));
      vectors.add(Vector.repeat(type.physicalType(), values[i], 1));
    }
    client.columns(columns);
    client.rows(columns, new Batch(1, vectors));
  }
}
