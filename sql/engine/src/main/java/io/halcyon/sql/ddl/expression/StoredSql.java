package io.halcyon.sql.ddl.expression;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.bind.NamedParameters;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.reference.TextResolver;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Converts the expressions and queries of DDL statements to the form that the catalog stores
/// (docs/internals/stored-sql.md). Stateless.
public final class StoredSql {

  private static final Pattern SERIAL =
      Pattern.compile("nextval\\(\\d+" + Pattern.quote(RegclassIds.AS_SEQUENCE) + "\\)");

  /// No printed expression has a comment.
  private static final String COPIED = "/* copied */ ";

  private StoredSql() {}

  public static Expression parse(String text) {
    return new Parser(ParserConfig.DEFAULT).expression(text);
  }

  /// Returns the stored form of a `regclass` reference to a sequence or other relation.
  public static String regclassReference(int id) {
    return id + RegclassIds.AS_SEQUENCE;
  }

  /// Returns whether a column's default uses a sequence.
  public static boolean usesSequence(ColumnDescriptor column, int sequence) {
    String text = column.defaultText();
    return text != null && RegclassIds.relationsIn(text).contains(sequence);
  }

  /// Returns the stored text of an expression over the columns of at most one table.
  ///
  /// @param binding binds an expression in the place where this one stands, with the given names
  /// @throws SqlError 0A000 if it contains a subquery, which would run without privilege checks
  public static String of(
      Expression written,
      CatalogView view,
      BiFunction<CatalogView, Expression, BoundExpression> binding) {
    requireNoSubquery(binding.apply(view, written), "a default or check constraint");
    String stored =
        TextResolver.expression(
            written,
            view,
            (names, each) -> {
              var _ = binding.apply(names, each);
            });
    // Stored results and checked rows would not follow a change of the table's columns.
    if (Lists.any(
        IdName.in(stored),
        each -> each.kind() == IdName.Kind.TYPE && RowTypes.relation(each.id()) != 0)) {
      throw SqlError.unsupported(
          "the type of a table's rows in a default, a check or an index", written.at());
    }
    return stored;
  }

  /// Returns the stored text of a condition over the columns of a table.
  public static String ofCondition(
      Expression written, TableDescriptor table, CatalogView view, SessionContext session) {
    return of(written, view, (names, each) -> overRow(table, names, session).condition(each));
  }

  /// Returns the stored text of a part of an index or of a partition key.
  public static String ofKey(
      Expression written, TableDescriptor table, CatalogView view, SessionContext session) {
    return of(written, view, (names, each) -> overRow(table, names, session).bind(each));
  }

  private static RowExpressions overRow(
      TableDescriptor table, CatalogView names, SessionContext session) {
    return RowExpressions.over(
        names, session, table.relation(names.snapshot().schemaName(table.schema())));
  }

  /// Returns the stored text of the query of a view.
  public static String ofQuery(Query written, CatalogView view, SessionContext session) {
    return TextResolver.statements(
        List.of(written),
        NamedParameters.NONE,
        view,
        (names, each) -> {
          var _ =
              QueryBinder.bind(
                  (Query) each, new DmlPrivilegeChecker(names, session).withoutPolicies(), session);
        });
  }

  /// @param where describes the expression's context, for the error message
  public static void requireNoSubquery(BoundExpression expression, String where) {
    if (expression instanceof BoundExpression.Subquery) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "cannot use subquery in " + where, expression.at());
    }
    BoundTrees.children(expression).forEach(child -> requireNoSubquery(child, where));
  }

  public static String print(Expression expression, Spelling spelling) {
    return RegclassIds.withStoredRelations(Printer.print(expression, spelling));
  }

  /// Returns the text of a default that has not been resolved yet. One that is copied from another
  /// table is marked, so that its names still denote no user's object.
  public static String unresolved(Expression value) {
    return (value.at().stored() ? COPIED : "") + Printer.print(value);
  }

  /// Parses an unresolved default. The default of a serial column is already resolved; no
  /// user-written default prints in that form.
  public static Expression parseUnresolved(String text) {
    return text.startsWith(COPIED) || SERIAL.matcher(text).matches()
        ? parse(text)
        : new Parser(ParserConfig.DEFAULT).newExpression(text);
  }

  /// Returns the stored text of a value.
  public static String write(SqlType type, Object value) {
    return TextFormats.write(type, value, SessionContext.FOR_TEXTS);
  }

  /// Returns a text of a table after one of its columns is renamed. Only queries and policies have
  /// these by id.
  public static String withColumnRenamed(StoredText text, String from, String to) {
    if (text.kind() == StoredText.Kind.QUERY || text.kind().isPolicy()) {
      return text.sql();
    }
    Expression parsed = parse(text.sql());
    String renamed =
        print(
            parsed,
            new Spelling() {
              @Override
              public List<String> column(List<String> parts) {
                return parts.getLast().equals(from)
                    ? Stream.concat(parts.stream().limit(parts.size() - 1L), Stream.of(to)).toList()
                    : parts;
              }
            });
    return renamed.equals(print(parsed, Spelling.AS_WRITTEN))
        ? text.sql()
        : renamed + IdName.laterCastsOf(text.sql());
  }
}
