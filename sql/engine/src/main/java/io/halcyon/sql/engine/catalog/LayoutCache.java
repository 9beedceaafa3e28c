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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/// Caches the table layouts of one catalog version, and builds them on first use. Thread-safe.
public final class LayoutCache {
  private final CatalogView view;
  private final SessionContext session;
  private final LongSupplier firstAfterMigration;
  private final IdMap<TableLayout> inherited;
  private final AtomicReference<IdMap<TableLayout>> layouts;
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
      AtomicReference<IdMap<TableLayout>> layouts,
      IdMap<TableLayout> inherited) {
    this.firstAfterMigration = firstAfterMigration;
    this.inherited = inherited;
    this.layouts = layouts;
    this.view = new CatalogView(snapshot, List.of("public"), Map.of());
    this.session = session;
  }

  /// Returns a cache for a changed catalog version. It reuses the layouts of unchanged tables.
  public LayoutCache updatedTo(CatalogSnapshot changed) {
    IdMap<TableLayout> kept = cached();
    for (int id : snapshot().changedIds(changed)) {
      TableLayout layout = kept.find(id);
      if (layout != null && !layout.table().equals(changed.find(id))) {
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

  private IdMap<TableLayout> cached() {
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
    TableLayout known = cached().find(table);
    if (known != null) {
      return known;
    }
    TableDescriptor current = snapshot().table(table);
    if (snapshot().version() < firstAfterMigration.getAsLong()) {
      current = InvalidIndexes.invalidated(current);
    }
    TableLayout old = inherited.find(table);
    TableLayout made = old != null && old.table().equals(current) ? old : build(current);
    return layouts
        .updateAndGet(all -> all.containsKey(table) ? all : all.with(table, made))
        .getOrDefault(table, made);
  }

  /// Builds an uncached layout for a descriptor that may differ from the catalog's.
  public TableLayout build(TableDescriptor table) {
    RelationDescriptor relation = table.relation(view.snapshot().schemaName(table.schema()));
    return TableLayout.of(table, RowExpressions.over(view, session, relation), session, snapshot());
  }
}
