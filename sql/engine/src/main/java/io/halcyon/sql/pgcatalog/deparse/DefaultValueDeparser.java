package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.TypeBinder;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Formats default expressions as PostgreSQL does. ORMs parse constant defaults to initialize new
/// objects, so the exact text matters: `FALSE` instead of `false` yields NULL. Stateless.
public final class DefaultValueDeparser {
  private DefaultValueDeparser() {}

  /// Returns a column's default with sequences shown by name, or null if it has none.
  ///
  /// @param path the search path; objects in these schemas are not qualified
  public static @Nullable String of(
      TableDescriptor table, ColumnDescriptor column, List<String> path, CatalogSnapshot catalog) {
    return of(
        column.defaultText(),
        column.sqlType(),
        ExpressionDeparser.NameScope.table(table),
        path,
        catalog);
  }

  /// Formats a stored default of the given type that references no columns.
  public static @Nullable String of(
      @Nullable String stored, SqlType type, List<String> path, CatalogSnapshot catalog) {
    return of(stored, type, ExpressionDeparser.NameScope.NOTHING, path, catalog);
  }

  private static @Nullable String of(
      @Nullable String stored,
      SqlType type,
      ExpressionDeparser.NameScope scope,
      List<String> path,
      CatalogSnapshot catalog) {
    if (stored == null) {
      return null;
    }
    String named = TextPrinter.withSchemas(catalog).expression(stored, scope.table());
    return switch (new Parser(ParserConfig.DEFAULT).expression(named)) {
      case Expression.BooleanLiteral(_, boolean value) -> Boolean.toString(value);
      case Expression.Null _ -> "NULL::" + DdlDeparser.typeName(type, path, catalog);
      case Expression.IntegerLiteral(_, int value) when value < 0 -> "'" + value + "'::integer";
      case Expression.StringLiteral(_, String text) -> literal(text, type, path, catalog);
      case Expression.Cast(_, Expression.StringLiteral(_, String text), var name)
          when isPlain(name) ->
          literal(text, named(name, catalog), path, catalog);
      case Expression.TypedLiteral(_, var name, _, String text) when isPlain(name) ->
          literal(text, named(name, catalog), path, catalog);
      case Expression.Call _,
          Expression.SpecialCall _,
          Expression.ContextValue _,
          Expression.Cast _,
          Expression.ArrayConstructor _,
          Expression.Case _,
          Expression.IntegerLiteral _,
          Expression.NumericLiteral _,
          Expression.BitLiteral _,
          Expression.TypedLiteral _ ->
          ExpressionDeparser.deparse(stored, scope, path, catalog);
      // Dumps print this after DEFAULT, where some operators need parentheses.
      default -> "(" + ExpressionDeparser.deparse(stored, scope, path, catalog) + ")";
    };
  }

  private static boolean isPlain(TypeName name) {
    return name.modifiers().isEmpty() && name.intervalFields() == null;
  }

  /// Release 0.4.0 stored the names of types in `public` unqualified.
  private static SqlType named(TypeName name, CatalogSnapshot catalog) {
    return new TypeBinder(new CatalogView(catalog, List.of("public"), Map.of()))
        .bindForCast(name)
        .type();
  }

  /// Returns a constant as `pg_get_expr` shows it.
  private static String literal(
      String written, SqlType type, List<String> path, CatalogSnapshot catalog) {
    // Normalizing other types would need a session, or lose meaning that depends on the column's
    // type modifier.
    SqlType single = type.isArray() ? Types.elementOf(type) : type;
    boolean rewritten =
        ("BNDSIR".indexOf(single.category()) >= 0 && !Types.namesObjects(single))
            || Types.isMacAddress(single)
            || single.equals(Types.POINT)
            || List.of(Types.JSONB, Types.JSON, Types.UUID, Types.BYTEA).contains(single);
    SessionContext session = SessionContext.FOR_TEXTS;
    // Enum arrays are normalized as text arrays, which needs no particular version of the enum.
    SqlType as =
        type.isArray() && single.kind() == SqlType.Kind.ENUM
            ? Objects.requireNonNull(Types.arrayOf(Types.TEXT))
            : type;
    String text =
        rewritten || !as.equals(type)
            ? TextFormats.write(as, TextFormats.read(as, -1, written, session), session)
            : written;
    if (type.equals(Types.BOOL)) {
      return Boolean.toString(text.equals("t"));
    }
    boolean bare =
        type.equals(Types.INT4)
            ? !text.startsWith("-")
            : type.equals(Types.NUMERIC) && text.matches("[0-9]+\\.[0-9]+");
    return bare ? text : QuotedLiteral.of(text) + "::" + DdlDeparser.typeName(type, path, catalog);
  }
}
