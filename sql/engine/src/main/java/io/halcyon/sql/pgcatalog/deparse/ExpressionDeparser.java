package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.type.AsciiMarks;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Formats stored expressions for display, so that they keep their meaning under the reader's
/// search path, even in another database. Stateless.
public final class ExpressionDeparser {

  private ExpressionDeparser() {}

  /// The scope in which an expression's names are resolved.
  ///
  /// @param table the one that has the expression, if any
  public record NameScope(@Nullable Relation table, Function<CatalogView, RowExpressions> binder) {
    public static final NameScope NOTHING =
        new NameScope(null, names -> RowExpressions.over(names, SessionContext.FOR_TEXTS, null));

    /// Returns the scope of a table's columns, which also allows a policy's subqueries.
    public static NameScope table(Relation table) {
      return new NameScope(
          table,
          names ->
              RowExpressions.ofPolicy(
                  names, SessionContext.FOR_TEXTS, names.snapshot().described(table)));
    }

    public static NameScope trigger(Relation table) {
      return new NameScope(
          table,
          names -> NOTHING.binder().apply(names).ofTriggers(names.snapshot().described(table)));
    }

    public static NameScope value(DomainDescriptor domain) {
      return new NameScope(
          null,
          names ->
              RowExpressions.ofValue(
                  names.snapshot().type(domain.type()),
                  domain.modifier(),
                  names,
                  SessionContext.FOR_TEXTS));
    }
  }

  public static String deparse(
      String stored, NameScope scope, List<String> path, CatalogSnapshot catalog) {
    return RegclassIds.replaceRegclasses(
        AsciiMarks.removed(
            ExtensionNameQualifier.ofExpression(
                named(stored, scope, path, catalog), scope, path, catalog)),
        id ->
            catalog.find(id) instanceof Relation sequence ? named(sequence, path, catalog) : null);
  }

  /// Returns an expression over a table as `pg_get_expr` does: an operation is in parentheses.
  public static String deparseParenthesized(
      String stored, Relation table, List<String> path, CatalogSnapshot catalog) {
    String text = deparse(stored, NameScope.table(table), path, catalog);
    return new Parser(ParserConfig.DEFAULT).expression(stored) instanceof Expression.Operation
        ? "(" + text + ")"
        : text;
  }

  private static String named(Relation sequence, List<String> path, CatalogSnapshot catalog) {
    String schema = catalog.schemaName(sequence.schema());
    String name = QuotedName.along(path, schema, sequence.name());
    return QuotedLiteral.of(name) + "::regclass";
  }

  /// Returns a stored expression with names, except in its `regclass` values. Release 0.4.0 stored
  /// the types in `public` unqualified.
  static String named(String stored, NameScope scope, List<String> path, CatalogSnapshot catalog) {
    if (!IdName.in(stored).isEmpty() || path.contains("public")) {
      return new TextPrinter(new CatalogView(catalog, path, SystemTables.byName()))
          .expression(stored, scope.table());
    }
    return Printer.print(
        new Parser(ParserConfig.DEFAULT).expression(stored),
        new Spelling() {
          @Override
          public QualifiedName type(QualifiedName name) {
            boolean own =
                name.parts().size() == 1
                    && Catalog.BUILT_IN.type(name.parts()) == null
                    && new CatalogView(catalog, List.of("public"), Map.of()).userType(name.parts())
                        != null;
            return own ? new QualifiedName(name.at(), List.of("public", name.last())) : name;
          }
        });
  }
}
