package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user-defined function, resolved in one catalog version.
///
/// @param signature as the binder sees it
/// @param parameters all parameters, with their names and types
/// @param results the result columns; the output parameters, if there are any
/// @param returnsRow whether `results` are the fields of a row, even if there is only one
/// @param reach its table access, including that of its transitive callees
/// @param definer the role whose privileges it runs with; null for the caller's
/// @param catalog the version in which it was resolved
public record Routine(
    FunctionDescriptor descriptor,
    Function signature,
    List<OutputColumn> parameters,
    List<OutputColumn> results,
    boolean returnsRow,
    Reach reach,
    @Nullable String definer,
    CatalogSnapshot catalog) {
  /// Returns whether it is a trigger function.
  public boolean isForTriggers() {
    return descriptor.result() == Types.TRIGGER.oid();
  }

  /// Returns whether its caller chooses the types of its arguments, or of a trigger's rows.
  public boolean takesAnyType() {
    return isForTriggers()
        || signature.arguments().stream().anyMatch(each -> each.category() == 'P');
  }

  /// Returns a copy with its polymorphic types resolved for a call.
  ///
  /// @param given the argument types, after the binder's coercions

  public Routine taking(List<SqlType> given) {
    if (!Lists.any(signature.arguments(), Polymorphism::isPolymorphic)
        && !(descriptor.takesCollation() && Lists.any(given, each -> each.collation() != null))) {
      return this;
    }
    List<OutputColumn> columns = Lists.map(results, each -> resolved(each, given));
    SqlType first = columns.getFirst().type();
    boolean row =
        !returnsRow
            && !descriptor.givesParameters()
            && first.isComposite()
            && first.domain() == null;
    return new Routine(
        descriptor,
        signature,
        Lists.map(parameters, each -> collated(resolved(each, given), given)),
        row ? OutputColumn.fieldsOf(first) : columns,
        returnsRow || row,
        reach,
        definer,
        catalog);
  }

  private OutputColumn resolved(OutputColumn column, List<SqlType> given) {
    return Polymorphism.solve(given, signature.arguments(), column.type())
            instanceof Polymorphism.Solution(_, SqlType type)
        ? new OutputColumn(column.name(), type, column.modifier())
        : column;
  }

  /// Parameters take the collation of the call, which the binder has given to all its arguments. If
  /// the arguments conflict, the parameters keep those of their types.
  private static OutputColumn collated(OutputColumn parameter, List<SqlType> given) {
    for (SqlType type : given) {
      if (type.collation() != null && !type.collation().equals(Collation.INDETERMINATE)) {
        return new OutputColumn(
            parameter.name(), parameter.type().collated(type.collation()), parameter.modifier());
      }
    }
    return parameter;
  }
}
