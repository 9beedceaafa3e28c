package io.halcyon.sql.engine.catalog;

import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.IdMap;
import io.halcyon.sql.catalog.InvalidIndexes;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.table.TableLayout;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Caches the table layouts of one catalog version, and builds them on first use. The layouts of a
/// full catalog would not fit in the heap, so the collector discards the unused ones. Thread-safe.
public final class LayoutCache {
  private final CatalogView view;
  private final SessionContext session;
  private final LongSupplier firstAfterMigration;
  private final IdMap<SoftReference<TableLayout>> inherited;
  private final AtomicReference<IdMap<SoftReference<TableLayout>>> layouts;
  private final Map<Integer, LayoutCache> byDatabase = new ConcurrentHashMap<>();

  /// @param session supplies the settings for parsing the SQL texts in the catalog
  public LayoutCache(CatalogSnapshot snapshot, SessionContext session) {
    this(snapshot, session, () -> 0);
  }

  /// @param firstAfterMigration supplies the catalog version below which an earlier release has
  ///   computed the index entries
  LayoutCache(CatalogSnapshot snapshot, SessionContext session, LongSupplier firstAfterMigration) {
    this(
        snapshot,
        session,
        firstAfterMigration,
        new AtomicReference<>(IdMap.empty()),
        IdMap.empty());
  }

  private LayoutCache(
      CatalogSnapshot snapshot,
      SessionContext session,
      LongSupplier firstAfterMigration,
      AtomicReference<IdMap<SoftReference<TableLayout>>> layouts,
      IdMap<SoftReference<TableLayout>> inherited) {
    this.firstAfterMigration = firstAfterMigration;
    this.inherited = inherited;
    this.layouts = layouts;
    this.view = new CatalogView(snapshot, List.of("public"), Map.of());
    this.session = session;
  }

  /// Returns a cache for a changed catalog version. It reuses the layouts of unchanged tables.
  public LayoutCache updatedTo(CatalogSnapshot changed) {
    IdMap<SoftReference<TableLayout>> kept = cached();
    for (int id : snapshot().changedIds(changed)) {
      TableLayout layout = find(kept, id);
      if (layout == null || !layout.table().equals(changed.find(id))) {
        kept = kept.with(id, null);
      }
    }
    return new LayoutCache(
        changed, session, firstAfterMigration, new AtomicReference<>(kept), IdMap.empty());
  }

  /// Like {@link #updatedTo}, for an uncommitted version. Tables are compared only when they are
  /// used, so that each statement of a migration does not pay for all earlier ones.
  public LayoutCache editedAs(CatalogSnapshot changed) {
    return new LayoutCache(
        changed, session, firstAfterMigration, new AtomicReference<>(IdMap.empty()), cached());
  }

  private IdMap<SoftReference<TableLayout>> cached() {
    return Objects.requireNonNull(layouts.get());
  }

  /// Returns this cache as seen from a database; the same object each time. Get layouts from the
  /// result, because a table's SQL texts are resolved in its own database.
  ///
  /// @throws io.halcyon.sql.error.SqlError 3D000 if there is no such database
  public LayoutCache inDatabase(int database) {
    LayoutCache known = byDatabase.get(database);
    return known != null
        ? known
        : byDatabase.computeIfAbsent(
            database,
            id ->
                new LayoutCache(
                    snapshot().in(id), session, firstAfterMigration, layouts, inherited));
  }

  public CatalogSnapshot snapshot() {
    return view.snapshot();
  }

  public TableLayout layout(long id) {
    int table = (int) id;
    TableLayout known = find(cached(), table);
    if (known != null) {
      return known;
    }
    TableDescriptor current = snapshot().table(table);
    if (snapshot().version() < firstAfterMigration.getAsLong()) {
      current = InvalidIndexes.invalidated(current);
    }
    TableLayout old = find(inherited, table);
    TableLayout made = old != null && old.table().equals(current) ? old : build(current);
    return Objects.requireNonNullElse(
        find(
            layouts.updateAndGet(
                all -> find(all, table) == null ? all.with(table, new SoftReference<>(made)) : all),
            table),
        made);
  }

  private static @Nullable TableLayout find(IdMap<SoftReference<TableLayout>> all, int table) {
    SoftReference<TableLayout> reference = all.find(table);
    return reference == null ? null : reference.get();
  }

  /// Builds an uncached layout for a descriptor that may differ from the catalog's.
  public TableLayout build(TableDescriptor table) {
    RelationDescriptor relation = table.relation(view.snapshot().schemaName(table.schema()));
    return TableLayout.of(table, RowExpressions.over(view, session, relation), session, snapshot());
  }
}
