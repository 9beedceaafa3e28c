package io.halcyon.router.subscription;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.subscription.ConnectionString;
import io.halcyon.sql.subscription.Source;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Lsn;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyOut;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A source that speaks PostgreSQL's replication protocol: PostgreSQL itself, or Halcyon.
public final class PostgresSource implements Source {
  private static final Logger log = LoggerFactory.getLogger(PostgresSource.class);
  private static final int STATUS_INTERVAL_SECONDS = 10;

  /// Values must be printed in full and in forms that do not depend on the reader's settings. A
  /// policy must fail the copy rather than hide rows, because the stream ignores policies. The
  /// stream's warnings must arrive.
  private static final String SETTINGS =
      """
      SET search_path = pg_catalog; SET standard_conforming_strings = on;
      SET IntervalStyle = postgres; SET extra_float_digits = 3; SET row_security = off;
      SET client_min_messages = warning;
      SET statement_timeout = 0; SET lock_timeout = 0; SET idle_in_transaction_session_timeout = 0\
      """;

  private final ConnectionString target;
  private final String applicationName;
  private final AtomicLong received = new AtomicLong();
  private final List<SourceSocket> sockets = new CopyOnWriteArrayList<>();
  private volatile boolean closed;
  private @Nullable Connection connection;
  private int version;
  private boolean halcyon;

  private interface Call<R> {
    R run() throws SQLException;
  }

  public PostgresSource(ConnectionString target, String applicationName) {
    this.target = target;
    this.applicationName = applicationName;
  }

  Socket newSocket() throws IOException {
    SourceSocket socket =
        new SourceSocket(received, DriverSettings.connectTimeoutSeconds(target) * 1000);
    sockets.add(socket);
    if (closed) {
      socket.close();
    }
    socket.configureKeepAlive(target);
    return socket;
  }

  @Override
  public void connect() {
    if (target.hosts().isEmpty()) {
      throw notConnected("the connection string names no host");
    }
    try {
      Properties properties = DriverSettings.ofSubscription(target, applicationName);
      connection =
          ScopedValue.where(SourceSockets.CONNECTING, this)
              .call(() -> DriverSettings.connect(target, properties));
      version = connection().getMetaData().getDatabaseMajorVersion();
      halcyon = connection().getMetaData().getDatabaseProductVersion().contains("Halcyon");
    } catch (SQLException e) {
      throw notConnected(messageOf(e));
    }
    execute(
        "configure the session", SETTINGS + (version >= 17 ? "; SET transaction_timeout = 0" : ""));
  }

  private static SqlError notConnected(String why) {
    return new SqlError(SqlState.CONNECTION_FAILURE, "could not connect to the publisher: " + why);
  }

  private Connection connection() {
    return Objects.requireNonNull(connection, "not connected");
  }

  @Override
  public String systemId() {
    return identify().getFirst();
  }

  /// Returns the system's identifier, its timeline and the end of its log.
  private List<String> identify() {
    return query("identify the system", "IDENTIFY_SYSTEM").getFirst();
  }

  @Override
  public List<String> publications() {
    return Lists.map(
        query("list the publications", "SELECT pubname FROM pg_catalog.pg_publication"),
        List::getFirst);
  }

  @Override
  public List<Table> tables(List<String> publications) {
    return new PublishedTables(sql -> query("list the published tables", sql), version)
        .of(publications);
  }

  @Override
  public Lsn createSlot(String name) {
    return createSlot(name, "LOGICAL pgoutput NOEXPORT_SNAPSHOT");
  }

  private Lsn createSlot(String name, String kind) {
    List<List<String>> rows =
        query(
            "create replication slot \"%s\"".formatted(name),
            "CREATE_REPLICATION_SLOT " + QuotedName.always(name) + " " + kind);
    return Lsn.parse(rows.getFirst().get(1));
  }

  @Override
  public boolean dropSlot(String name) {
    try {
      execute(
          "drop replication slot \"%s\"".formatted(name),
          "DROP_REPLICATION_SLOT " + QuotedName.always(name) + " WAIT");
      return true;
    } catch (SqlError e) {
      if (e.sqlState().equals(SqlState.UNDEFINED_OBJECT)) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public Lsn confirmedPosition(String slot) {
    List<List<String>> rows =
        query(
            "read replication slot \"%s\"".formatted(slot),
            "SELECT confirmed_flush_lsn FROM pg_catalog.pg_replication_slots WHERE slot_name = "
                + literal(slot));
    if (rows.isEmpty() || rows.getFirst().getFirst().isEmpty()) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "logical replication slot \"%s\" does not exist on the publisher".formatted(slot));
    }
    return Lsn.parse(rows.getFirst().getFirst());
  }

  /// Only the creation of a slot ties a snapshot to an LSN. The slot ends with the connection.
  @Override
  public Lsn beginSnapshot() {
    execute("begin a snapshot", "BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ");
    return createSlot(
        "halcyon_copy_" + Long.toHexString(Randomness.identity()),
        "TEMPORARY LOGICAL pgoutput USE_SNAPSHOT");
  }

