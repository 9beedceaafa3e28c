package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.bind.BodyBinder;
import io.halcyon.sql.bind.NamedParameters;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Parameter;
import io.halcyon.sql.catalog.PinnedFunctions;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.reference.TextResolver;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Binds a `RETURN` or `BEGIN ATOMIC` body, and converts it to its stored form.
///
/// @param place the routine's schema
record StandardBody(
    CatalogEditor editor,
    RoutineStatement.CreateFunction create,
    SchemaDescriptor place,
    List<Parameter> parameters) {
  /// @param bound see {@link FunctionDescriptor#bound}
  record Stored(String text, boolean bound) {}

  /// @param old the routine that is replaced, if any
  /// @throws SqlError if the body is invalid
  Stored stored(@Nullable FunctionDescriptor old) {
    String written = text(Objects.requireNonNull(create.body()));
    // An unchanged function of an earlier release keeps its behavior while its results are stored.
    if (old != null && !old.bound() && old.body().equals(written) && isPinned(old)) {
      return new Stored(written, false);
    }
    if (Lists.any(
        parameters,
        each ->
            Polymorphism.isPolymorphic(editor.snapshot().type(each.type()))
                && each.mode().takes())) {
      throw new SqlError(
          SqlState.INVALID_FUNCTION_DEFINITION,
          "SQL function with unquoted function body cannot have polymorphic arguments");
    }
    NamedParameters inputs = new NamedParameters(create.name().last(), inputs());
    try {
      String text =
          TextResolver.statements(
              Parser.parse(written),
              inputs,
              editor.view(),
              (names, each) -> bind(each, inputs, names));
      requireLasting(text);
      return new Stored(text, true);
    } catch (SqlError e) {
      // The position is not one in the statement's text.
      throw e.withoutPosition();
    }
  }

  private void bind(Statement statement, NamedParameters inputs, CatalogView names) {
    DmlPrivilegeChecker checked =
        new DmlPrivilegeChecker(names, editor.session()).withoutExecution();
    new BodyBinder(checked, editor.session()).bind(statement, inputs.types(), _ -> {});
  }

  /// Requires that the author may use the body's relations, and that its objects last as long as
  /// the routine.
  private void requireLasting(String stored) {
    for (IdName id : IdName.in(stored)) {
      Descriptor used = editor.snapshot().find(id.id());
      if (used instanceof Relation && id.kind() != IdName.Kind.PART) {
        editor.privilegeChecker().requireSchemaOf(used.id());
      }
      if (used != null
          && SchemaDescriptor.isTemporary(used)
          && !SchemaDescriptor.isTemporary(place)) {
        throw SqlError.unsupported(
            "temporary object \"%s\" in the unquoted body of a permanent routine"
                .formatted(used.name()));
      }
    }
  }

  private List<OutputColumn> inputs() {
    return parameters.stream()
        .filter(each -> each.mode().takes())
        .map(each -> new OutputColumn(each.name(), editor.snapshot().type(each.type()), -1))
        .toList();
  }

  private boolean isPinned(FunctionDescriptor function) {
    CatalogSnapshot catalog = editor.snapshot();
    return Lists.any(
        catalog.all(),
        each ->
            each instanceof TableDescriptor table
                && new PinnedFunctions(catalog).of(table).contains(function));
  }

  /// Returns the statements of a body as they were written.
  static String text(RoutineStatement.Body body) {
    return switch (body) {
      case RoutineStatement.ReturnBody(Expression value) -> select(value);
      case RoutineStatement.AtomicBody(List<Statement> statements) ->
          String.join(
              ";\n",
              Lists.map(
                  statements,
                  each ->
                      each instanceof RoutineStatement.Return(_, Expression value)
                          ? select(value)
                          : Printer.print(each)));
    };
  }

  private static String select(Expression value) {
    return "SELECT " + Printer.print(value);
  }
}
