package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.reference.ReferenceRecorder;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/// Checks that the SQL of individually restored objects calls what it called in the backup. The
/// cluster may have gained a closer overload or a cast since.
///
/// @param restored the cluster's catalog with the restored objects
record RestoredCalls(CatalogSnapshot backup, CatalogSnapshot restored, Renumbering renumbering) {
  RestoredCalls {
    var _ = ReferenceRecorder.complete(backup);
    var _ = ReferenceRecorder.complete(restored);
  }

  /// @param id of an object in the backup
  /// @throws SqlError 42725
  void requireSame(int id) {
    Descriptor object = Objects.requireNonNull(restored.whole().find(renumbering.id(id)));
    CatalogSnapshot database = restored.in(restored.databaseOf(object));
    Set<Object> allowed = calledInBackup(id);
    for (Reference reference : database.references().of(object)) {
      String other =
          switch (database.find(reference.id())) {
            case FunctionDescriptor function when !allowed.contains(function.id()) ->
                "function " + database.routines().described(function);
            case CustomObject custom when !allowed.contains(definition(custom, database)) ->
                definition(custom, database);
            case null, default -> null;
          };
      if (other != null) {
        throw new SqlError(
            SqlState.AMBIGUOUS_FUNCTION,
            "\"%s\" would use %s, which it did not use in the backup: rename that, or restore the database"
                .formatted(object.name(), other));
      }
    }
  }

  /// Returns the cluster's ids of the functions, and the descriptions of the operators and casts.
  private Set<Object> calledInBackup(int id) {
    Descriptor object = Objects.requireNonNull(backup.whole().find(id));
    CatalogSnapshot database = backup.in(backup.databaseOf(object));
    Set<Object> called = new HashSet<>();
    for (Reference reference : database.references().of(object)) {
      called.add(
          database.find(reference.id()) instanceof CustomObject custom
              ? definition(custom, database)
              : renumbering.id(reference.id()));
    }
    return called;
  }

  /// Describes an object, and the function that an operator or a cast stands for.
  private static String definition(CustomObject custom, CatalogSnapshot database) {
    int id =
        switch (custom) {
          case OperatorDescriptor operator -> operator.function();
          case CastDescriptor cast -> cast.function();
          default -> 0;
        };
    String described = custom.described(database);
    return database.find(id) instanceof FunctionDescriptor function
        ? "%s with function %s.%s"
            .formatted(described, database.schemaName(function.schema()), function.name())
        : id == 0 ? described : described + " with built-in function " + id;
  }
}
