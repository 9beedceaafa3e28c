package io.halcyon.sql.plpgsql.interpreter;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.plpgsql.interpreter.Variables.Composite;
import io.halcyon.sql.plpgsql.interpreter.Variables.Single;
import io.halcyon.sql.plpgsql.interpreter.Variables.Variable;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The names that the binder has looked up for a statement, with what it found. The binding serves
/// every scope in which they resolve alike, whatever else is declared there. The variables that
/// were found are the statement's parameters. Owned by the session's thread.
final class VariableReferences {
  private static final int REFERENCE_BYTES = 96;
  private static final int PARAMETER_BYTES = 48;

  /// @param row null unless the name is that of a row variable
  /// @param columns the scalar variable, or the fields of the row; empty if nothing was found
  /// @param slots the index of each column among the parameters
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Reference(
      List<String> name,
      boolean required,
      @Nullable RowState row,
      List<OutputColumn> columns,
      int[] slots) {}

  private record RowState(SqlType named, boolean absent, boolean assigned) {}

  private final boolean yieldToColumns;
  private final boolean hideColumns;
  private final List<Reference> references = new ArrayList<>();
  // Whether each name is that of a transition table.
  private final Map<String, Boolean> tables = new HashMap<>();
  private int parameterCount;
  private boolean needsConstants;
  private boolean incomplete;

  VariableReferences(Variables variables) {
    this.yieldToColumns = variables.yieldToColumns();
    this.hideColumns = variables.hideColumns();
  }

  /// Returns whether a binding must contain values: the rows of a transition table, or a value
  /// without a usable type.
  boolean needsConstants() {
    return needsConstants;
  }

  /// Returns whether the binding depends on a lookup that is not recorded, and must not be reused.
  boolean isIncomplete() {
    return incomplete;
  }

  /// Returns the estimated size, which grows with every new name.
  long bytes() {
    return (long) REFERENCE_BYTES * (references.size() + tables.size())
        + (long) PARAMETER_BYTES * parameterCount;
  }

  /// Returns the variables that are the parameters; null if a name resolves differently here.
  Single @Nullable [] parametersIn(Variables variables) {
    if (variables.yieldToColumns() != yieldToColumns
        || variables.hideColumns() != hideColumns
        || !hasSameTables(variables)) {
      return null;
    }
    Single[] parameters = new Single[parameterCount];
    for (int i = 0; i < references.size(); i++) {
      Reference reference = references.get(i);
      Variable found;
      try {
        found = variables.lookUp(reference.name, reference.required);
      } catch (SqlError _) {
        // A record has lost the field. Binding again reports that, with its position.
        return null;
      }
      if (!fill(reference, found, parameters)) {
        return null;
      }
    }
    return parameters;
  }

  private boolean hasSameTables(Variables variables) {
    if (!tables.isEmpty()) {
      for (Map.Entry<String, Boolean> each : tables.entrySet()) {
        if ((variables.table(each.getKey()) != null) != each.getValue()) {
          return false;
        }
      }
    }
    return true;
  }

  /// Puts a variable into its slots, and returns whether it is like the one that was bound.
  private static boolean fill(Reference reference, @Nullable Variable found, Single[] parameters) {
    RowState was = reference.row;
    return switch (found) {
      case null -> was == null && reference.slots.length == 0;
      case Single single ->
          was == null && reference.slots.length == 1 && fill(reference, 0, single, parameters);
      case Composite row -> {
        List<Single> fields = row.fields();
        boolean alike =
            was != null
                && was.named.declaredOid() == row.named.declaredOid()
                && was.absent == row.isAbsent()
                && was.assigned == row.isAssigned()
                && fields.size() == reference.slots.length;
        for (int i = 0; alike && i < fields.size(); i++) {
          alike = fill(reference, i, fields.get(i), parameters);
        }
        yield alike;
      }
    };
  }

