package io.halcyon.sql.engine;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.encoding.MissingValues;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.maintenance.SqlErasure;
import io.halcyon.sql.engine.session.DistributedEngineSession;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.memory.PreparedMemory;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.SilentClient;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.SuperuserStatus;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.storage.TransactionOptions.Scope;
import io.halcyon.sql.text.scalar.Calendar;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;

/// The schema changes of an erasure. Each runs in a new session of the table's owner, because it
/// may run that role's code, and does nothing if the table is gone. Calls block, and throw a {@link
/// SqlError} that names the table.
///
/// @param sessions opens a session in a database
record ErasureDdl(
    CatalogCache catalogs, IntFunction<DistributedEngineSession> sessions, PhysicalClock clock)
    implements SqlErasure.Ddl {
  /// Other statements queue behind DDL that waits, so it gives up, and the erasure tries again. A
  /// stale read could return deleted rows.
  private static final Map<String, String> SETTINGS =
      Map.of(
          "lock_timeout",
          "5s",
          "default_transaction_read_only",
          "off",
          SettingValues.MAX_STALENESS,
          "0");

  private static final String DIFFERS = "U0001";

  /// The classes of SQLSTATEs after which a comparison may succeed if it is repeated.
  private static final Set<String> TRANSIENT = Set.of("08", "40", "57", "58", "72");

  private interface Work {
    /// @param name the table's qualified name
    void run(SqlSession session, DistributedEngineSession engine, String name);
  }

  @Override
  public void refresh(int id) {
    CatalogSnapshot catalog = catalogs.current();
    if (catalog.find(id) instanceof TableDescriptor view
        && view.materialized() != null
        && view.materialized().populated()) {
      asOwner(
          view,
          catalog,
          "materialized view",
          (session, _, name) -> run("REFRESH MATERIALIZED VIEW " + name, session));
    }
  }

  @Override
  public Optional<String> staleness(int id) {
    CatalogSnapshot catalog = catalogs.current();
    if (!(catalog.find(id) instanceof TableDescriptor view)) {
      return Optional.empty();
    }
    List<String> reasons = new ArrayList<>();
    asOwner(
        view,
        catalog,
        "materialized view",
        (session, _, _) -> {
          try {
            run(comparison(id), session);
          } catch (SqlError e) {
            if (!e.isRaised() && TRANSIENT.contains(e.sqlState().substring(0, 2))) {
              throw e;
            }
            // The message of another error could quote deleted data, and would be audited.
            reasons.add(
                e.sqlState().equals(DIFFERS)
                    ? "a refresh would change its rows"
                    : "its query fails with SQLSTATE " + e.sqlState());
          }
        });
    return reasons.stream().findFirst();
  }

  /// Fails unless the view with an OID has the rows of its query. It compares their texts, because
  /// not every type has an equality, and equal values can differ.
  private static String comparison(int oid) {
    return """
    BEGIN READ ONLY;
    SET LOCAL extra_float_digits = 1;
    DO $$
    DECLARE
      differs boolean;
    BEGIN
      EXECUTE 'SELECT EXISTS (SELECT FROM (SELECT pg_catalog.md5(ROW(v.*)::text), 1 FROM '
        || %1$d::regclass::text || ' v UNION ALL SELECT pg_catalog.md5(ROW(q.*)::text), -1 FROM ('
        || pg_catalog.rtrim(pg_catalog.pg_get_viewdef(%1$d::oid), ';')
        || ') q) both_sides (digest, n) GROUP BY digest HAVING pg_catalog.sum(n) <> 0)'
        INTO differs;
      IF differs THEN
        RAISE SQLSTATE '%2$s';
      END IF;
    END $$;
    COMMIT
    """
        .formatted(oid, DIFFERS);
  }

  @Override
  public void retrain(int id) {
    CatalogSnapshot catalog = catalogs.current();
    if (!(catalog.find(id) instanceof TableDescriptor table)) {
      return;
    }
    for (IndexDescriptor index : table.indexes()) {
      if (index.vector() != null) {
        String name = QuotedName.joined(List.of(catalog.schemaName(table.schema()), index.name()));
        asOwner(
            table,
            catalog,
            "vector index " + QuotedName.of(index.name()) + " of table",
            (session, _, _) -> run("REINDEX INDEX " + name, session));
      }
    }
  }

  @Override
  public boolean removeUnused(MissingValues values, TableDescriptor scanned) {
    CatalogSnapshot catalog = catalogs.current();
    if (!(catalog.find(scanned.id()) instanceof TableDescriptor known)) {
      return true;
    }
    boolean[] removed = {false};
    asOwner(
        known,
        catalog,
        "the former default of a column of table",
        (session, engine, name) -> {
          run("BEGIN; LOCK TABLE ONLY " + name, session);
          EngineTransaction transaction =
              engine.transactionForJob(session.context(), Scope.EXPLICIT);
          removed[0] = engine.scope().call(() -> remove(values, scanned, transaction));
          run("COMMIT", session);
        });
    return removed[0];
  }

  private static boolean remove(
      MissingValues values, TableDescriptor scanned, EngineTransaction transaction) {
    transaction.catalog().beginDdl();
    if (!(transaction.snapshot().find(scanned.id()) instanceof TableDescriptor table)
        || table.storage() != scanned.storage()) {
      return false;
    }
    transaction.edit().put(values.withoutUnused(table).next());
    transaction.catalogChanged();
    return true;
  }

  private static void run(String sql, SqlSession session) {
    session.query(sql, SilentClient.INSTANCE);
  }

  private void asOwner(TableDescriptor table, CatalogSnapshot catalog, String what, Work work) {
    DatabaseDescriptor database = catalog.in(catalog.databaseOf(table)).database();
    String owner = catalog.owner(table.id()).name();
    String name = QuotedName.joined(List.of(catalog.schemaName(table.schema()), table.name()));
    // A view's query may depend on the search path or the time zone, for example.
    Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    values.putAll(SessionStartup.settingsOf(catalog, database, catalog.owner(table.id())));
    values.putAll(SETTINGS);
    Settings settings = new Settings(owner, values);
    settings.locale(database.collation());
    DistributedEngineSession engine = sessions.apply(database.id());
    try (SqlSession session =
        new SqlSession(
            engine,
            settings,
            new Identity(owner, database.name(), database.id(), 0, true, AuditAndQuotaHook.NONE),
            () -> Calendar.ofUnixMicros(clock.wallMicros()),
            Timeouts.NEVER,
            Sessions.NONE,
            PreparedMemory.ofHeap())) {
      SuperuserStatus.follow(session, catalog);
      work.run(session, engine, name);
    } catch (SqlError e) {
      throw new SqlError(
          e.sqlState(),
          "%s %s.%s may still hold deleted data: %s"
              .formatted(what, QuotedName.of(database.name()), name, e.message()));
    }
  }
}
