package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bind.BodyBinder;
import io.halcyon.sql.bind.ExplicitForms;
import io.halcyon.sql.bind.ImpliedOperators;
import io.halcyon.sql.bind.ResolvedFunctions;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Schema-qualifies the types, functions and operators of extensions that are not on the reader's
/// search path. An instance serves one text.
///
/// PostgreSQL needs this: unqualified, the `=` of `citext` would silently resolve to that of
/// `text`. Syntax that cannot carry a schema is rewritten to an equivalent form.
final class ExtensionNameQualifier implements Spelling {
  private static final Position GENERATED = ExplicitForms.GENERATED;

  private final CatalogSnapshot catalog;
  private final InstalledExtensions installed;
  private final List<String> path;
  private final ResolvedFunctions resolutions;

  private ExtensionNameQualifier(
      CatalogSnapshot catalog, List<String> path, ResolvedFunctions resolutions) {
    this.catalog = catalog;
    this.installed = InstalledExtensions.of(catalog);
    this.path = path;
    this.resolutions = resolutions;
  }

  private static boolean allAreOn(List<String> path, CatalogSnapshot catalog) {
    InstalledExtensions installed = InstalledExtensions.of(catalog);
    return installed.all().keySet().stream().allMatch(each -> installed.isOnPath(each, path));
  }

  /// Qualifies a view's query, whose names must already resolve under the reader's search path.
  static String ofQuery(String text, CatalogView reader, SessionContext session) {
    if (allAreOn(reader.searchPath(), reader.snapshot())) {
      return text;
    }
    return print(
        (Query) Parser.stored(text),
        each -> (Query) Parser.stored(each),
        query -> ResolvedFunctions.of(query, reader, session),
        Printer::print,
        reader.snapshot(),
        reader.searchPath());
  }

  /// Prints a statement of a routine's bound body.
  static String ofBody(Statement statement, List<SqlType> parameters, CatalogView reader) {
    if (allAreOn(reader.searchPath(), reader.snapshot())) {
      return Printer.print(statement);
    }
    CatalogView names = SystemTables.viewForStoredSql(reader.snapshot());
    return print(
        statement,
        Parser::stored,
        each -> new BodyBinder(names, SessionContext.FOR_TEXTS).functions(each, parameters),
        Printer::print,
        reader.snapshot(),
        reader.searchPath());
  }

  /// Qualifies a stored expression.
  static String ofExpression(
      String text, ExpressionDeparser.NameScope scope, List<String> path, CatalogSnapshot catalog) {
    if (allAreOn(path, catalog)) {
      return text;
    }
    Function<String, Expression> parser = each -> new Parser(ParserConfig.DEFAULT).expression(each);
    List<String> searched =
        Stream.concat(path.stream(), Stream.of(SchemaDescriptor.PUBLIC_NAME)).toList();
    CatalogView names = new CatalogView(catalog, searched, SystemTables.byName());
    return print(
        parser.apply(text),
        parser,
        each -> scope.binder().apply(names).resolutions(each),
        Printer::print,
        catalog,
        path);
  }

  private static <T> String print(
      T written,
      Function<String, T> parser,
      Function<T, ResolvedFunctions> binder,
      BiFunction<T, Spelling, String> printer,
      CatalogSnapshot catalog,
      List<String> path) {
    T tree = written;
    ResolvedFunctions resolved = binder.apply(tree);
    if (resolved.uses(Extension.CITEXT)
        && !InstalledExtensions.of(catalog).isOnPath(Extension.CITEXT, path)) {
      for (int pass = 0; pass < MixedComparisons.PASSES; pass++) {
        tree = parser.apply(printer.apply(tree, new MixedComparisons(resolved)));
        resolved = binder.apply(tree);
      }
    }
    return printer.apply(tree, new ExtensionNameQualifier(catalog, path, resolved));
  }

  @Override
  public QualifiedName type(QualifiedName name) {
    SqlType type = Types.findDeclared(name.last());
    return type != null
            && Extension.has(type)
            && !InstalledExtensions.isUserDefinedType(name.parts(), catalog)
        ? in(Extension.of(type), name)
        : name;
  }

  @Override
  public QualifiedName function(QualifiedName name) {
    Extension extension = resolutions.extensionAt(name.at());
    if (extension != null) {
      return in(extension, name);
    }
    if (Lists.any(catalog.routines().all(), own -> own.name().equals(name.last()))) {
      return name;
    }
    // PostgreSQL has `gen_random_uuid` without pgcrypto. Any other name may be a function-style
    // cast.
    return name.last().equals("gen_random_uuid")
        ? new QualifiedName(name.at(), List.of(name.last()))
        : type(name);
  }

  private QualifiedName in(Extension extension, QualifiedName name) {
    return new QualifiedName(
        name.at(),
        installed.isOnPath(extension, path)
            ? List.of(name.last())
            : List.of(installed.schemaOf(extension), name.last()));
  }

  @Override
  public @Nullable String insteadOf(Expression expression) {
    Position at =
        expression instanceof Expression.Case branches && branches.operand() != null
            ? branches.whens().getFirst().at()
            : expression.at();
    Extension extension = resolutions.extensionAt(at);
    if (extension == null || installed.isOnPath(extension, path)) {
      return null;
    }
    Expression other = qualified(expression, extension);
    return other == null ? null : Printer.print(other, this);
  }

  /// Returns an expression whose operators have the extension's schema, or null if it has none.
  private @Nullable Expression qualified(Expression expression, Extension extension) {
    Function<String, OperatorName> operator =
        symbol -> new OperatorName(List.of(installed.schemaOf(extension)), symbol, true);
    return switch (expression) {
      case Expression.Binary(_, var written, var left, var right) ->
          new Expression.Binary(GENERATED, operator.apply(written.symbol()), left, right);
      case Expression.Unary(_, var written, var operand) ->
          new Expression.Unary(GENERATED, operator.apply(written.symbol()), operand);
      case Expression.QuantifiedArray(_, var left, var written, boolean all, var array) ->
          new Expression.QuantifiedArray(
              GENERATED, left, operator.apply(written.symbol()), all, array);
      case Expression.QuantifiedQuery(_, var left, var written, boolean all, var query) ->
          new Expression.QuantifiedQuery(
              GENERATED, left, operator.apply(written.symbol()), all, query);
      case Expression.DistinctFrom(_, var left, var right, boolean negated) ->
          new Expression.DistinctFrom(
              GENERATED, asText(left, extension), asText(right, extension), negated);
      default -> new ImpliedOperators(operator).of(expression);
    };
  }

  /// Returns a text expression that is identical for equal values.
  private static Expression asText(Expression value, Extension extension) {
    if (value instanceof Expression.Row(var start, var fields, boolean explicit)) {
      return new Expression.Row(
          start, Lists.map(fields, each -> asText(each, extension)), explicit);
    }
    return extension == Extension.CITEXT
        ? ImpliedOperators.builtIn("lower", List.of(value))
        : new Expression.Cast(
            GENERATED,
            new Expression.Cast(GENERATED, value, Scripts.typeName(extension.sqlName())),
            Scripts.typeName("text"));
  }
}