  private static boolean fill(Reference reference, int index, Single found, Single[] parameters) {
    OutputColumn was = reference.columns.get(index);
    // Names that share a slot must still be aliases.
    Single earlier = parameters[reference.slots[index]];
    parameters[reference.slots[index]] = found;
    return (earlier == null || earlier == found)
        && was.modifier() == found.column.modifier()
        && was.name().equals(found.column.name())
        && bindsAlike(was.type(), found.column.type());
  }

  /// Also compares what `SqlType.equals` ignores.
  @SuppressWarnings("ReferenceEquality") // a shortcut
  private static boolean bindsAlike(SqlType was, SqlType now) {
    if (was == now) {
      return true;
    }
    List<TypeDetails.Field> fields = was.fields();
    boolean alike =
        was.equals(now)
            && was.declaredOid() == now.declaredOid()
            && Objects.equals(was.collation(), now.collation())
            && fields.size() == now.fields().size();
    for (int i = 0; alike && i < fields.size(); i++) {
      TypeDetails.Field other = now.fields().get(i);
      alike =
          fields.get(i).name().equals(other.name())
              && bindsAlike(fields.get(i).type(), other.type());
    }
    return alike;
  }

  /// Returns the resolver for one execution in a scope whose names resolve as recorded.
  Resolver resolverIn(Variables variables) {
    return new Resolver(variables);
  }

  /// Binds variables as parameters, and records each new name.
  final class Resolver implements VariableResolver {
    private final Variables variables;
    private int parametersMax = Integer.MAX_VALUE;

    private Resolver(Variables variables) {
      this.variables = variables;
    }

    /// Declares how many values the execution has. It binds again if it meets a newer catalog, and
    /// any further variable must then be a constant.
    void limitTo(int count) {
      parametersMax = count;
    }

    @Override
    public @Nullable BoundExpression value(List<String> name, boolean required, Position at) {
      Variable found;
      try {
        found = variables.lookUp(name, required);
      } catch (SqlError e) {
        incomplete = true;
        throw e;
      }
      Single[] known = parametersIn(variables);
      if (known == null) {
        // Binding has called the routine itself, which has recorded the names of its own scope.
        incomplete = true;
        return variables.value(name, required, at);
      }
      List<Single> parameters = new ArrayList<>(Arrays.asList(known));
      if (!Lists.any(references, each -> each.required == required && each.name.equals(name))) {
        record(name, required, found, parameters);
      }
      return found == null
          ? null
          : Variables.expressionOf(found, at, each -> bound(each, parameters.indexOf(each), at));
    }

    private BoundExpression bound(Single variable, int slot, Position at) {
      SqlType type = variable.column.type();
      boolean untyped = type.equals(Types.UNKNOWN) || type.equals(Types.VOID);
      needsConstants |= untyped;
      incomplete |= slot >= parametersMax;
      return untyped || slot >= parametersMax
          ? variables.constantOf(variable, at)
          : new BoundExpression.Parameter(at, type, variable.column.modifier(), slot + 1);
    }

    @Override
    public boolean hideColumns() {
      return hideColumns;
    }

    @Override
    public BoundQuery.@Nullable TransitionTable table(String name) {
      BoundQuery.TransitionTable found = variables.table(name);
      tables.put(name, found != null);
      needsConstants |= found != null;
      return found;
    }
  }

  /// @param parameters the variables that have slots, to which it adds
  private void record(
      List<String> name, boolean required, @Nullable Variable found, List<Single> parameters) {
    List<Single> singles =
        switch (found) {
          case null -> List.of();
          case Single single -> List.of(single);
          case Composite row -> row.fields();
        };
    parameters.addAll(Lists.filter(singles, each -> !parameters.contains(each)));
    parameterCount = parameters.size();
    references.add(
        new Reference(
            List.copyOf(name),
            required,
            found instanceof Composite row
                ? new RowState(row.named, row.isAbsent(), row.isAssigned())
                : null,
            Lists.map(singles, each -> each.column),
            singles.stream().mapToInt(parameters::indexOf).toArray()));
  }
}
