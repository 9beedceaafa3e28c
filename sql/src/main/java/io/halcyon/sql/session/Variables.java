package io.halcyon.sql.session;

import io.halcyon.sql.ast.Position;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.memory.Footprint;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The variables of a `DO` that can be seen at the moment, and the memory for their values. Owned
/// by the session's thread.
final class Variables {
  private final MemoryBudget memory;
  private final Deque<Level> levels = new ArrayDeque<>();

  /// Those of one block or loop.
  private record Level(@Nullable String label, Map<String, Variable> variables) {}

  /// What has a name.
  sealed interface Variable {}

  /// A variable of one value, or a field.
  static final class Single implements Variable {
    final OutputColumn column;
    boolean constant;
    boolean notNull;
    private @Nullable Object value;

    Single(OutputColumn column) {
      this.column = column;
    }
  }

  /// A variable of fields.
  static final class Composite implements Variable {
    /// Whether its fields stay the same, whatever is put into it.
    final boolean fixed;

    // Null as long as it has not had any.
    private @Nullable List<Single> fields;

    Composite(@Nullable List<OutputColumn> columns) {
      this.fixed = columns != null;
      this.fields = columns == null ? null : columns.stream().map(Single::new).toList();
    }
  }

  Variables(MemoryBudget memory) {
    this.memory = memory;
  }

  /// Does something during which more variables are declared.
  <T extends @Nullable Object> T within(@Nullable String label, Supplier<T> body) {
    levels.push(new Level(label, new HashMap<>()));
    try {
      return body.get();
    } finally {
      levels.pop().variables().values().forEach(this::clear);
    }
  }

  void declare(String name, Variable variable) {
    levels.element().variables().put(name, variable);
  }

  /// Declares a variable with a value that is of its type.
  Single declare(String name, SqlType type, @Nullable Object value) {
    Single single = new Single(new OutputColumn(name, type, -1));
    declare(name, single);
    set(single, value);
    return single;
  }

  /// @param value of its type
  /// @throws SqlError 53200 if there is no room for it
  void set(Single variable, @Nullable Object value) {
    long more = Footprint.ofOne(value) - Footprint.ofOne(variable.value);
    if (more > 0) {
      var _ = memory.reserve(more);
    } else {
      memory.release(-more);
    }
    variable.value = value;
  }

  /// Returns the fields that are to take a row of some columns.
  List<Single> fieldsFor(Composite variable, List<OutputColumn> columns) {
    if (!variable.fixed) {
      clear(variable);
      variable.fields = columns.stream().map(Single::new).toList();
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

  /// Returns what a name means that is assigned to.
  ///
  /// @throws SqlError 42601 if it means nothing
  Variable target(List<String> name) {
    Variable found = find(name, true);
    if (found == null) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "\"%s\" is not a known variable".formatted(String.join(".", name)));
    }
    return found;
  }

  /// See {@link SessionServices#variable}.
  @Nullable BoundExpression value(List<String> name, boolean required, Position at) {
    return switch (find(name, required)) {
      case null -> null;
      case Single single -> constant(single, at);
      case Composite row when row.fields == null ->
          new BoundExpression.Constant(at, Types.RECORD, -1, null);
      case Composite row -> {
        List<Single> fields = Objects.requireNonNull(row.fields);
        yield new BoundExpression.RowConstructor(
            at,
            Types.RECORD,
            -1,
            fields.stream().map(field -> constant(field, at)).toList(),
            fields.stream().map(field -> field.column.name()).toList());
      }
    };
  }

  private static BoundExpression constant(Single variable, Position at) {
    return new BoundExpression.Constant(
        at, variable.column.type(), variable.column.modifier(), variable.value);
  }

  /// Finds `variable`, `variable.field`, or one of these behind a label.
  private @Nullable Variable find(List<String> name, boolean required) {
    for (Level level : levels) {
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

  private static @Nullable Variable find(Level level, List<String> name, boolean required) {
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
    if (!required) {
      return null;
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
