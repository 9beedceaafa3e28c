package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.schema.ViewRefresh;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Repeats one side's refreshes of materialized views on the other, because no stream carries them.
/// A view that was not refreshed stays as it is, since it may be a snapshot.
///
/// PostgreSQL stores, for each side, the versions of its views that the other side has caught up
/// with.
final class MaterializedViews {
  /// A view reads more relations, directly or not, than each view that it reads.
  private static final String SOURCES_FIRST =
      """
      with recursive reads (view, relation) as (
        select oid, oid from pg_class where relkind = 'm'
        union
        select view, d.refobjid from reads join pg_rewrite r on r.ev_class = relation
          join pg_depend d on d.classid = 'pg_rewrite'::regclass and d.objid = r.oid
            and d.refclassid = 'pg_class'::regclass)
      select n.nspname || '.' || c.relname
      from reads join pg_class c on c.oid = view join pg_namespace n on n.oid = c.relnamespace
      group by c.oid, 1 order by count(*), c.oid
      """;

  private static final String LABELS = "select schemaname || '.' || matviewname from pg_matviews";

  private static final String DIGEST =
      """
      select coalesce(sum(('x' || left(md5(row(v.*)::text), 15))::bit(60)::bigint), 0) from
      """;

  /// @param version its storage, a slash, and the digest of its rows
  private record View(String sql, boolean populated, String version) {
    boolean isRefreshedSince(@Nullable String recorded) {
      return recorded == null || !recorded.endsWith(version.substring(version.indexOf('/')));
    }
  }

  private final Migration migration;
  private final Side from;
  private final Side to;
  private final StepListener listener;

  MaterializedViews(Migration migration, Side from, StepListener listener) {
    this.migration = migration;
    this.from = from;
    this.to = from.other();
    this.listener = listener;
  }

  /// Records that the other side's views are, or will be computed, no older than this side's.
  static void recordVersions(Database side, StoredState source) {
    record(side.side(), read(side, source.list(list(side.side()))), source);
  }

  private static void record(Side side, Map<String, View> views, StoredState source) {
    Map<String, String> versions = new TreeMap<>();
    views.forEach((label, view) -> versions.put(label, view.version()));
    source.update(list(side), source.list(list(side)), versions);
  }

  private static String list(Side side) {
    return "views of " + side.key();
  }

  /// Each refresh gives a view new storage in Halcyon. In PostgreSQL a concurrent one does not, but
  /// each updates the view's row in `pg_class`. Maintenance does so too, so the rows of such a view
  /// decide.
  private static Map<String, View> read(Database database, Map<String, String> recorded) {
    Map<String, View> views = new HashMap<>();
    for (Fields row :
        database.query(
            """
            select n.nspname, c.relname, c.relispopulated, c.oid || ' ' || c.%s::text,
              has_table_privilege(c.oid, 'select') and has_schema_privilege(n.oid, 'usage')
            from pg_class c join pg_namespace n on n.oid = c.relnamespace where c.relkind = 'm'
            """
                .formatted(database.side() == Side.SOURCE ? "xmin" : "relfilenode"))) {
      String label = row.text(0) + "." + row.text(1);
      String sql = Sql.name(row.text(0), row.text(1));
      String storage = row.text(3);
      String version = recorded.getOrDefault(label, "");
      if (!version.startsWith(storage + "/")) {
        boolean readable = row.flag(2) && row.flag(4);
        version = storage + "/" + (readable ? database.row(DIGEST + sql + " v").text(0) : storage);
      }
      views.put(label, new View(sql, row.flag(2), version));
    }
    return views;
  }

  /// Refreshes the views that the old side has refreshed since the last time.
  ///
  /// @param catchUp waits until the new side has the transactions that have committed so far
  /// @param limit bounds each refresh; null while the old side takes writes
  void repeatRefreshes(Runnable catchUp, @Nullable Duration limit) {
    if (!migration.database(from).hasRows(LABELS)) {
      return;
    }
    StoredState source = migration.state(Side.SOURCE);
    Map<String, String> recorded = source.list(list(from));
    Map<String, View> views = read(migration.database(from), recorded);
    Set<String> present = Set.copyOf(migration.database(to).texts(LABELS));
    List<String> due =
        source.database().texts(SOURCES_FIRST).stream()
            .filter(present::contains)
            .filter(label ->
                views.containsKey(label) && views.get(label).isRefreshedSince(recorded.get(label)))
            .toList();
    if (!due.isEmpty()) {
      catchUp.run();
      due.forEach(label -> refresh(label, Objects.requireNonNull(views.get(label)), limit));
    }
    recordVersions(migration.database(to), source);
    record(from, views, source);
  }

  /// A rollback goes on after a failure, so that PostgreSQL can always be opened.
  private void refresh(String label, View view, @Nullable Duration limit) {
    listener.step("refreshing the materialized view %s in %s".formatted(label, to.product()));
    try (Database session = Database.open(migration.database(to).address())) {
      if (limit != null) {
        session.limitStatements(limit);
      }
      session.execute("set row_security = on");
      if (to == Side.SOURCE && session.isSuperuser()) {
        // The fence refuses the DDL of other sessions.
        session.execute("set session_replication_role = replica");
      }
      ViewRefresh.run(
          migration.database(Side.TARGET),
          session,
          label,
          "refresh materialized view " + view.sql() + (view.populated() ? "" : " with no data"));
    } catch (MigrationException e) {
      String problem =
          "the materialized view %s is older in %s than in %s, and cannot be refreshed: %s"
              .formatted(label, to.product(), from.product(), e.reason());
      if (to == Side.TARGET || e.isTransient()) {
        throw new MigrationException(problem, e);
      }
      listener.step(problem);
    }
  }
}
