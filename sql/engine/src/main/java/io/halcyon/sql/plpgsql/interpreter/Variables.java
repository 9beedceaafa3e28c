package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.RoutineScope;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.plpgsql.Step;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Row;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The variables of a `DO` or a function that are currently in scope, with memory accounting for
/// their values. Owned by the session's thread.
public final class Variables implements VariableResolver {
  private final MemoryBudget memory;
  private boolean yieldToColumns;
  private boolean hideColumns;
  // Collects the variables that a statement references, during {@link #usedBy}; otherwise null.
  private @Nullable Map<String, Variable> used;
  private final Deque<VariableScope> scopes = new ArrayDeque<>(4);
  private Map<String, BoundQuery.TransitionTable> tables = Map.of();
  private long boundBytes;
  private @Nullable SqlType ofCall;

  /// The scope of one block or loop.
  private record VariableScope(
      @Nullable String label, Map<String, Variable> variables, List<String> aliases) {}

  /// A scalar or row variable.
  sealed interface Variable {}

  /// A scalar variable, or a field of a row variable.
  static final class Single implements Variable {
    final OutputColumn column;
    boolean constant;
    boolean notNull;

    /// The declaration of a bound cursor variable; null for other variables.
    Step.@Nullable BoundCursor bound;

    private @Nullable Object value;
    private long bytes = SizeEstimator.ofValue(null);
    private @Nullable Composite owner;

    Single(OutputColumn column) {
      this.column = column;
    }

    TypedValue typed() {
      return new TypedValue(column.type(), value);
    }

    /// Requires that the row of which this is a field, if any, would satisfy its domain with a new
    /// value.
    void requireRowAccepts(@Nullable Object next, PlpgsqlConversions conversions) {
      if (owner != null && owner.hasDomain()) {
        owner.requireAccepts(
            Objects.requireNonNull(owner.fields).stream()
                .map(field -> field == this ? next : field.value)
                .toArray(),
            conversions);
      }
    }
  }

  /// A row or record variable.
  static final class Composite implements Variable {
    /// Whether its fields are fixed by the declaration, whatever is assigned to it.
    final boolean fixed;

    /// The declared type, or else the type of the last assigned value. The fields of this type are
    /// ignored.
    SqlType named = Types.RECORD;

    // Null for a record that has not been assigned yet.
    private @Nullable List<Single> fields;

    // Whether the row itself is NULL, as OLD is for an INSERT. Its fields are then NULL too.
    private boolean absent;

    Composite(@Nullable List<OutputColumn> columns) {
      this.fixed = columns != null;
      if (columns != null) {
        shape(columns);
      }
    }

    /// Returns a variable of a row type.
    static Composite of(SqlType type) {
      if (!type.isComposite()) {
        return new Composite(null);
      }
      Composite row = new Composite(OutputColumn.fieldsOf(type));
      row.named = type;
      row.absent = true;
      return row;
    }

    private void shape(List<OutputColumn> columns) {
      fields = Lists.map(columns, Single::new);
      fields.forEach(field -> field.owner = this);
    }

    /// Returns a type that includes the field names, so that they stay accessible where the value
    /// is passed, as in `USING`.
    SqlType type() {
      return named.withFields(
          Objects.requireNonNull(fields).stream()
              .map(field -> new TypeDetails.Field(field.column.name(), field.column.type()))
              .toList());
    }

    /// Returns its fields; none for a record that has not been assigned yet.
    List<Single> fields() {
      return fields == null ? List.of() : fields;
    }

    boolean isAssigned() {
      return fields != null;
    }

    boolean isAbsent() {
      return absent;
    }

    private boolean hasDomain() {
      return fixed && named.domain() != null;
    }

    /// Requires that new fields would satisfy the variable's domain, if it has one.
    ///
    /// @param values null for a NULL row
    void requireAccepts(@Nullable Object @Nullable [] values, PlpgsqlConversions conversions) {
      if (hasDomain()) {
        conversions.requireOfDomain(named, values == null ? null : Row.of(named, values));
      }
    }

    /// Returns whether its fields are fixed and are exactly the given columns.
    boolean has(List<OutputColumn> columns) {
      return fixed && Lists.map(fields(), field -> field.column).equals(columns);
    }

    /// Returns the values of its fields; null if it is NULL.
    @Nullable Object @Nullable [] values() {
      if (fields == null || absent) {
        return null;
      }
      @Nullable Object[] values = new Object[fields.size()];
      for (int i = 0; i < values.length; i++) {
        values[i] = fields.get(i).value;
      }
      return values;
    }
  }

  /// @param yieldToColumns whether a column takes priority over a variable of the same name, as in
  ///   a SQL function
  Variables(MemoryBudget memory, boolean yieldToColumns) {
    this.yieldToColumns = yieldToColumns;
    this.memory = memory;
  }

