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

/// A user's function, as it is in one version of the catalog.
///
/// @param signature as the binder sees it
/// @param parameters all of them, with their names and types
/// @param results its one column or several; those of parameters, if any go out
/// @param returnsRow whether these are the fields of its result, however few they are
/// @param reach with that of all that it may call
/// @param definer the role whose rights it runs with; null for its caller's
public record Routine(
    FunctionDescriptor descriptor,
    Function signature,
    List<OutputColumn> parameters,
    List<OutputColumn> results,
    boolean returnsRow,
    Reach reach,
    @Nullable String definer) {
  /// Returns whether it is one that triggers call.
  public boolean isForTriggers() {
    return descriptor.result() == Types.TRIGGER.oid();
  }

  /// Returns it with the types that its polymorphic ones stand for in a call.
  ///
  /// @param given the types of the arguments, as the binder has converted them

  public Routine taking(List<SqlType> given) {
    if (!Lists.any(signature.arguments(), Polymorphism::isPolymorphic)
        && !Lists.any(given, each -> each.collation() != null)) {
      return this;
    }
    List<OutputColumn> columns = Lists.map(results, each -> resolved(each, given));
    SqlType first = columns.getFirst().type();
    boolean row = !returnsRow && !descriptor.givesParameters() && first.isComposite();
    return new Routine(
        descriptor,
        signature,
        Lists.map(parameters, each -> collated(resolved(each, given), given)),
        row ? OutputColumn.fieldsOf(first) : columns,
        returnsRow || row,
        reach,
        definer);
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
