package io.halcyon.sql.ddl.rename;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.ColumnNames;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.reference.BoundText;
import io.halcyon.sql.text.scalar.StringText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Chooses the names that the items of `FROM` and their columns have in a rewritten text.
///
/// An item's name is local to the text, so replacing it everywhere keeps the meaning. The name of a
/// renamed table is replaced with the new one, and items that have that name already get a suffix.
/// An instance serves one text.
final class ItemNames {
  private final BoundText old;
  private final NameChanges changes;
  private final Rewrite rewrite;
  private final Map<String, String> newNames = new HashMap<>();
  // The new names of the renamed columns of the text's relations.
  private final Set<String> newColumnNames = new HashSet<>();
  // The relations whose columns keep their old names through an alias, by the offset at which their
  // statement starts.
  private final TreeMap<Integer, Set<Integer>> aliased = new TreeMap<>();

  ItemNames(BoundText old, NameChanges changes, Rewrite rewrite) {
    this.old = old;
    this.changes = changes;
    this.rewrite = rewrite;
    if (rangesOverOwner()) {
      int owner = old.text().owner().id();
      follow(owner);
      newColumnNames.addAll(changes.newPartNames(owner, Reference.Kind.COLUMN));
    }
    for (Reference each : old.references()) {
      if (each.kind() == Reference.Kind.RELATION) {
        newColumnNames.addAll(changes.newPartNames(each.id(), Reference.Kind.COLUMN));
        if (rewrite != Rewrite.ALIASED && resolvesRelationsByName()) {
          follow(each.id());
        }
      }
    }
    if (rewrite == Rewrite.ALIASED) {
      findAliased();
    }
  }

  /// Returns whether the text can name its own table without `FROM`.
  private boolean rangesOverOwner() {
    return old.text().owner() instanceof TableDescriptor
        && old.text().kind() != StoredText.Kind.QUERY
        && old.text().kind() != StoredText.Kind.TRIGGER_CONDITION;
  }

  /// Views and policies map the relation names in their texts to ids, but for the views of the
  /// earliest releases.
  boolean resolvesRelationsByName() {
    return switch (old.text().owner()) {
      case Relation view when old.text().kind() == StoredText.Kind.QUERY -> view.names().isEmpty();
      case FunctionDescriptor _ -> true;
      default -> false;
    };
  }

  private void follow(int relation) {
    List<String> name = changes.newName(relation);
    String was = changes.oldName(relation);
    if (name != null && !name.getLast().equals(was)) {
      int suffix = 1;
      while (old.text().sql().contains("_" + suffix)) {
        suffix++;
      }
      // The unused name must survive the truncation of identifiers.
      String ending = "_" + suffix;
      newNames.put(was, name.getLast());
      newNames.put(
          name.getLast(),
          StringText.name(ending + name.getLast()).substring(ending.length()) + ending);
    }
  }

  private void findAliased() {
    aliased.put(0, new HashSet<>());
    if (old.text().kind() == StoredText.Kind.ROUTINE_BODY) {
      Parser.storedScript(old.text().sql())
          .forEach(statement -> aliased.put(statement.at().offset(), new HashSet<>()));
    }
    var _ =
        StoredSql.respelled(
            old.text(),
            new Spelling() {
              @Override
              public TableRef.@Nullable Alias alias(
                  TableRef item, TableRef.@Nullable Alias written) {
                if (item instanceof TableRef.Relation table) {
                  old.referencesAt(table.name().at(), Reference.Kind.RELATION)
                      .forEach(each ->
                          aliased.floorEntry(table.at().offset()).getValue().add(each.id()));
                }
                return written;
              }
            });
  }

  private boolean isAliased(Reference column, Position at) {
    return rewrite == Rewrite.ALIASED
        && aliased.floorEntry(at.offset()).getValue().contains(column.id());
  }

  String newName(String item) {
    return newNames.getOrDefault(item, item);
  }

  /// Returns the alias of an item of `FROM`.
  ///
  /// @param unaliased the name that the rewritten item has without an alias
  TableRef.@Nullable Alias alias(
      TableRef item, TableRef.@Nullable Alias written, String unaliased) {
    String given = written == null ? null : written.name();
    String known =
        switch (item) {
          case TableRef _ when given != null -> given;
          case TableRef.Relation table -> table.name().last();
          case TableRef.Functions functions -> ColumnNames.of(functions.items().getFirst().call());
          case TableRef.Subquery _, TableRef.Join _ -> "";
        };
    List<String> columns = new ArrayList<>(written == null ? List.of() : written.columns());
    removeDroppedFields(item, columns);
    if (rewrite == Rewrite.ALIASED) {
      oldColumnNames(item).stream().skip(columns.size()).forEach(columns::add);
    }
    String name = newName(known);
    return given == null && columns.isEmpty() && name.equals(unaliased)
        ? written
        : new TableRef.Alias(name, columns, written == null ? List.of() : written.typedColumns());
  }

  /// Returns the alias of the table that a statement writes.
  @Nullable String targetAlias(String table, @Nullable String written, String unaliased) {
    String name = newName(written == null ? table : written);
    return written == null && name.equals(unaliased) ? null : name;
  }

  /// Returns the old composite result type of an item that is one function; otherwise null.
  private @Nullable SqlType rowType(TableRef item) {
    List<BoundExpression> calls =
        item instanceof TableRef.Functions functions && functions.items().size() == 1
            ? old.nodesAt(functions.items().getFirst().call().at())
            : List.of();
    return !calls.isEmpty() && calls.getFirst().type().isComposite()
        ? calls.getFirst().type()
        : null;
  }

