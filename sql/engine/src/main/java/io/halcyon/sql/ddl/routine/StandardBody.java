package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Parameter;
import io.halcyon.sql.catalog.PinnedFunctions;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.expression.BodyText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Polymorphism;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides how a `RETURN` or `BEGIN ATOMIC` body is stored. A body that cannot be bound now is
/// stored like a quoted one, because releases up to 0.3.0 ran such bodies.
///
/// @param place the routine's schema
record StandardBody(
    CatalogEditor editor,
    RoutineStatement.CreateFunction create,
    SchemaDescriptor place,
    List<Parameter> parameters) {
  /// The classes of SQLSTATEs that blame the body, and not the transaction or the server.
  private static final Set<String> INVALID_BODY = Set.of("0A", "22", "23", "3F", "42", "54");

  /// @param bound see {@link FunctionDescriptor#bound}
  record Stored(String text, boolean bound) {}

  /// @param old the routine that is replaced, if any
  Stored stored(@Nullable FunctionDescriptor old) {
    RoutineStatement.Body body = Objects.requireNonNull(create.body());
    String written = text(body, Spelling.AS_WRITTEN);
    List<SqlType> types = Lists.map(parameters, each -> editor.snapshot().type(each.type()));
    boolean polymorphic = Lists.any(types, Polymorphism::isPolymorphic);
    String unbound =
        (Lists.any(types, SqlType::collatable) && !polymorphic
                ? FunctionDescriptor.STANDARD_BODY
                : "")
            + text(body, new WithSchemas(editor.view()));
    // An unchanged function of an earlier release keeps its behavior while its results are stored.
    if (old != null
        && !old.bound()
        && (old.body().equals(written) || old.body().equals(unbound))
        && isPinned(old)) {
      return unbound(old.body(), "An index or a generated column stores its results.");
    }
    if (polymorphic) {
      return unbound(unbound, "It has polymorphic parameters.");
    }
    try {
      return new Stored(
          BodyText.of(
              written, place, create.name().last(), inputs(), editor.view(), editor.session()),
          true);
    } catch (SqlError e) {
      if (!INVALID_BODY.contains(e.sqlState().substring(0, 2))) {
        throw e;
      }
      return unbound(unbound, "It cannot be bound now: %s.".formatted(e.message()));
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

  private Stored unbound(String text, String reason) {
    editor
        .session()
        .services()
        .notices()
        .send(
            new SqlError(
                    SqlState.WARNING,
                    "the body of \"%s\" will be bound at each call".formatted(create.name().last()))
                .withDetail(reason)
                .withHint(
                    "Its names may resolve along the caller's search path, and follow no rename."));
    return new Stored(text, false);
  }

  static String text(RoutineStatement.Body body, Spelling spelling) {
    return switch (body) {
      case RoutineStatement.ReturnBody(Expression value) -> select(value, spelling);
      case RoutineStatement.AtomicBody(List<Statement> statements) ->
          String.join(
              ";\n",
              Lists.map(
                  statements,
                  each ->
                      each instanceof RoutineStatement.Return(_, Expression value)
                          ? select(value, spelling)
                          : Printer.print(each, spelling)));
    };
  }

  private static String select(Expression value, Spelling spelling) {
    return "SELECT " + Printer.print(value, spelling);
  }

  /// Gives the relations and functions of an unbound body the schemas that they have for its
  /// author. Otherwise a caller could substitute its own, such as a temporary table.
  private record WithSchemas(CatalogView view) implements Spelling {
    @Override
    public QualifiedName relation(QualifiedName name) {
      Relation found = name.parts().size() == 1 ? view.find(name.parts()) : null;
      return found == null ? name : in(found.schema(), name);
    }

    /// Overloads in several schemas stay unqualified, because only binding could choose one.
    @Override
    public QualifiedName function(QualifiedName name) {
      List<Integer> schemas =
          view.visibleUserFunctions(name.parts()).stream()
              .map(FunctionDescriptor::schema)
              .distinct()
              .toList();
      return name.parts().size() == 1
              && schemas.size() == 1
              && Catalog.BUILT_IN.functions(name.parts()).isEmpty()
          ? in(schemas.getFirst(), name)
          : name;
    }

    private QualifiedName in(int schema, QualifiedName name) {
      return new QualifiedName(name.at(), List.of(view.snapshot().schemaName(schema), name.last()));
    }
  }
}
