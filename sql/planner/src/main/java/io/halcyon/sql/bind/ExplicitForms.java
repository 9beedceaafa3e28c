package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the statements of a routine's body leave implicit, as the binder resolved it: the table of
/// a column, the number of a named parameter, and the columns of `*`, of `NATURAL` and of an
/// `INSERT` without a list. Written out, the body keeps its meaning when a table gains a column. An
/// instance serves one body, whose statements must be parsed from one text.
public final class ExplicitForms {
  /// The position of the expressions made here, so that none is replaced again.
  private static final Position GENERATED = new Position(Integer.MAX_VALUE);

  private final String routine;
  private final List<OutputColumn> parameters;
  private final Map<Occurrence, List<Expression>> expressions = new HashMap<>();
  private final IdentityHashMap<Object, List<String>> columnLists = new IdentityHashMap<>();
  private @Nullable Scope ofConflictTarget;

  private record Occurrence(int offset, Expression written) {
    Occurrence(Expression written) {
      this(written.at().offset(), written);
    }
  }

  /// @param routine its name, which may qualify a parameter
  /// @param parameters its input parameters
  public ExplicitForms(String routine, List<OutputColumn> parameters) {
    this.routine = routine;
    this.parameters = List.copyOf(parameters);
  }

  /// Returns the explicit form of an expression, which for `*` is one for each column. Returns null
  /// if it stays as written.
  public @Nullable List<Expression> of(Expression written) {
    return expressions.get(new Occurrence(written));
  }

  /// Returns the columns that an `INSERT`, the `INSERT` action of a `MERGE` or a `NATURAL` join
  /// implies; null for any other node.
  public @Nullable List<String> columnsOf(Object node) {
    return columnLists.get(node);
  }

  /// Returns whether an item's name may come from a parameter, which `$n` would not give it.
  public boolean needsLabel(Query.Item item) {
    String name = ColumnNames.of(item);
    return RowFields.starred(item.expression()) == null && indexOf(name) >= 0;
  }

  List<OutputColumn> parameters() {
    return parameters;
  }

  /// Resolves `parameter` or `parameter.field`, optionally qualified by the routine's name.
  @Nullable BoundExpression parameter(List<String> name, Position at) {
    List<String> own = unqualified(name);
    int index = indexOf(own.getFirst());
    if (index < 0 || own.size() > 2) {
      return null;
    }
    OutputColumn declared = parameters.get(index);
    var whole = new BoundExpression.Parameter(at, declared.type(), declared.modifier(), index + 1);
    if (own.size() == 1) {
      return whole;
    }
    return declared.type().isComposite()
        ? RowFields.all(whole).stream()
            .filter(field -> field.name().equals(own.getLast()))
            .map(Scope.Named::expression)
            .findFirst()
            .orElse(null)
        : null;
  }

  /// A parameter of a composite type hides the routine's name.
  private List<String> unqualified(List<String> name) {
    int namesake = indexOf(routine);
    boolean hidden =
        name.size() == 2 && namesake >= 0 && parameters.get(namesake).type().isComposite();
    return name.size() > 1 && name.getFirst().equals(routine) && !hidden
        ? name.subList(1, name.size())
        : name;
  }

  private int indexOf(String parameter) {
    return Lists.map(parameters, OutputColumn::name).indexOf(parameter);
  }

  /// Records that a reference has resolved to a {@link #parameter}.
  void onParameter(Expression.ColumnRef written) {
    replace(written, numbered(written.parts()));
  }

  private Expression numbered(List<String> name) {
    List<String> own = unqualified(name);
    Expression whole = new Expression.Parameter(GENERATED, indexOf(own.getFirst()) + 1);
    return own.size() == 1 ? whole : field(whole, own.getLast());
  }

  /// Announces the scope of an `ON CONFLICT` target, whose syntax has only unqualified columns.
  void onConflictTarget(Scope scope) {
    ofConflictTarget = scope;
  }

  /// Records that a reference has resolved to a column.
  void onColumn(Expression.ColumnRef written, BoundExpression column, Scope scope) {
    if (scope.equals(ofConflictTarget)) {
      return;
    }
    String name = written.parts().getLast();
    List<String> items = new ArrayList<>();
    if (column instanceof BoundExpression.Column plain) {
      items.add(plain.table());
    }
    for (Scope each = scope; each != null; each = each.outer()) {
      Lists.filter(each.columns(), named -> named.name().equals(name))
          .forEach(named -> items.add(named.source()));
    }
    items.stream()
        .map(item -> List.of(item, name))
        .filter(parts -> denotes(parts, column, scope))
        .findFirst()
        .ifPresent(parts -> replace(written, reference(parts)));
  }

  /// Records the columns of `*` or `item.*`. It stays if a column has no unambiguous name.
  void onStar(Expression.ColumnRef written, List<Scope.Named> columns, Scope scope) {
    List<Expression> explicit = new ArrayList<>();
    for (Scope.Named column : columns) {
      List<String> qualified = List.of(column.source(), column.name());
      List<String> parts =
          denotes(qualified, column.expression(), scope) ? qualified : List.of(column.name());
      if (!denotes(parts, column.expression(), scope)) {
        return;
      }
      explicit.add(reference(parts));
    }
    expand(written, explicit);
  }

  /// Records the fields of `(row).*` or `parameter.*`.
  void onFields(Expression written, List<Scope.Named> fields) {
    Expression row =
        written instanceof Expression.ColumnRef parameter
            ? numbered(parameter.parts())
            : RowFields.starred(written);
    List<String> names = Lists.map(fields, Scope.Named::name);
    if (row != null && names.stream().distinct().count() == names.size()) {
      expand(written, Lists.map(names, name -> field(row, name)));
    }
  }

  /// Records that a key of `GROUP BY` names an output column, which an input column would hide.
  void onOutputName(Expression written, int index) {
    replace(written, new Expression.IntegerLiteral(GENERATED, index + 1));
  }

  void onColumnList(Object node, List<String> columns) {
    columnLists.put(node, columns);
  }

  void replace(Expression written, Expression explicit) {
    expand(written, List.of(explicit));
  }

  private void expand(Expression written, List<Expression> explicit) {
    if (!explicit.isEmpty()) {
      expressions.put(new Occurrence(written), explicit);
    }
  }

  private static boolean denotes(List<String> parts, BoundExpression column, Scope scope) {
    try {
      return !parts.contains("") && column.equals(scope.find(parts, GENERATED));
    } catch (SqlError ambiguous) {
      return false;
    }
  }

  private static Expression reference(List<String> parts) {
    return new Expression.ColumnRef(GENERATED, parts, false);
  }

  private static Expression field(Expression row, String name) {
    return new Expression.Indirection(GENERATED, row, List.of(new Accessor.Field(name)));
  }
}
