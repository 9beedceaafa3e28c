package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.SpecialForm;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.ReferenceListener;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IdNames;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a text that is to be stored leaves implicit, as the binder resolved it: the item and the id
/// of each column, the columns of `*`, of `USING` and of an `INSERT` without a list, and the number
/// of a named parameter. Written out, the text keeps its meaning whatever columns come and go. An
/// instance serves one text.
public final class ExplicitForms {
  /// The position of the syntax made here, so that none is replaced again.
  public static final Position GENERATED = new Position(Integer.MAX_VALUE);

  private final IdNames ids;
  private final ExplicitItems items;
  private final NamedParameters parameters;
  private final Map<Integer, List<Replacement>> byOffset = new HashMap<>();
  private final Map<Integer, Expression> joinConditions = new HashMap<>();
  private final Map<Integer, String> targets = new HashMap<>();
  private final IdentityHashMap<Object, List<String>> columnLists = new IdentityHashMap<>();
  private final IdentityHashMap<Accessor, String> fields = new IdentityHashMap<>();
  private final IdentityHashMap<Accessor, Expression> prefixes = new IdentityHashMap<>();

  // The references that the current lookup has read.
  private final List<Expression> read = new ArrayList<>();

  /// The listener of a catalog that is used to bind a text for storing.
  public interface Source extends ReferenceListener {
    /// Returns null while another text is bound.
    @Nullable ExplicitForms forms();
  }

  /// Returns those that a listener collects; null if its text is not to be stored.
  static @Nullable ExplicitForms of(ReferenceListener listener) {
    return listener instanceof Source source ? source.forms() : null;
  }

  private record Replacement(Expression written, List<Query.Item> explicit) {}

  public ExplicitForms(CatalogSnapshot catalog, NamedParameters parameters) {
    this.ids = new IdNames(catalog);
    this.items = new ExplicitItems(ids);
    this.parameters = parameters;
  }

  public ExplicitItems items() {
    return items;
  }

  NamedParameters parameters() {
    return parameters;
  }

  /// Returns the explicit form of an expression, which for `*` is one labelled item for each
  /// column. Returns null if it stays as written.
  public @Nullable List<Query.Item> of(Expression written) {
    for (Replacement each : byOffset.getOrDefault(written.at().offset(), List.of())) {
      if (each.written().equals(written)) {
        return each.explicit();
      }
    }
    return null;
  }

  /// Returns a selection with the ids of its fields.
  public Expression selection(Expression.Indirection written) {
    List<Query.Item> base = of(written.base());
    Expression result = base == null ? written.base() : base.getFirst().expression();
    List<Accessor> path = new ArrayList<>();
    for (Accessor accessor : written.path()) {
      Expression prefix = prefixes.get(accessor);
      if (prefix == null) {
        path.add(accessor(accessor));
      } else {
        result = prefix;
        path.clear();
      }
    }
    return select(result, path);
  }

  private static Expression select(Expression base, List<Accessor> path) {
    return path.isEmpty() ? base : new Expression.Indirection(GENERATED, base, List.copyOf(path));
  }

  private Accessor accessor(Accessor written) {
    String field = fields.get(written);
    return field == null ? written : new Accessor.Field(field);
  }

  /// Returns an assigned column with its id, and with those of its fields.
  public DataStatement.Target target(DataStatement.Target written) {

    return new DataStatement.Target(
        written.at(),
        targets.getOrDefault(written.at().offset(), written.column()),
        Lists.map(written.path(), this::accessor));
  }

  /// Returns the columns that an `INSERT` or the `INSERT` action of a `MERGE` implies, or null.
  public @Nullable List<String> columnsOf(Object insert) {
    return columnLists.get(insert);
  }

  /// Returns a join with `ON` in place of `USING` or `NATURAL`, and without an alias.
  public TableRef.Join join(TableRef.Join join) {
    return new TableRef.Join(
        join.at(),
        join.kind(),
        false,
        join.left(),
        join.right(),
        joinConditions.getOrDefault(join.at().offset(), join.on()),
        null,
        null);
  }

  /// Makes the lookups in the last item of a scope known.
  void describe(Scope scope, ExplicitItems.Item item) {
    scope.alsoReportReads(place -> read.add(reference(item.reference(place))));
  }

  /// Returns the references that a lookup reads.
  private List<Expression> readBy(Runnable lookup) {
    read.clear();
    lookup.run();
    return List.copyOf(read);
  }

  /// Returns the explicit form of a column; null if its item is none that the author has written.
  private @Nullable Expression explicit(Scope.Named column) {
    List<Expression> found = readBy(column.onRead());
    return found.isEmpty() ? null : found.getFirst();
  }

  /// Records that a reference has resolved to a column.
  ///
  /// @param lookup finds it again
  void onColumn(Expression.ColumnRef written, Runnable lookup) {
    List<Expression> found = readBy(lookup);
    if (found.isEmpty()) {
      return;
    }
    String name = written.parts().getLast();
    Expression column = found.getFirst();
    boolean system = name.equals("tableoid") || SystemColumns.has(name);
    if (system
        && column instanceof Expression.ColumnRef(_, List<String> parts, _)
        && parts.size() == 1
        && !parts.contains(name)) {
      column = reference(List.of(parts.getFirst(), name));
    }
    replace(written, column);
  }

