package io.halcyon.sql.auth.check;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks `USAGE` on the types that a DDL statement newly declares. As in PostgreSQL, the privilege
/// controls only which objects depend on a type, and not the use of its values.
///
/// @param before the catalog before the statement
record TypeUsageChecker(PrivilegeChecker user, Statement statement, CatalogSnapshot before) {
  /// @param old null for a new object
  /// @throws SqlError 42501 if the user lacks the privilege
  void check(@Nullable Descriptor old, Descriptor current) {
    boolean replaced =
        statement instanceof RoutineStatement.CreateFunction
            || statement instanceof RoutineStatement.CreateAggregate;
    Map<Integer, Integer> known =
        old == null || (replaced && old instanceof FunctionDescriptor) ? Map.of() : declared(old);
    declared(current)
        .forEach((place, type) -> {
          if (!type.equals(known.get(place)) && !user.mayUseType(type)) {
            Descriptor definer = Objects.requireNonNull(before.definerOf(type));
            throw new SqlError(
                SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for type " + definer.name());
          }
        });
  }

  /// Returns the OIDs of the types that an object declares, by a number that later versions of the
  /// object keep.
  private Map<Integer, Integer> declared(Descriptor object) {
    Map<Integer, Integer> types = new TreeMap<>();
    Consumer<Integer> next = type -> types.put(types.size(), type);
    switch (object) {
      case TableDescriptor table ->
          table
              .columns()
              .forEach(
                  each -> types.put(each.id(), each.domain() == 0 ? each.type() : each.domain()));
      case ViewDescriptor view -> view.types().forEach(next);
      case CompositeDescriptor type -> {
        List<Integer> numbers = type.numbers();
        type.attributes().forEach(each -> types.put(numbers.get(types.size()), each.type()));
      }
      case DomainDescriptor domain -> next.accept(domain.type());
      case FunctionDescriptor function -> {
        function.parameters().forEach(each -> next.accept(each.type()));
        next.accept(function.result());
        next.accept(RowTypes.oid(before.find(function.rowsOf())));
        if (function.aggregate() != null) {
          next.accept(function.aggregate().stateType());
        }
      }
      case OperatorDescriptor operator -> {
        operator.types().forEach(next);
        if (before.find(operator.function()) instanceof FunctionDescriptor function) {
          next.accept(before.routines().resultOf(function).declaredOid());
        }
      }
      case CastDescriptor cast -> cast.types().forEach(next);
      default -> {
        // It declares no types. PostgreSQL does not check a range's subtype.
      }
    }
    return types;
  }
}
