package io.halcyon.sql.ddl.routine;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import java.util.List;

/// Spells a `RETURN` or `BEGIN ATOMIC` body with the schemas that its relations and functions have
/// for its author. Otherwise a caller could substitute its own, such as a temporary table.
record StandardBody(CatalogView view) implements Spelling {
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
