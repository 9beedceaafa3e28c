package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.IdNames;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.text.scalar.StringText;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Names the `FROM` items of a text that is to be stored, and their columns. Each item of a
/// statement gets a name of its own, so no qualified reference can mean another. An instance serves
/// one text.
public final class ExplicitItems {
  private static final String EXCLUDED = "excluded";

  private final IdNames ids;
  private final Map<Integer, Item> byOffset = new HashMap<>();
  private final Map<Integer, String> locked = new HashMap<>();
  private final Set<String> taken = new HashSet<>();

  /// An item, and the identifiers of its columns.
  static final class Item {
    private final String name;
    private final List<String> columns;
    private final Set<String> ambiguous = new HashSet<>();
    private @Nullable RelationDescriptor relation;
    private boolean aliased;
    // Its column aliases, and whether they must replace those that it was written with.
    private List<String> aliases = List.of();
    private boolean needsAliases;

    private Item(String name, List<String> columns) {
      this.name = name;
      this.columns = columns;
    }

    /// @param place a column's index, or one of the constants of {@link ColumnUse}
    /// @return the parts of a reference; for a system column, all but the last
    List<String> reference(int place) {
      List<String> parts = new ArrayList<>(name.isEmpty() ? List.of() : List.of(name));
      if (place == ColumnUse.WHOLE_ROW) {
        return List.of(name.isEmpty() ? IdName.OWNER : name, IdName.WHOLE_ROW);
      }
      if (place >= 0) {
        parts.add(columns.get(place));
        needsAliases |= ambiguous.contains(columns.get(place));
      }
      return parts;
    }
  }

  ExplicitItems(IdNames ids) {
    this.ids = ids;
  }

  /// Frees the names, for the next statement of the text.
  public void nextStatement() {
    taken.clear();
  }

  /// Returns a name that is not in a set yet, and adds it.
  public static String unused(String wanted, Set<String> taken) {
    String name = wanted;
    for (int number = 1; !taken.add(name); number++) {
      // The suffix must survive the truncation of identifiers.
      String suffix = "_" + number;
      name = StringText.name(suffix + wanted).substring(suffix.length()) + suffix;
    }
    return name;
  }

  /// The binder may bind an item several times.
  private Item item(Position at, String known, Function<String, Item> named) {
    taken.add(EXCLUDED);
    return byOffset.computeIfAbsent(at.offset(), _ -> named.apply(unused(known, taken)));
  }

  /// @param at the position of the relation's name
  Item relation(RelationDescriptor relation, Position at, @Nullable String alias) {
    return item(
        at,
        alias == null ? relation.name() : alias,
        name -> {
          Item item = row(name, relation);
          item.relation = relation;
          item.aliased = alias != null;
          return item;
        });
  }

  /// Returns an item that is in no `FROM`, such as `excluded`.
  ///
  /// @param name empty if its columns take no qualifier
  Item row(String name, RelationDescriptor relation) {
    List<String> columns = new ArrayList<>();
    for (RelationDescriptor.Column column : relation.columns()) {
      IdName id = column.hidden() ? null : ids.column(relation, columns.size());
      columns.add(id == null ? column.name() : id.name());
    }
    return new Item(name, columns);
  }

  /// Returns the table of an expression that can have no subquery. Its columns keep their names,
  /// which nothing can capture, so that the text also fits its partitions.
  Item ownRow(String name, RelationDescriptor table) {
    return new Item(name, Lists.map(table.columns(), RelationDescriptor.Column::name));
  }

  /// Returns a subquery or a CTE.
  Item derived(Position at, String known, List<OutputColumn> columns) {
    return item(at, known, name -> withDistinctColumns(name, columns));
  }

  private static Item withDistinctColumns(String name, List<OutputColumn> columns) {
    List<String> written = Lists.map(columns, OutputColumn::name);
    Set<String> taken = new HashSet<>(written);
    Set<String> seen = new HashSet<>();
    Item item = new Item(name, new ArrayList<>());
    for (String column : written) {
      boolean repeated = !column.isEmpty() && !seen.add(column);
      item.columns.add(repeated ? unused(column, taken) : column);
      if (repeated) {
        item.ambiguous.addAll(List.of(column, item.columns.getLast()));
      }
    }
    item.aliases = Lists.filter(item.columns, each -> !each.isEmpty());
    return item;
  }

  /// Returns a function. A name that it derives from the function or a field becomes an alias.
  ///
  /// @param calls for each call and for `ORDINALITY`, the result type and the columns' own names
  Item functions(
      Position at,
      String known,
      List<OutputColumn> columns,
      List<Map.Entry<SqlType, List<String>>> calls) {
    return item(
        at,
        known,
        name -> {
          Item item = withDistinctColumns(name, columns);
          Iterator<String> names = item.columns.iterator();
          List<String> aliases = new ArrayList<>();
          for (Map.Entry<SqlType, List<String>> call : calls) {
            SqlType type = call.getKey();
            if (type.isComposite() && ids.catalog().definerOf(type.oid()) != null) {
              aliases.add(new IdName(IdName.Kind.TYPE, type.oid()).name());
              item.needsAliases = true;
            }
            for (String own : call.getValue()) {
              IdName field = ids.field(type, own);
              if (field != null) {
                aliases.add(field.name());
              }
              aliases.add(names.next());
            }
            item.needsAliases |= !type.isRow();
          }
          item.aliases = aliases;
          return item;
        });
  }

  /// Records the item that a locking clause names.
  void onLocked(QualifiedName written, Item item) {
    locked.put(written.at().offset(), item.name);
  }

  public QualifiedName locked(QualifiedName written) {
    String name = locked.get(written.at().offset());
    return name == null ? written : new QualifiedName(written.at(), List.of(name));
  }

  /// Returns the name of a relation that a statement reads or writes.
  public QualifiedName relation(QualifiedName written) {
    Item item = byOffset.get(written.at().offset());
    RelationDescriptor found = item == null ? null : item.relation;
    if (item == null || found == null) {
      return written;
    }
    IdName.Kind kind = item.aliased ? IdName.Kind.OBJECT : IdName.Kind.UNALIASED;
    return new QualifiedName(
        written.at(),
        found.kind() != RelationDescriptor.Kind.VIRTUAL
            ? List.of(new IdName(kind, (int) found.id()).name())
            : written.parts().size() > 1 ? written.parts() : List.of(found.schema(), found.name()));
  }

  /// Returns the name of the item whose relation is written at a position.
  public @Nullable String name(Position at) {
    Item item = byOffset.get(at.offset());
    return item == null ? null : item.name;
  }

  /// Returns the alias of an item other than a join.
  public TableRef.@Nullable Alias alias(TableRef syntax, TableRef.@Nullable Alias written) {
    Position at =
        switch (syntax) {
          case TableRef.Relation relation -> relation.name().at();
          case TableRef.Subquery subquery -> subquery.at();
          case TableRef.Functions functions -> functions.at();
          case TableRef.Join join -> join.at();
        };
    Item item = byOffset.get(at.offset());
    if (item == null) {
      return written;
    }
    if (written != null && !written.typedColumns().isEmpty()) {
      return new TableRef.Alias(item.name, List.of(), written.typedColumns());
    }
    List<String> kept = written == null || item.relation != null ? List.of() : written.columns();
    return new TableRef.Alias(item.name, item.needsAliases ? item.aliases : kept, List.of());
  }
}
