package io.halcyon.sql.engine;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Tenants;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.monitor.StatisticsSource;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.ReusableStatement;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.SuperuserStatus;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.value.Batch;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// A session over keys in memory, with what its client is told.
public final class SessionRunner implements Client {
  private final List<OutputColumn> columns = new ArrayList<>();
  private final List<List<@Nullable String>> texts = new ArrayList<>();
  public final List<String> notices = new ArrayList<>();
  public final InMemoryStorage storage;

  /// The last value of each setting that has been reported.
  public final Map<String, String> reported = new HashMap<>();

  /// What the next `COPY FROM` is given.
  public final Queue<byte[]> toCopy = new ArrayDeque<>();

  /// What `COPY TO` has sent.
  public final ByteArrayOutputStream copied = new ByteArrayOutputStream();

  /// Is run at each notice.
  public Runnable noticed = () -> {};

  private final SqlSession session;

  public SessionRunner() {
    this(new InMemoryStorage());
  }

  public SessionRunner(InMemoryStorage storage) {
    this(storage, "test", Map.of());
  }

  /// @param settings that it begins with
  public SessionRunner(InMemoryStorage storage, String user, Map<String, String> settings) {
    this(storage, user, settings, false);
  }

  /// @param proved whether the user has proved who he is
  public SessionRunner(
      InMemoryStorage storage, String user, Map<String, String> settings, boolean proved) {
    this(storage, user, settings, proved, PreparedMemory.ofHeap());
  }

  /// @param memory that it shares with others
  public SessionRunner(PreparedMemory memory, Map<String, String> settings) {
    this(new InMemoryStorage(), "test", settings, false, memory);
  }

  private SessionRunner(
      InMemoryStorage storage,
      String user,
      Map<String, String> settings,
      boolean proved,
      PreparedMemory memory) {
    this(
        storage,
        new DistributedSqlEngine(storage, EngineConfig.DEFAULT, SystemClock.INSTANCE),
        user,
        settings,
        proved,
        memory,
        DatabaseDescriptor.FIRST_ID);
  }

  /// Opens one of several sessions of an engine.
  public SessionRunner(InMemoryStorage storage, DistributedSqlEngine engine, String user) {
    this(
        storage,
        engine,
        user,
        Map.of(),
        false,
        PreparedMemory.ofHeap(),
        DatabaseDescriptor.FIRST_ID);
  }

  /// Opens a session whose new tables are spread, without key blocks. A test needs one if its
  /// subject is a shard key or a token, since all keys of a colocated table have the same token.
  public static SessionRunner spreadingTables() {
    return new SessionRunner(
        new InMemoryStorage(),
        "test",
        Map.of("default_table_placement", "spread", "default_key_blocks", "off"));
  }

  /// Opens a session in another database. `current_database()` still gives the first one's name.
  public static SessionRunner inDatabase(InMemoryStorage storage, String name) {
    var engine = new DistributedSqlEngine(storage, EngineConfig.DEFAULT, SystemClock.INSTANCE);
    int database = storage.readSnapshot(CatalogStore::load).requireDatabase(name).id();
    return new SessionRunner(
        storage, engine, "test", Map.of(), false, PreparedMemory.ofHeap(), database);
  }

  /// Opens a session as a router does, with the settings that are stored for it.
  public static SessionRunner connect(
      InMemoryStorage storage,
      DistributedSqlEngine engine,
      String user,
      String database,
      Map<String, String> requested) {
    SessionStartup startup = engine.admit(database, user, false);
    return new SessionRunner(
        storage,
        engine,
        user,
        startup.settings(requested),
        false,
        PreparedMemory.ofHeap(),
        startup.database().id());
  }

