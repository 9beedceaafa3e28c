package io.halcyon.sql.reference;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.CurrentFields;
import io.halcyon.sql.bind.ExplicitItems;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.printer.Spelling;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Chooses the names that the `FROM` items of a stored statement or expression are printed with. A
/// relation that its author gave no alias goes by its present name, unless another item has that.
/// An instance serves one statement or expression.
final class ItemNames {
  private final CatalogView reader;
  private final @Nullable Relation owner;
  // The name that each item would like, by its stored name.
  private final Map<String, String> wanted = new TreeMap<>();
  private final Map<String, String> chosen = new HashMap<>();
  private final Set<String> commonTables = new HashSet<>();
  // The names that an unqualified reference to a whole row would yield to.
  private final Set<String> columns = new HashSet<>();

  /// @param owner the table that has the expression, if any
  /// @param printing prints the text with a spelling
  ItemNames(
      CatalogView reader,
      @Nullable Relation owner,
      List<String> parameters,
      Function<Spelling, String> printing) {
    this.reader = reader;
    this.owner = owner;
    columns.addAll(parameters);
    var _ = printing.apply(new Survey());
    Set<String> taken = new HashSet<>(Set.of("excluded"));
    if (owner != null) {
      columns.addAll(owner.numberedColumns().values());
      chosen.put(IdName.OWNER, owner.name());
      taken.add(owner.name());
    }
    wanted.forEach((stored, name) -> {
      if (stored.equals(name) && taken.add(name)) {
        chosen.put(stored, name);
      }
    });
    wanted.forEach(
        (stored, name) -> chosen.computeIfAbsent(stored, _ -> ExplicitItems.unused(name, taken)));
  }

  /// Collects the names of a text.
  private final class Survey implements Spelling {
    @Override
    public TableRef.@Nullable Alias alias(TableRef item, TableRef.@Nullable Alias written) {
      if (written != null && written.name() != null) {
        add(written.name(), item instanceof TableRef.Relation table ? table.name() : null);
        columns.addAll(columnAliases(written));
        written.typedColumns().forEach(each -> columns.add(each.name()));
      }
      return written;
    }

    @Override
    public @Nullable String targetAlias(QualifiedName table, @Nullable String written) {
      if (written != null) {
        add(written, table);
      }
      return written;
    }

    @Override
    public void onCommonTable(Query.CommonTable table) {
      commonTables.add(table.name());
      columns.addAll(table.columns());
    }

    @Override
    public List<Query.Item> items(List<Query.Item> written) {
      for (Query.Item item : written) {
        boolean ofItsRow =
            item.label() != null
                && item.expression() instanceof Expression.ColumnRef row
                && row.parts().equals(List.of(item.label(), IdName.WHOLE_ROW));
        if (item.label() != null && !ofItsRow) {
          columns.add(item.label());
        }
      }
      return written;
    }
  }

  private void add(String stored, @Nullable QualifiedName relation) {
    RelationDescriptor found = relation == null ? null : reader.relation(relation.parts());
    IdName id = relation == null ? null : IdName.of(relation.last());
    boolean unaliased = id != null && id.kind() == IdName.Kind.UNALIASED;
    wanted.put(stored, found != null && unaliased ? found.name() : stored);
    if (found != null) {
      found.outputs().forEach(each -> columns.add(each.name()));
    }
  }

  /// Returns the column aliases of an item, with names for the fields that its function has gained.
  List<String> columnAliases(TableRef.Alias stored) {
    Set<String> taken = new HashSet<>(stored.columns());
    return CurrentFields.aliases(
        stored.columns(),
        id -> reader.snapshot().findType(id.id()),
        field -> ExplicitItems.unused(field, taken));
  }

  String of(String stored) {
    return chosen.getOrDefault(stored, stored);
  }

  /// Returns whether a column of this item needs no qualifier.
  boolean isOnlyItem(String stored) {
    return owner != null && stored.equals(IdName.OWNER) && wanted.isEmpty();
  }

  boolean isTriggerRow(String stored) {
    return !chosen.containsKey(stored) && List.of("old", "new").contains(stored);
  }

  boolean isCommonTable(String name) {
    return commonTables.contains(name);
  }

  boolean isColumn(String name) {
    return columns.contains(name);
  }
}
