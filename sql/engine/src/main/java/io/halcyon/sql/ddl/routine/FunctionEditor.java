package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.bind.RoutineLookup;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// Executes `ALTER` and `COMMENT` for functions and procedures.
public record FunctionEditor(CatalogEditor editor) {
  public static boolean edits(ObjectKind kind) {
    return kind == ObjectKind.FUNCTION
        || kind == ObjectKind.PROCEDURE
        || kind == ObjectKind.ROUTINE
        || kind == ObjectKind.AGGREGATE;
  }

  /// Returns the function that a statement refers to.
  public FunctionDescriptor find(ObjectRef object) {
    return new RoutineLookup(editor.view()).find(object);
  }

  public String alter(RoutineStatement.AlterFunction alter) {
    FunctionDescriptor function = find(alter.routine());
    if (function.aggregate() != null) {
      throw isAggregate(function);
    }
    FunctionAttributes attributes =
        new FunctionAttributes(editor, alter.attributes(), function, function.procedure());
    editor
        .transaction()
        .edit()
        .put(
            function
                .with(
                    attributes.volatility,
                    attributes.strict,
                    attributes.settings,
                    function.comment(),
                    attributes.hints(function.returnsSet()))
                .secured(attributes.definer, function.restricted()));
    return "ALTER " + alter.routine().kind().words();
  }

  public static SqlError isAggregate(FunctionDescriptor function) {
    return new SqlError(
        SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an aggregate function".formatted(function.name()));
  }

  public String comment(ObjectStatement.Comment comment) {
    FunctionDescriptor function = find(comment.target());
    editor
        .transaction()
        .edit()
        .put(
            function.with(
                function.volatility(),
                function.strict(),
                function.settings(),
                comment.text(),
                function.hints()));
    return "COMMENT";
  }

  /// Moves or renames a function. A null schema or name stays unchanged.
  public String move(ObjectRef object, @Nullable SchemaDescriptor place, @Nullable String name) {
    FunctionDescriptor old = find(object);
    FunctionDescriptor moved =
        old.named(place == null ? old.schema() : place.id(), name == null ? old.name() : name);
    FunctionDescriptor there =
        editor.snapshot().routines().find(moved.schema(), moved.name(), moved.argumentTypes());
    if (there != null && (name != null || there.id() != old.id())) {
      throw new SqlError(
          SqlState.DUPLICATE_FUNCTION,
          "function %s already exists in schema \"%s\""
              .formatted(
                  editor.snapshot().routines().described(there),
                  editor.snapshot().schemaName(there.schema())));
    }
    editor.put(moved);
    return "ALTER " + object.kind().words();
  }
}
