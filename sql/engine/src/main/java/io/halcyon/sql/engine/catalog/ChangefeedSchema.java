package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.deparse.CatalogNames;
import io.halcyon.sql.table.ChangefeedRowDecoder;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The tables of one version of the catalog, for change feeds. Thread-safe.
public final class ChangefeedSchema {
  private final LayoutCache layouts;

  ChangefeedSchema(LayoutCache layouts) {
    this.layouts = layouts;
  }

  /// Returns the stored key that is written by every catalog change and by nothing else. It sorts
  /// before the keys of all rows.
  public static byte[] versionKey() {
    return CatalogStore.versionKey();
  }

  public LayoutCache layouts() {
    return layouts;
  }

  public CatalogSnapshot catalog() {
    return layouts.snapshot();
  }

  /// Returns the table with a SQL name: `orders`, `sales.orders`, or `shop.sales.orders` for a
  /// table outside the first database.
  ///
  /// @throws SqlError if the relation does not exist or is not a table
  public ChangefeedRowDecoder tableNamed(String name) {
    List<String> parts = QuotedName.parts(name);
    Relation found = find(parts);
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE, "relation \"%s\" does not exist".formatted(name));
    }
    if (!(found instanceof TableDescriptor table)) {
      throw new SqlError(SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a table".formatted(name));
    }
    return changefeedTable(table);
  }

  /// As {@link #tableNamed}, but returns null if no table has the name.
  public @Nullable ChangefeedRowDecoder findTable(String name) {
    List<String> parts = QuotedName.parts(name);
    boolean hasDatabase = parts.size() < 3 || catalog().database(parts.getFirst()) != null;
    return hasDatabase && find(parts) instanceof TableDescriptor table
        ? changefeedTable(table)
        : null;
  }

  private @Nullable Relation find(List<String> name) {
    CatalogSnapshot seen = catalog().in(catalog().databaseNamedIn(name).id());
    return new CatalogView(seen, List.of("public"), Map.of()).find(name);
  }

  /// Returns a table by its id; null if there is none.
  public @Nullable ChangefeedRowDecoder table(int id) {
    return layouts.snapshot().find(id) instanceof TableDescriptor table
        ? changefeedTable(table)
        : null;
  }

  private ChangefeedRowDecoder changefeedTable(TableDescriptor table) {
    LayoutCache own = layouts.inDatabase(catalog().databaseOf(table));
    DatabaseDescriptor database = own.snapshot().database();
    String schema = catalog().schemaName(table.schema());
    String name =
        database.id() == DatabaseDescriptor.FIRST_ID
            ? QuotedName.along(List.of("public"), schema, table.name())
            : QuotedName.joined(List.of(database.name(), schema, table.name()));
    return new ChangefeedRowDecoder(
        own.layout(table.id()), name, CatalogNames.of(own.snapshot(), SessionContext.FOR_TEXTS));
  }
}
