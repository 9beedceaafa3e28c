package io.halcyon.sql.ddl.expression;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.bind.Collations;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides which collations columns, domains, views and indexes are stored with.
public record StoredCollations(CatalogView view) {

  /// Returns the type of a column or domain, with any `COLLATE` clause among its constraints
  /// applied.
  public SqlType declared(SqlType type, List<Constraint> constraints) {
    SqlType named = null;
    for (Constraint constraint : constraints) {
      if (constraint.body() instanceof Constraint.Collation(var name)) {
        if (named != null) {
          throw new SqlError(
              SqlState.SYNTAX_ERROR, "multiple COLLATE clauses not allowed", constraint.at());
        }
        named = new Collations(view).named(type, name, constraint.at());
      }
    }
    return stored(named == null ? type : named);
  }

  /// Returns the stored type of a column that is derived from a query's output column.
  public SqlType derived(SqlType type, String column) {
    if (Collation.INDETERMINATE.equals(type.collation())) {
      throw Collation.indeterminate("column \"%s\"".formatted(column));
    }
    return stored(type);
  }

  public Map<Integer, Collation> ofView(List<String> names, List<OutputColumn> columns) {
    Map<Integer, Collation> collations = new HashMap<>();
    for (int i = 0; i < columns.size(); i++) {
      SqlType type = columns.get(i).type();
      Collation collation =
          type.collation() == null ? null : derived(type, names.get(i)).collation();
      if (collation != null) {
        collations.put(i, collation);
      }
    }
    return collations;
  }

  /// Returns a type with the current version of its collation.
  public SqlType stored(SqlType type) {
    Collation collation = new Collations(view).orDefault(type).implicitlyCollated().collation();
    if (collation == null || collation.equals(Collation.DEFAULT)) {
      return type.collated(null);
    }
    return type.collated(collation.refreshed());
  }

  /// Returns the index key part with the collation of the `wanted` type.
  public IndexDescriptor.Part ofPart(
      IndexDescriptor.Part part, SqlType wanted, TableDescriptor table) {
    if (Collation.INDETERMINATE.equals(wanted.collation())) {
      throw Collation.indeterminate("index expression");
    }
    Collation collation = wanted.collation();
    boolean inherited =
        part.column() != 0 && isInherited(wanted, table.columnById(part.column()).sqlType());
    return part.collated(collation == null || inherited ? null : collation.refreshed());
  }

  /// A user's collation is recorded even if it sorts like the column's, because it can be dropped.
  private boolean isInherited(SqlType wanted, SqlType column) {
    Collation named = wanted.collation();
    return column.collatesLike(wanted)
        && (named == null
            || !(view.snapshot().find(named.oid()) instanceof CollationDescriptor own)
            || own.matches(column.collation()));
  }

  /// Returns the table with the current versions of its collations. Its keys must be about to be
  /// rewritten.
  public static TableDescriptor refreshed(TableDescriptor table) {
    return table
        .withColumns(
            Lists.map(table.columns(), each -> each.collated(refreshed(each.collation()))),
            table.nextColumn())
        .withIndexes(
            Lists.map(
                table.indexes(),
                index ->
                    index.withParts(
                        Lists.map(
                            index.parts(), each -> each.collated(refreshed(each.collation()))))),
            table.nextIndex());
  }

  private static @Nullable Collation refreshed(@Nullable Collation collation) {
    return collation == null ? null : collation.refreshed();
  }
}
