package io.halcyon.sql.engine;

import io.halcyon.sql.bind.RelationDescriptor;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.session.SessionContext;
import io.halcyon.sql.table.TableLayout;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Layouts of the tables of one version of the catalog, made when they are first asked for.
/// Thread-safe.
final class LayoutCache {
  private final CatalogView view;
  private final SessionContext session;
  private final Map<Integer, TableLayout> layouts;
  private final Map<Integer, LayoutCache> byDatabase = new ConcurrentHashMap<>();

  /// @param session whose settings texts in the catalog are read with
  LayoutCache(CatalogSnapshot snapshot, SessionContext session) {
    this(snapshot, session, new ConcurrentHashMap<>());
  }

  private LayoutCache(
      CatalogSnapshot snapshot, SessionContext session, Map<Integer, TableLayout> layouts) {
    this.layouts = layouts;
    this.view = new CatalogView(snapshot, List.of("public"), Map.of());
    this.session = session;
  }

  /// Returns layouts for a changed version of the catalog; those of tables that are the same are
  /// kept.
  LayoutCache over(CatalogSnapshot changed) {
    LayoutCache other = new LayoutCache(changed, session);
    layouts.forEach((id, layout) -> {
      if (layout.table().equals(changed.find(id))) {
        other.layouts.put(id, layout);
      }
    });
    return other;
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
            database, id -> new LayoutCache(snapshot().in(id), session, layouts));
  }

  CatalogSnapshot snapshot() {
    return view.snapshot();
  }

  TableLayout layout(long id) {
    return layouts.computeIfAbsent((int) id, known -> make(view.snapshot().table(known)));
  }

  /// Returns the layout of a table that may differ from the catalog's; it is not kept.
  TableLayout make(TableDescriptor table) {
    RelationDescriptor relation = table.relation(view.snapshot().schemaName(table.schema()));
    return TableLayout.of(table, RowExpressions.over(view, session, relation), session);
  }
}
