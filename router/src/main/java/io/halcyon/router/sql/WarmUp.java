package io.halcyon.router.sql;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SilentClient;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.value.Batch;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warms up a router after its start, so that its first client does not wait while classes and
/// built-in functions load, here and on the nodes. It runs a few statements on temporary tables,
/// and commits that change nothing. It stores no table, and its session is not listed. Thread-safe.
public final class WarmUp implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WarmUp.class);

  /// After this timeout the router becomes ready even if the warm-up has not finished.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The user name that appears in the DDL log.
  private static final String USER = "(warm-up)";

  private static final String SETUP =
      """
      CREATE TEMPORARY TABLE a (id bigint PRIMARY KEY, name varchar(20) NOT NULL UNIQUE,
        price numeric(10, 2) DEFAULT 0 CHECK (price >= 0), at timestamptz DEFAULT now());
      CREATE TEMPORARY TABLE b (id int PRIMARY KEY, a bigint REFERENCES a, note text);
      CREATE INDEX ON b (a);
      INSERT INTO a (id, name) VALUES (1, 'a'), (2, 'b') RETURNING *;
      INSERT INTO b VALUES (1, 1, '') ON CONFLICT (id) DO UPDATE SET note = excluded.note
      """;

  /// Statements that run as a client's do, because autocommit mode and blind writes have code of
  /// their own.
  private static final List<String> AUTOCOMMIT_STATEMENTS =
      List.of(
          "INSERT INTO b VALUES (2, 2, '')",
          "UPDATE a SET price = price + 1 WHERE id = 1",
          "DELETE FROM b WHERE a = 2");

  private static final String QUERIES =
      """
      SELECT * FROM a WHERE id = 1;
      SELECT a.name, count(*), sum(price) FROM a JOIN b ON b.a = a.id
        WHERE a.id IN (1, 2) AND note LIKE '%' GROUP BY a.name ORDER BY 1 LIMIT 10;
      SELECT version(), current_schema(), typname FROM pg_type WHERE oid = 23
      """;

  /// This many keys usually cover shards on all nodes.
  private static final int SCRATCH_KEYS = 16;

  private final SqlServices services;
  private final Storage storage;
  private final AtomicBoolean begun = new AtomicBoolean();
  private final CompletableFuture<Void> over = new CompletableFuture<>();

  private WarmUp(SqlServices services, Storage storage) {
    this.storage = storage;
    this.services = services;
  }

  /// Starts the warm-up on its own thread as soon as the router can route.
  public static WarmUp begin(SqlServices services, Storage storage, ClusterView view) {
    WarmUp warmUp = new WarmUp(services, storage);
    view.onChange(_ -> warmUp.beginIf(view.ready()));
    warmUp.beginIf(view.ready());
    return warmUp;
  }

  private void beginIf(boolean routes) {
    if (routes && begun.compareAndSet(false, true)) {
      var _ = over.completeOnTimeout(null, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      Thread.ofVirtual().name("halcyon-warm-up").start(this::attempt);
    }
  }

  /// Returns whether the warm-up has finished, failed or timed out.
  public boolean isOver() {
    return over.isDone();
  }

  /// Waits for the warm-up to end if it has started, and otherwise prevents it from starting.
  @Override
  public void close() {
    if (begun.getAndSet(true)) {
      over.join();
    }
  }

  private void attempt() {
    try {
      run();
      DescriptorCodec.warmUp();
      commit(1);
      commit(SCRATCH_KEYS);
      log.atInfo().log("SQL is warmed up");
    } catch (SqlError | HalcyonException e) {
      log.atInfo().addKeyValue("why", e.getMessage()).log("SQL was not warmed up");
    } finally {
      // A cluster that serves only key-value clients needs no renewals of the catalog lease.
      services.engine().markIdle();
      over.complete(null);
    }
  }

  private void run() {
    try (SqlSession session =
        services.unlisted(
            new Settings(USER, Map.of()),
            new Identity(
                USER, USER, DatabaseDescriptor.FIRST_ID, 0, false, AuditAndQuotaHook.NONE))) {
      runScript(session, SETUP);
      AUTOCOMMIT_STATEMENTS.forEach(sql -> session.query(sql, SilentClient.INSTANCE));
      runScript(session, QUERIES);
    }
  }

  private static void runScript(SqlSession session, String script) {
    for (Statement statement : Scripts.parse(script).statements()) {
      Prepared prepared = Objects.requireNonNull(session.prepare(statement, List.of()));
      try (Rows rows = session.open(prepared, new Object[0], false)) {
        for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
          write(rows.columns(), batch.row(0), session.context());
        }
      }
      session.commitImplicit(SilentClient.INSTANCE);
    }
  }

  /// Reads, locks and deletes keys that do not exist.
  private void commit(int count) {
    List<byte[]> keys =
        Stream.generate(() ->
                CatalogIndex.SCRATCH
                    .key()
                    .appendInt8(Randomness.identity(), KeyOrder.ASC_NULLS_LAST)
                    .distributedBy(0, Long.BYTES)
                    .toBytes())
            .limit(count)
            .toList();
    storage.update(transaction -> {
      var _ = transaction.get(keys);
      var _ = transaction.lock(keys.subList(0, 1), LockStrength.UPDATE, LockWait.WAIT);
      keys.forEach(transaction::delete);
    });
  }

  private static void write(
      List<OutputColumn> columns, @Nullable Object[] row, SessionContext context) {
    for (int i = 0; i < columns.size(); i++) {
      Object value = row[i];
      if (value != null) {
        var _ = TextFormats.write(columns.get(i).type(), value, context);
      }
    }
  }
}
