package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.type.AsciiMarks;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Deparses a {@linkplain FunctionDescriptor#bound bound} body into text that would recreate it,
/// also in another database. Immutable.
public record BodyDeparser(FunctionDescriptor function, CatalogView reader) {
  /// Returns the body as `pg_get_function_sqlbody` does.
  String clause() {
    CatalogSnapshot catalog = reader.snapshot();
    List<SqlType> types = Lists.map(function.argumentTypes(), catalog::type);
    List<String> statements =
        Lists.map(
            new TextPrinter(reader).statements(function.body(), function),
            each ->
                withNames(
                    ExtensionNameQualifier.ofBody(Parser.stored(each), types, reader), catalog));
    String value =
        statements.size() == 1 && !function.procedure()
            ? valueOf(Parser.stored(statements.getFirst()))
            : null;
    return value != null
        ? "RETURN " + value
        : statements.stream()
            .map(each -> " " + each + ";\n")
            .collect(Collectors.joining("", "BEGIN ATOMIC\n", "END"));
  }

  /// Returns the statements of any function's body, without ids.
  public static String source(FunctionDescriptor function, CatalogSnapshot catalog) {
    return function.bound()
        ? withNames(
            String.join(
                ";\n", TextPrinter.withSchemas(catalog).statements(function.body(), function)),
            catalog)
        : function.body();
  }

  /// Returns the expression of a query that consists of nothing else; otherwise null.
  private static @Nullable String valueOf(Statement statement) {
    if (statement instanceof Query query
        && query.body() instanceof Query.Select select
        && select.items().size() == 1) {
      String value = Printer.print(select.items().getFirst().expression());
      return Printer.print(statement).equals("SELECT " + value) ? value : null;
    }
    return null;
  }

  /// Replaces the ids of `regclass` values, which another database would not have.
  static String withNames(String text, CatalogSnapshot catalog) {
    return RegclassIds.replaceRegclasses(
        AsciiMarks.removed(text),
        id ->
            catalog.find(id) instanceof Relation found
                ? "CAST(%s AS regclass)"
                    .formatted(
                        QuotedLiteral.of(
                            QuotedName.joined(
                                List.of(catalog.schemaName(found.schema()), found.name()))))
                : null);
  }
}