  @Override
  public void copy(Table table, Consumer<byte[]> data) {
    // Halcyon reads a snapshot with the catalog of its time.
    if (!halcyon) {
      String purpose = "lock table \"%s.%s\"".formatted(table.schema(), table.name());
      new SnapshotCheck(sql -> query(purpose, sql)).lockUnchanged(table);
    }
    String sql =
        "COPY (SELECT %s FROM %s%s.%s%s) TO STDOUT"
            .formatted(
                String.join(", ", Lists.map(table.columns(), QuotedName::always)),
                table.partitioned() ? "" : "ONLY ",
                QuotedName.always(table.schema()),
                QuotedName.always(table.name()),
                table.rowFilter() == null ? "" : " WHERE " + table.rowFilter());
    var _ =
        call(
            "copy table \"%s.%s\"".formatted(table.schema(), table.name()),
            () -> {
              CopyOut rows = connection().unwrap(PGConnection.class).getCopyAPI().copyOut(sql);
              for (byte[] row = rows.readFromCopy(); row != null; row = rows.readFromCopy()) {
                data.accept(row);
              }
              return true;
            });
  }

  @Override
  public Changes follow(String slot, List<String> publications, Lsn from) {
    // The driver puts the slot's name and the options into its command as they are.
    String names = String.join(",", Lists.map(publications, QuotedName::always));
    Lsn end = Lsn.parse(identify().get(2));
    PGReplicationStream stream =
        call(
            "start replication slot \"%s\"".formatted(slot),
            () ->
                connection()
                    .unwrap(PGConnection.class)
                    .getReplicationAPI()
                    .replicationStream()
                    .logical()
                    .withSlotName(QuotedName.always(slot))
                    .withStartPosition(LogSequenceNumber.valueOf(from.position()))
                    .withSlotOption("proto_version", 1)
                    .withSlotOption("publication_names", QuotedLiteral.escaped(names))
                    .withStatusInterval(STATUS_INTERVAL_SECONDS, TimeUnit.SECONDS)
                    // The driver would confirm positions that are not stored.
                    .withAutomaticFlush(false)
                    .start());
    // Not for a copy, which would have to begin again.
    sockets.forEach(SourceSocket::resetAfterPartition);
    return new SlotChanges(connection(), stream, halcyon, from, end);
  }

  /// @param lsnIsTime whether the source is Halcyon, whose LSNs are timestamps
  /// @param end the end of the source's log when the stream began
  private record SlotChanges(
      Connection connection, PGReplicationStream stream, boolean lsnIsTime, Lsn from, Lsn end)
      implements Changes {
    @Override
    public @Nullable ByteBuffer poll() {
      try {
        ByteBuffer message = stream.readPending();
        StreamWarnings.requireComplete(connection);
        return message;
      } catch (SQLException e) {
        throw failed("read changes", e);
      }
    }

    @Override
    public Lsn position() {
      return new Lsn(stream.getLastReceiveLSN().asLong());
    }

    @Override
    public long positionMicros(long nowMicros) {
      if (!lsnIsTime) {
        return position().compareTo(end) < 0 ? 0 : nowMicros;
      }
      return position().equals(from)
          ? 0
          : Calendar.ofUnixMillis(HlcTimestamp.millisOf(position().timestamp()));
    }

    @Override
    public void confirm(Lsn lsn) {
      stream.setFlushedLSN(LogSequenceNumber.valueOf(lsn.position()));
      stream.setAppliedLSN(LogSequenceNumber.valueOf(lsn.position()));
      try {
        stream.forceUpdateStatus();
      } catch (SQLException e) {
        throw failed("confirm the position", e);
      }
    }
  }

  static String literal(String text) {
    return QuotedLiteral.of(text);
  }

  private void execute(String purpose, String sql) {
    var _ = query(purpose, sql);
  }

  /// Returns the rows as texts, with the empty string for NULL.
  private List<List<String>> query(String purpose, String sql) {
    return call(
        purpose,
        () -> {
          try (Statement statement = connection().createStatement()) {
            statement.setEscapeProcessing(false);
            return statement.execute(sql) ? rowsOf(statement.getResultSet()) : List.of();
          }
        });
  }

  private static List<List<String>> rowsOf(ResultSet result) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    int width = result.getMetaData().getColumnCount();
    while (result.next()) {
      List<String> row = new ArrayList<>();
      for (int i = 1; i <= width; i++) {
        row.add(Objects.requireNonNullElse(result.getString(i), ""));
      }
      rows.add(row);
    }
    return rows;
  }

  private static <R> R call(String purpose, Call<R> call) {
    try {
      return call.run();
    } catch (SQLException e) {
      throw failed(purpose, e);
    }
  }

  /// An error that the source has not sent means that the connection is unusable.
  private static SqlError failed(String purpose, SQLException cause) {
    ServerErrorMessage sent = sentBySource(cause);
    return new SqlError(
            Objects.requireNonNullElse(
                sent == null ? null : sent.getSQLState(), SqlState.CONNECTION_FAILURE),
            "could not %s on the publisher: %s".formatted(purpose, messageOf(cause)))
        .withDetail(sent == null ? null : sent.getDetail());
  }

  private static @Nullable ServerErrorMessage sentBySource(SQLException cause) {
    return cause instanceof PSQLException error ? error.getServerErrorMessage() : null;
  }

  private static String messageOf(SQLException cause) {
    ServerErrorMessage sent = sentBySource(cause);
    if (sent != null) {
      return String.valueOf(sent.getMessage());
    }
    return cause.getMessage() + (cause.getCause() instanceof IOException io ? " (" + io + ")" : "");
  }

  @Override
  public long bytesReceived() {
    return received.get();
  }

  /// Closes the sockets, because closing the driver's connection writes, and so may block.
  @Override
  public void close() {
    closed = true;
    for (Socket socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        log.atDebug().addKeyValue("problem", e.getMessage()).log("a source's socket did not close");
      }
    }
  }
}
