package io.halcyon.sql.pgcatalog;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.JoinAccess;
import io.halcyon.sql.access.RowLocker;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SequenceAccess.SequencePosition;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.Conjunction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.index.IndexedTable;
import io.halcyon.sql.statistics.TableProfile;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.DoublePredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads system tables, and delegates all other tables to storage. An instance serves one
/// statement.
public final class SystemTables implements Tables {
  private static final List<SystemTable> ALL =
      ServiceLoader.load(SystemTableProvider.class, SystemTables.class.getClassLoader()).stream()
          .flatMap(provider -> provider.get().tables().stream())
          .toList();
  private static final Map<Long, SystemTable> BY_ID = new HashMap<>();
  private static final Map<String, Map<String, RelationDescriptor>> BY_NAME = new HashMap<>();

  static {
    if (ALL.isEmpty()) {
      throw new IllegalStateException(
          "the class path lacks META-INF/services/"
              + SystemTableProvider.class.getName()
              + "; a merged jar must keep Halcyon's service files");
    }
    for (SystemTable table : ALL) {
      RelationDescriptor relation = table.relation();
      BY_ID.put(relation.id(), table);
      BY_NAME
          .computeIfAbsent(relation.schema(), _ -> new HashMap<>())
          .put(relation.name(), relation);
    }
  }

  private final Tables stored;
  private final Supplier<CatalogSnapshot> catalog;
  // Caches the rows of each table read, because a join may open a table repeatedly.
  private final Map<Long, Batch> read = new HashMap<>();
  private final Set<Long> opened = new HashSet<>();

  /// @param stored reads all other tables
  public SystemTables(Tables stored, Supplier<CatalogSnapshot> catalog) {
    this.stored = stored;
    this.catalog = catalog;
  }

  public static List<SystemTable> all() {
    return ALL;
  }

  /// @param name a name in `pg_catalog` if it begins with `pg_`, otherwise in `information_schema`
  public static SystemTable named(String name) {
    String schema = name.startsWith("pg_") ? "pg_catalog" : "information_schema";
    RelationDescriptor relation =
        Objects.requireNonNull(BY_NAME.getOrDefault(schema, Map.of()).get(name), name);
    return Objects.requireNonNull(BY_ID.get(relation.id()));
  }

  /// Returns a system table by its OID; null if there is none.
  public static @Nullable RelationDescriptor find(long oid) {
    SystemTable table = BY_ID.get(oid);
    return table == null ? null : table.relation();
  }

  /// Returns whether `PUBLIC` may read a system table. The others hold password verifiers.
  public static boolean isPublic(String table) {
    return !table.equals("pg_authid") && !table.equals("pg_shadow");
  }

  /// Returns all system tables, by schema and name.
  public static Map<String, Map<String, RelationDescriptor>> byName() {
    return BY_NAME;
  }

  @Override
  public TableProfile profile(RelationDescriptor relation) {
    return stored.profile(relation);
  }

  @Override
  public IndexedTable indexes(RelationDescriptor relation) {
    return stored.indexes(relation);
  }

  @Override
  public PartitionScheme partitions(TableDescriptor table) {
    return stored.partitions(table);
  }

  @Override
  public boolean readsFreely() {
    return stored.readsFreely();
  }

  @Override
  public @Nullable BatchSource openJoined(JoinAccess access, EvaluationContext context) {
    return stored.openJoined(access, context);
  }

  @Override
  public BatchSource openWhile(
      TableAccess access, AccessPath path, DoublePredicate goesOn, EvaluationContext context) {
    return access.relation().kind().computed()
        ? open(access, path, context)
        : stored.openWhile(access, path, goesOn, context);
  }

  @Override
  public BatchSource openGrouped(
      TableAccess access, AccessPath path, GroupStates groups, EvaluationContext context) {
    return access.relation().kind().computed()
        ? open(access, path, context)
        : stored.openGrouped(access, path, groups, context);
  }

  @Override
  public BatchSource openRanked(
      TableAccess access, AccessPath path, TopN topN, EvaluationContext context) {
    return access.relation().kind().computed()
        ? open(access, path, context)
        : stored.openRanked(access, path, topN, context);
  }

  @Override
  public boolean takes(TableAccess.RowLock lock) {
    return stored.takes(lock);
  }

  @Override
  public boolean locksOnRead(TableAccess access) {
    return stored.locksOnRead(access);
  }

  @Override
  public RowLocker locker(TableAccess access, EvaluationContext context) {
    return stored.locker(access, context);
  }

  @Override
  public BatchSource open(TableAccess access, AccessPath path, EvaluationContext context) {
    RelationDescriptor relation = access.relation();
    if (!relation.kind().computed()) {
      return stored.open(access, path, context);
    }
    List<OutputColumn> columns = relation.outputs();
    Batch rows = candidates(access, context);
    if (rows.size() > 0) {
      rows = Conjunction.folded(access.conditions(), columns.size(), context).filter(rows, context);
    }
    List<Vector> wanted = new ArrayList<>();
    for (int column : access.columns()) {
      wanted.add(rows.columns().get(column));
    }
    return BatchSource.of(new Batch(rows.size(), wanted));
  }

  /// Returns at least the rows that meet a scan's conditions. Only a table's first scan builds just
  /// those, because many may follow.
  private Batch candidates(TableAccess access, EvaluationContext context) {
    long id = access.relation().id();
    Batch rows = read.get(id);
    if (rows == null) {
      var conditions =
          new ScanConditions(opened.add(id) ? access.conditions() : List.of(), context);
      rows = Batches.of(rows(id, context.session(), conditions), access.relation().outputs());
      if (!conditions.wereTested()) {
        read.put(id, rows);
      }
    }
    return rows;
  }

  private List<@Nullable Object[]> rows(
      long id, SessionContext session, ScanConditions conditions) {
    SystemTable table = BY_ID.get(id);
    if (table != null) {
      return table.rows(catalog.get(), session, conditions);
    }
    SequencePosition position = session.services().sequences().position(id);
    return List.<@Nullable Object[]>of(new Object[] {position.last(), 0L, position.called()});
  }

  /// Returns the catalog view in which stored SQL is resolved. It is the same for every reader.
  public static CatalogView viewForStoredSql(CatalogSnapshot catalog) {
    return new CatalogView(catalog, SessionContext.FOR_TEXTS.searchPath(), byName());
  }
}