  private SessionRunner(
      InMemoryStorage storage,
      DistributedSqlEngine engine,
      String user,
      Map<String, String> settings,
      boolean proved,
      PreparedMemory memory,
      int database) {
    this.storage = storage;
    CatalogSnapshot catalog = storage.readSnapshot(CatalogStore::load);
    session =
        new SqlSession(
            engine.open(database),
            new Settings(user, settings),
            new Identity(
                user,
                "halcyon",
                database,
                1,
                proved,
                AuditAndQuotaHook.NONE,
                ClientConnection.local(),
                Tenants.of(catalog, database, user)),
            () -> 0,
            Timeouts.NEVER,
            new Sessions() {
              @Override
              public StatisticsSource statistics() {
                return engine.counters();
              }
            },
            memory);
    SuperuserStatus.follow(session, catalog);
    session.statistics().countIn(engine.counters(), engine::cachedCatalog);
  }

  public SqlSession session() {
    return session;
  }

  public void close() {
    session.close();
  }

  /// Runs a text. Returns its rows, each as its texts with commas between.
  public List<String> run(String sql) {
    texts.clear();
    session.query(sql, this);
    return lines();
  }

  /// Runs a kept statement without parameters. Returns its rows, likewise.
  ///
  /// @param between happens when it has been prepared, before it runs
  public List<String> run(ReusableStatement statement, Runnable between) {
    texts.clear();
    statement.run(
        session,
        _ -> {
          between.run();
          return new @Nullable Object[0];
        },
        0,
        this);
    return lines();
  }

  private List<String> lines() {
    return texts.stream()
        .map(row ->
            String.join(",", row.stream().map(cell -> cell == null ? "NULL" : cell).toList()))
        .toList();
  }

  /// Runs a text. Returns what the client is told, or the error.
  public Answer ask(String sql) {
    texts.clear();
    columns.clear();
    try {
      session.query(sql, this);
    } catch (SqlError error) {
      return Answer.failed(
          new Answer.Failure(
              error.sqlState(),
              error.position(sql),
              error.message(),
              error.detail(),
              error.hint()));
    } catch (RuntimeException | StackOverflowError broken) {
      session.onStatementFailed();
      return Answer.failed(new Answer.Failure("XX000", 0, broken.toString(), null, null));
    }
    List<String> described = new ArrayList<>();
    for (OutputColumn column : columns) {
      described.add(column.name() + " " + TypeNames.display(column.type(), column.modifier()));
    }
    return new Answer(described, List.copyOf(texts), null);
  }

  /// Runs a text. Returns the SQLSTATE of its error, or null if it succeeds.
  public @Nullable String sqlState(String sql) {
    Answer.Failure failure = ask(sql).error();
    return failure == null ? null : failure.sqlState();
  }

  @Override
  public void columns(List<OutputColumn> announced) {
    columns.addAll(announced);
  }

  @Override
  public void rows(List<OutputColumn> announced, Batch batch) {
    for (int row = 0; row < batch.size(); row++) {
      List<@Nullable String> cells = new ArrayList<>();
      for (int i = 0; i < announced.size(); i++) {
        Object value = batch.columns().get(i).get(row);
        cells.add(
            value == null
                ? null
                : TextFormats.write(announced.get(i).type(), value, session.context()));
      }
      texts.add(cells);
    }
  }

  @Override
  public void done(String tag) {}

  @Override
  public void emptyQuery() {}

  @Override
  public void notice(String severity, SqlError notice) {
    noticed.run();
    String detail = notice.detail();
    notices.add(severity + ": " + notice.getMessage() + (detail == null ? "" : "\n" + detail));
  }

  @Override
  public void setting(String name, String value) {
    reported.put(name, value);
  }

  @Override
  public void copyIn(int columns, boolean binary) {}

  @Override
  public byte @Nullable [] copyData() {
    return toCopy.poll();
  }

  @Override
  public void copyOut(int columns, boolean binary) {}

  @Override
  public void copyData(List<byte[]> rows) {
    rows.forEach(copied::writeBytes);
  }

  @Override
  public void copyDone() {}
}