  /// Makes the collation of a function's call the default of its local variables.
  ///
  /// @param input the type of a parameter that takes a value and can have a collation
  void collateLike(SqlType input) {
    ofCall = input;
  }

  /// Returns the type of a local variable whose declaration gives it no collation.
  SqlType local(SqlType declared) {
    return ofCall == null ? declared : declared.collated(ofCall.collation());
  }

  /// Sets how a name that matches both a variable and a column is resolved from now on.
  ///
  /// @param conflict a value of `plpgsql.variable_conflict`
  void resolveConflictsBy(String conflict) {
    yieldToColumns = conflict.equals("use_column");
    hideColumns = conflict.equals("use_variable");
  }

  boolean yieldToColumns() {
    return yieldToColumns;
  }

  @Override
  public boolean hideColumns() {
    return hideColumns;
  }

  /// Returns the variables that binding a statement looks up, by the names that the statement uses.
  Map<String, Variable> usedBy(Runnable binding) {
    Map<String, Variable> noted = new LinkedHashMap<>();
    used = noted;
    try {
      binding.run();
      return noted;
    } finally {
      used = null;
    }
  }

  /// Returns the position of a variable, or of the row that it is a field of, among the
  /// declarations in scope.
  int position(Variable variable) {
    Variable declared =
        variable instanceof Single field && field.owner != null ? field.owner : variable;
    return scopes.reversed().stream()
        .flatMap(level -> level.variables().values().stream())
        .toList()
        .indexOf(declared);
  }

  /// Runs `body` in a new scope.
  <T extends @Nullable Object> T inNewScope(@Nullable String label, Supplier<T> body) {
    scopes.push(new VariableScope(label, LinkedHashMap.newLinkedHashMap(3), new ArrayList<>(0)));
    try {
      return body.get();
    } finally {
      VariableScope ended = scopes.pop();
      ended.aliases().forEach(ended.variables()::remove);
      ended.variables().values().forEach(this::clear);
    }
  }

  /// Runs `body` with only the scopes that were visible where a variable was declared.
  <T> T inScopeOf(Single variable, Supplier<T> body) {
    Deque<VariableScope> later = new ArrayDeque<>();
    while (!variable.equals(scopes.element().variables().get(variable.column.name()))) {
      later.push(scopes.pop());
    }
    try {
      return body.get();
    } finally {
      later.forEach(scopes::push);
    }
  }