  /// A column alias list is positional, so it loses the places of dropped fields.
  private void removeDroppedFields(TableRef item, List<String> aliases) {
    SqlType was = rowType(item);
    SqlType now = was == null ? null : changes.after().findType(was.oid());
    if (was != null && now != null) {
      List<Integer> kept = Lists.map(now.fields(), TypeDetails.Field::number);
      for (int i = Math.min(aliases.size(), was.fields().size()) - 1; i >= 0; i--) {
        if (!kept.contains(was.fields().get(i).number())) {
          aliases.remove(i);
        }
      }
    }
  }

  /// Returns the old names of an item's columns, up to the last one that was renamed.
  private List<String> oldColumnNames(TableRef item) {
    List<String> was = List.of();
    List<String> now = List.of();
    SqlType row = rowType(item);
    if (item instanceof TableRef.Relation table) {
      for (Reference each : old.referencesAt(table.name().at(), Reference.Kind.RELATION)) {
        was = columnNames(changes.before(), each.id(), table);
        now = columnNames(changes.after(), each.id(), table);
      }
    } else if (row != null) {
      was = Lists.map(row.fields(), TypeDetails.Field::name);
      now = Lists.map(changes.after().type(row.oid()).fields(), TypeDetails.Field::name);
    }
    int count = Math.min(was.size(), now.size());
    while (count > 0 && was.get(count - 1).equals(now.get(count - 1))) {
      count--;
    }
    return was.subList(0, count);
  }

  /// A view does not see the columns that were added after it.
  private List<String> columnNames(CatalogSnapshot catalog, int relation, TableRef.Relation item) {
    Relation.Found seen =
        old.text().owner() instanceof Relation view
            ? view.names().get(Relation.written(item.name().parts()))
            : null;
    return ((Relation) Objects.requireNonNull(catalog.find(relation)))
        .numberedColumns().values().stream()
            .limit(seen == null ? Integer.MAX_VALUE : seen.columns())
            .toList();
  }

  /// Returns the columns that a name resolves to, but for those that aliases keep as they are.
  List<Reference> renamedColumnsAt(Position at) {
    return Lists.filter(old.referencesAt(at, Reference.Kind.COLUMN), each -> !isAliased(each, at));
  }

  /// Returns whether a name stands for a whole item, or at least not for a column of a relation.
  boolean isItem(Expression.ColumnRef name) {
    return name.star()
        || (name.parts().size() == 1
            && !Lists.any(old.nodesAt(name.at()), node -> isColumn(node, name.parts().getFirst())));
  }

  private static boolean isColumn(BoundExpression node, String name) {
    return node instanceof BoundExpression.Column column && column.name().equals(name);
  }

  /// Returns a column reference with the new names of its schema, item and column.
  Expression.ColumnRef column(Expression.ColumnRef written) {
    List<String> parts = new ArrayList<>(written.parts());
    List<Reference> columns = old.referencesAt(written.at(), Reference.Kind.COLUMN);
    boolean isColumn = false;
    for (Reference column : written.star() ? List.<Reference>of() : columns) {
      if (changes.oldPartName(column).equals(written.parts().getLast())) {
        isColumn = true;
        if (!isAliased(column, written.at())) {
          parts.set(parts.size() - 1, changes.newPartName(column));
        }
      }
    }
    if (rewrite != Rewrite.DIRECT && parts.size() == 1 && !written.star()) {
      qualify(parts, written);
    }
    boolean whole = written.star() || (parts.size() == 1 && !isColumn && isWholeRow(written));
    int item = parts.size() - (whole ? 1 : 2);
    if (item >= 0) {
      parts.set(item, newName(parts.get(item)));
    }
    // An item has no schema once it has an alias, and needs one only among items of its name.
    if (item > 0 && (rewrite == Rewrite.ALIASED || hasOtherSchema(parts.get(item - 1)))) {
      parts.subList(0, item).clear();
    } else if (item > 0 && rewrite == Rewrite.EXPLICIT && !columns.isEmpty()) {
      List<String> table = changes.newName(columns.getFirst().id());
      parts.set(item - 1, table == null ? parts.get(item - 1) : table.getFirst());
    }
    return new Expression.ColumnRef(written.at(), parts, written.star());
  }

  /// Returns whether the direct rewrite must omit a schema, because a relation has left it.
  private boolean hasOtherSchema(String schema) {
    return rewrite == Rewrite.DIRECT
        && Lists.any(
            old.references(),
            each -> {
              List<String> now =
                  each.kind() == Reference.Kind.RELATION ? changes.newName(each.id()) : null;
              return now != null && !now.getFirst().equals(schema);
            });
  }

  /// A name that was not bound as an expression is the label of an output column.
  private boolean isWholeRow(Expression.ColumnRef name) {
    return !old.nodesAt(name.at()).isEmpty() && isItem(name);
  }

  /// Adds the item to a column name that a renamed column could capture, or that has become the
  /// name of another column.
  private void qualify(List<String> parts, Expression.ColumnRef written) {
    if (newColumnNames.contains(parts.getFirst())) {
      for (BoundExpression node : old.nodesAt(written.at())) {
        if (node instanceof BoundExpression.Column column && !column.table().isEmpty()) {
          parts.addFirst(column.table());
          return;
        }
      }
    }
  }
}
