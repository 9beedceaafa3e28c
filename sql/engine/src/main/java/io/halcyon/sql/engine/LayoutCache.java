package io.halcyon.sql.engine;

import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.IdMap;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.table.TableLayout;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/// Layouts of the tables of one version of the catalog, made when they are first asked for.
/// Thread-safe.
final class LayoutCache {
  private final CatalogView view;
  private final SessionContext session;
  private final IdMap<TableLayout> inherited;
  private final AtomicReference<IdMap<TableLayout>> layouts;
  private final Map<Integer, LayoutCache> byDatabase = new ConcurrentHashMap<>();

  /// @param session whose settings texts in the catalog are read with
  LayoutCache(CatalogSnapshot snapshot, SessionContext session) {
    this(snapshot, session, new AtomicReference<>(IdMap.empty()), IdMap.empty());
  }

  private LayoutCache(
      CatalogSnapshot snapshot,
      SessionContext session,
      AtomicReference<IdMap<TableLayout>> layouts,
      IdMap<TableLayout> inherited) {
    this.inherited = inherited;
    this.layouts = layouts;
    this.view = new CatalogView(snapshot, List.of("public"), Map.of());
    this.session = session;
  }

  /// Returns layouts for a changed version of the catalog; those of tables that are the same are
  /// kept.
  LayoutCache over(CatalogSnapshot changed) {
    IdMap<TableLayout> kept = cached();
    for (int id : snapshot().changedIds(changed)) {
      TableLayout layout = kept.find(id);
      if (layout != null && !layout.table().equals(changed.find(id))) {
        kept = kept.with(id, null);
      }
    }
    return new LayoutCache(changed, session, new AtomicReference<>(kept), IdMap.empty());
  }

  /// As {@link #over}, for an uncommitted version: tables are compared only when they are used, so
  /// that each statement of a migration does not pay for all before it.
  LayoutCache editedAs(CatalogSnapshot changed) {
    return new LayoutCache(changed, session, new AtomicReference<>(IdMap.empty()), cached());
  }

  private IdMap<TableLayout> cached() {
    return Objects.requireNonNull(layouts.get());
  }

  /// Returns the same as it is seen in a database; the same object each time. Layouts are to be
  /// asked of that: the texts of a table are read with the names of its database.
  ///
  /// @throws io.halcyon.sql.error.SqlError 3D000 if there is no such database
  LayoutCache in(int database) {
    LayoutCache known = byDatabase.get(database);
    return known != null
        ? known
        : byDatabase.computeIfAbsent(
            database, id -> new LayoutCache(snapshot().in(id), session, layouts, inherited));
  }

  CatalogSnapshot snapshot() {
    return view.snapshot();
  }

  TableLayout layout(long id) {
    int table = (int) id;
    TableLayout known = cached().find(table);
    if (known != null) {
      return known;
    }
    TableDescriptor current = snapshot().table(table);
    TableLayout old = inherited.find(table);
    TableLayout made = old != null && old.table().equals(current) ? old : make(current);
    return layouts
        .updateAndGet(all -> all.containsKey(table) ? all : all.with(table, made))
        .getOrDefault(table, made);
  }

  /// Returns the layout of a table that may differ from the catalog's; it is not kept.
  TableLayout make(TableDescriptor table) {
    RelationDescriptor relation = table.relation(view.snapshot().schemaName(table.schema()));
    return TableLayout.of(table, RowExpressions.over(view, session, relation), session);
  }
}