  /// Declares an alias for a variable.
  ///
  /// @throws SqlError 42704 if there is no such variable
  void alias(String name, List<String> other) {
    Variable found = find(other, false);
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "variable \"%s\" does not exist".formatted(String.join(".", other)));
    }
    declare(name, found);
    scopes.element().aliases().add(name);
  }

  /// Declares a transition table; does nothing if it has no name.
  void declareTable(@Nullable String name, List<OutputColumn> columns, List<Batch> rows) {
    if (name != null) {
      tables = new HashMap<>(tables);
      tables.put(name, new BoundQuery.TransitionTable(name, columns, rows));
    }
  }

  @Override
  public BoundQuery.@Nullable TransitionTable table(String name) {
    return tables.get(name);
  }

  /// Returns the scope of dynamic SQL, which sees only the transition tables.
  Variables onlyTables() {
    Variables known = new Variables(memory, yieldToColumns);
    known.tables = tables;
    return known;
  }

  void declare(String name, Variable variable) {
    scopes.element().variables().put(name, variable);
  }

  /// Declares a variable with a value that already has its type.
  Single declare(String name, SqlType type, @Nullable Object value) {
    Single single = new Single(new OutputColumn(name, type, -1));
    declare(name, single);
    set(single, value);
    return single;
  }

  /// @param value a value of the variable's type
  /// @throws SqlError 53200 if there is not enough memory
  void set(Single variable, @Nullable Object value) {
    long bytes = SizeEstimator.ofValue(value);
    long more = bytes - variable.bytes;
    if (more > 0) {
      var _ = memory.reserve(more);
    } else {
      memory.release(-more);
    }
    variable.value = value;
    variable.bytes = bytes;
    if (variable.owner != null) {
      variable.owner.absent = false;
    }
  }

  /// Declares a row variable with values that already have their columns' types; null for a NULL
  /// row.
  Composite declare(String name, List<OutputColumn> columns, @Nullable Object @Nullable [] values) {
    Composite row = new Composite(columns);
    declare(name, row);
    for (int i = 0; values != null && i < values.length; i++) {
      set(Objects.requireNonNull(row.fields).get(i), values[i]);
    }
    row.absent = values == null;
    return row;
  }

  /// Returns a variable's value.
  static @Nullable Object valueOf(Variable variable) {
    return switch (variable) {
      case Single single -> single.value;
      case Composite row -> {
        @Nullable Object[] values = row.values();
        yield values == null ? null : Row.of(row.type(), values);
      }
    };
  }

  /// Makes a row NULL.
  void setNull(Composite row) {
    clear(row);
    row.absent = true;
  }

  /// Returns the variable if the expression is just its name; otherwise null.
  @Nullable Variable named(RoutineTexts.Expression expression) {
    return expression.name().isEmpty() ? null : find(expression.name(), false);
  }

  /// Returns the fields that receive a row with the given columns, reshaping a record variable to
  /// fit.
  List<Single> fieldsFor(Composite variable, SqlType type, List<OutputColumn> columns) {
    if (!variable.fixed) {
      clear(variable);
      variable.named = type.isComposite() ? type.declaredAs(null) : Types.RECORD;
      variable.shape(columns);
    }
    return Objects.requireNonNull(variable.fields);
  }

  private void clear(Variable variable) {
    switch (variable) {
      case Single single -> set(single, null);
      case Composite row when row.fields != null -> row.fields.forEach(this::clear);
      case Composite _ -> {}
    }
  }

  /// Returns how many parts of an assignment's target name a variable. The others select fields of
  /// its value, as in `new.address.city`.
  int variableLength(List<String> name) {
    for (int length = name.size() - 1; length > 1; length--) {
      if (find(name.subList(0, length), false) instanceof Single field
          && field.column.type().isComposite()) {
        return length;
      }
    }
    return name.size();
  }

  /// Resolves the target of an assignment.
  ///
  /// @throws SqlError 42601 if the name is not a variable
  Variable target(List<String> name) {
    Variable found = find(name, true);
    if (found == null) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "\"%s\" is not a known variable".formatted(String.join(".", name)));
    }
    return found;
  }

  /// Returns the variable that a name in SQL refers to; see {@link RoutineScope#variable}.
  @Nullable Variable lookUp(List<String> name, boolean required) {
    return yieldToColumns && !required ? null : find(name, required);
  }

  /// Binds variables as constants.
  @Override
  public @Nullable BoundExpression value(List<String> name, boolean required, Position at) {
    Variable found = lookUp(name, required);
    if (used != null && found != null) {
      used.put(name.getLast(), found);
    }
    return found == null ? null : expressionOf(found, at, each -> constantOf(each, at));
  }

  /// @param bound binds a scalar variable or a field
  static BoundExpression expressionOf(
      Variable variable, Position at, Function<Single, BoundExpression> bound) {
    return switch (variable) {
      case Single single -> bound.apply(single);
      case Composite row when row.fields == null ->
          new BoundExpression.Constant(at, Types.RECORD, -1, null);
      case Composite row when row.absent -> new BoundExpression.Constant(at, row.type(), -1, null);
      case Composite row -> {
        List<Single> fields = Objects.requireNonNull(row.fields);
        yield new BoundExpression.RowConstructor(
            at,
            row.type(),
            -1,
            fields.stream().map(bound).toList(),
            fields.stream().map(field -> field.column.name()).toList());
      }
    };
  }

  /// Returns the total size of all values bound into statements so far.
  long boundBytes() {
    return boundBytes;
  }

  BoundExpression constantOf(Single variable, Position at) {
    boundBytes += variable.bytes;
    return new BoundExpression.Constant(
        at, variable.column.type(), variable.column.modifier(), variable.value);
  }

  /// Finds `variable` or `variable.field`, optionally qualified by a label.
  private @Nullable Variable find(List<String> name, boolean required) {
    for (VariableScope level : scopes) {
      Variable found = find(level, name, required);
      if (found == null && name.size() > 1 && name.getFirst().equals(level.label())) {
        found = find(level, name.subList(1, name.size()), required);
      }
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private static @Nullable Variable find(VariableScope level, List<String> name, boolean required) {
    Variable found = level.variables().get(name.getFirst());
    if (name.size() == 1) {
      return found;
    }
    if (name.size() > 2 || !(found instanceof Composite row)) {
      return null;
    }
    for (Single field : Objects.requireNonNullElse(row.fields, List.<Single>of())) {
      if (field.column.name().equals(name.getLast())) {
        return field;
      }
    }
    // See TriggerSystemColumns.
    Variable system = level.variables().get(String.join(".", name));
    if (system != null || !required) {
      return system;
    }
    if (row.named.isComposite() && TriggerSystemColumns.exists(name.getLast())) {
      throw SqlError.unsupported(
          "system column \"%s\" of record \"%s\"".formatted(name.getLast(), name.getFirst()));
    }
    throw row.fields == null
        ? new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "record \"%s\" is not assigned yet".formatted(name.getFirst()))
            .withDetail("The tuple structure of a not-yet-assigned record is indeterminate.")
        : new SqlError(
            SqlState.UNDEFINED_COLUMN,
            "record \"%s\" has no field \"%s\"".formatted(name.getFirst(), name.getLast()));
  }
}