  /// Records that a reference has resolved to the row of an item.
  void onWholeRow(Expression.ColumnRef written, BoundExpression row, Runnable lookup) {
    List<Expression> found = readBy(lookup);
    BoundExpression.RowConstructor made = RowFields.constructor(row);
    boolean ofJoin =
        !Lists.any(
            found,
            each ->
                each instanceof Expression.ColumnRef column
                    && column.parts().getLast().equals(IdName.WHOLE_ROW));
    if (!ofJoin) {
      replace(written, found.getFirst());
    } else if (made != null && made.names().size() == found.size()) {
      replace(written, JoinForms.row(found, made.names(), !made.equals(row)));
    }
  }

  /// Records the columns of `*` or `item.*`.
  void onStar(Expression.ColumnRef written, List<Scope.Named> columns) {
    List<Query.Item> all = new ArrayList<>();
    for (Scope.Named column : columns) {
      Expression explicit = explicit(column);
      if (explicit == null) {
        return;
      }
      all.add(new Query.Item(GENERATED, explicit, column.name()));
    }
    expand(written, all);
  }

  /// Records the fields of `(row).*` or `parameter.*`.
  void onFields(Expression written, SqlType type, List<Scope.Named> columns) {
    Expression row =
        written instanceof Expression.ColumnRef parameter
            ? parameters.numbered(parameter.parts())
            : RowFields.starred(written);
    List<String> names = Lists.map(columns, Scope.Named::name);
    if (row != null && names.stream().distinct().count() == names.size()) {
      expand(
          written,
          Lists.map(names, name -> new Query.Item(GENERATED, field(row, type, name), name)));
    }
  }

  private Expression field(Expression row, SqlType type, String name) {
    IdName id = ids.field(type, name);
    return select(row, List.of(new Accessor.Field(id == null ? name : id.name())));
  }

  /// Records the type of the row whose field is selected or assigned.
  void onField(Accessor field, SqlType row) {
    IdName id = ids.field(row, ((Accessor.Field) field).name());
    if (id != null) {
      fields.put(field, id.name());
    }
  }

  /// Records that a selection, up to one of its fields, is a column of an item or a call.
  void onPrefix(Accessor field, Expression meant) {
    prefixes.put(field, meant);
  }

  /// Records that a reference has resolved to a parameter, or to a field of one.
  void onParameter(Expression.ColumnRef written) {
    Expression.Parameter whole = parameters.numbered(written.parts());
    replace(
        written,
        parameters.selectsField(written.parts())
            ? field(whole, parameters.types().get(whole.number() - 1), written.parts().getLast())
            : whole);
  }

  /// Records that a sort or grouping key names an output column.
  ///
  /// @param item the item of the select list that gives it; null for a set operation
  void onOutputName(Expression written, int index, @Nullable Expression item) {
    boolean namesake =
        item instanceof Expression.ColumnRef(_, List<String> parts, boolean star)
            && !star
            && written instanceof Expression.ColumnRef name
            && parts.getLast().equals(name.parts().getLast());
    List<Query.Item> column = item != null && namesake ? of(item) : null;
    replace(
        written,
        column != null && column.getFirst().expression() instanceof Expression.ColumnRef plain
            ? plain
            : new Expression.IntegerLiteral(GENERATED, index + 1));
  }

  /// Records one column of `USING`.
  ///
  /// @param kept the side that gives the merged column; null for the first that is not NULL
  /// @return reports a read of the merged column
  Runnable onUsing(
      TableRef.Join join,
      int index,
      List<Scope.Named> sides,
      OperatorName equals,
      Scope.@Nullable Named kept,
      SqlType common) {
    List<Expression> both = Lists.map(sides, side -> Objects.requireNonNull(explicit(side)));
    Expression before = index == 0 ? null : joinConditions.get(join.at().offset());
    joinConditions.put(join.at().offset(), JoinForms.condition(before, equals, both));
    Expression side =
        kept == null
            ? new Expression.SpecialCall(GENERATED, SpecialForm.COALESCE, both)
            : Objects.requireNonNull(explicit(kept));
    Expression merged =
        kept == null || kept.expression().type().equals(common)
            ? side
            : new Expression.Cast(GENERATED, side, ids.typeName(common, GENERATED));
    return () -> read.add(merged);
  }

  /// Records that a `NATURAL` join has no common column.
  void onNoCommonColumn(TableRef.Join join) {
    joinConditions.put(join.at().offset(), new Expression.BooleanLiteral(GENERATED, true));
  }

  void onTarget(DataStatement.Target written, RelationDescriptor relation, int place) {
    targets.put(written.at().offset(), columns(relation, List.of(place)).getFirst());
  }

  void onColumnList(Object insert, RelationDescriptor relation, List<Integer> places) {
    columnLists.put(insert, columns(relation, places));
  }

  private List<String> columns(RelationDescriptor relation, List<Integer> places) {
    return Lists.map(places, place -> Objects.requireNonNull(ids.column(relation, place)).name());
  }

  /// The binder may also bind the row of an expanded `*`, which does not replace its columns.
  void replace(Expression written, Expression explicit) {
    if (of(written) == null) {
      expand(written, List.of(new Query.Item(GENERATED, explicit, null)));
    }
  }

  private void expand(Expression written, List<Query.Item> explicit) {
    byOffset
        .computeIfAbsent(written.at().offset(), _ -> new ArrayList<>())
        .addFirst(new Replacement(written, explicit));
  }

  static Expression.ColumnRef reference(List<String> parts) {
    return new Expression.ColumnRef(GENERATED, parts, false);
  }
}
