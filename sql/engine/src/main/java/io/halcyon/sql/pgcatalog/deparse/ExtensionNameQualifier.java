package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.SpecialForm;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bind.BodyBinder;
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
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Schema-qualifies the types, functions and operators of extensions that are not on the reader's
/// search path. An instance serves one text.
///
/// PostgreSQL needs this: unqualified, the `=` of `citext` would silently resolve to that of
/// `text`. Syntax that cannot carry a schema is rewritten to an equivalent form.
final class ExtensionNameQualifier implements Spelling {
  private final CatalogSnapshot catalog;
  private final InstalledExtensions installed;
  private final List<String> path;
  private final ResolvedFunctions resolutions;
  // Nodes that this class generated. The same printer visits them, and they must not be replaced
  // again.
  private final Set<Expression> generated = Collections.newSetFromMap(new IdentityHashMap<>());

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
    Query query = (Query) Parser.stored(text);
    ResolvedFunctions resolved = ResolvedFunctions.of(query, reader, session);
    return Printer.print(
        query, new ExtensionNameQualifier(reader.snapshot(), reader.searchPath(), resolved));
  }

  /// Prints a statement of a routine's bound body.
  static String ofBody(Statement statement, List<SqlType> parameters, CatalogView reader) {
    if (allAreOn(reader.searchPath(), reader.snapshot())) {
      return Printer.print(statement);
    }
    ResolvedFunctions resolved =
        new BodyBinder(SystemTables.viewForStoredSql(reader.snapshot()), SessionContext.FOR_TEXTS)
            .functions(statement, parameters);
    return Printer.print(
        statement, new ExtensionNameQualifier(reader.snapshot(), reader.searchPath(), resolved));
  }

  /// Qualifies a stored expression.
  static String ofExpression(
      String text, ExpressionDeparser.NameScope scope, List<String> path, CatalogSnapshot catalog) {
    if (allAreOn(path, catalog)) {
      return text;
    }
    Expression expression = new Parser(ParserConfig.DEFAULT).expression(text);
    List<String> searched =
        Stream.concat(path.stream(), Stream.of(SchemaDescriptor.PUBLIC_NAME)).toList();
    ResolvedFunctions resolved =
        scope
            .binder(new CatalogView(catalog, searched, SystemTables.byName()))
            .resolutions(expression);
    return Printer.print(expression, new ExtensionNameQualifier(catalog, path, resolved));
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
    Extension extension = generated.contains(expression) ? null : resolutions.extensionAt(at);
    if (extension == null || installed.isOnPath(extension, path)) {
      return null;
    }
    Expression other = new Rewriting(installed.schemaOf(extension), at).of(expression);
    return other == null ? null : Printer.print(markGenerated(other), this);
  }

  private Expression markGenerated(Expression made) {
    generated.add(made);
    return made;
  }

  /// Rewrites one predicate to use schema-qualified operators.
  private final class Rewriting {
    private final String schema;
    private final Position at;

    Rewriting(String schema, Position at) {
      this.schema = schema;
      this.at = at;
    }

    /// Returns the rewritten expression, or null if it has no operator.
    @Nullable Expression of(Expression expression) {
      return switch (expression) {
        case Expression.Binary(_, var written, var left, var right) ->
            compared(left, written.symbol(), right);
        case Expression.Unary(_, var written, var operand) ->
            new Expression.Unary(at, operator(written.symbol()), operand);
        case Expression.QuantifiedArray(_, var left, var written, boolean all, var array) ->
            new Expression.QuantifiedArray(at, left, operator(written.symbol()), all, array);
        case Expression.QuantifiedQuery(_, var left, var written, boolean all, var query) ->
            new Expression.QuantifiedQuery(at, left, operator(written.symbol()), all, query);
        case Expression.InQuery(_, var operand, var query, boolean negated) ->
            new Expression.QuantifiedQuery(
                at, operand, operator(negated ? "<>" : "="), negated, query);
        case Expression.InList in -> among(in);
        case Expression.Like like -> like(like);
        case Expression.Between between -> between(between);
        case Expression.DistinctFrom(_, var left, var right, boolean negated) ->
            new Expression.DistinctFrom(at, asText(left), asText(right), negated);
        case Expression.Case(var start, Expression operand, var whens, var otherwise)
            when operand != null ->
            new Expression.Case(
                start,
                null,
                Lists.map(
                    whens,
                    each ->
                        new Expression.When(
                            at, compared(operand, "=", each.condition()), each.result())),
                otherwise);
        case Expression.SpecialCall(_, SpecialForm form, var both)
            when form == SpecialForm.NULLIF ->
            new Expression.Case(
                at,
                null,
                List.of(
                    new Expression.When(
                        at,
                        compared(both.getFirst(), "=", both.getLast()),
                        new Expression.Null(at))),
                both.getFirst());
        default -> null;
      };
    }

    private OperatorName operator(String symbol) {
      return new OperatorName(List.of(schema), symbol, true);
    }

    private Expression compared(Expression left, String symbol, Expression right) {
      return markGenerated(new Expression.Binary(at, operator(symbol), left, right));
    }

    private Expression joined(boolean all, List<Expression> tests) {
      return tests.size() == 1
          ? tests.getFirst()
          : all ? new Expression.And(at, tests) : new Expression.Or(at, tests);
    }

    private Expression among(Expression.InList in) {
      return joined(
          in.negated(),
          Lists.map(in.items(), item -> compared(in.operand(), in.negated() ? "<>" : "=", item)));
    }

    private Expression like(Expression.Like like) {
      List<Expression> arguments =
          Stream.concat(Stream.of(like.pattern()), Stream.ofNullable(like.escape())).toList();
      String symbol =
          switch (like.kind()) {
            case LIKE -> "~~";
            case ILIKE -> "~~*";
            case SIMILAR -> "~";
          };
      Expression pattern =
          like.kind() == Expression.PatternKind.SIMILAR
              ? call("similar_to_escape", arguments)
              : like.escape() == null ? like.pattern() : call("like_escape", arguments);
      return compared(like.operand(), (like.negated() ? "!" : "") + symbol, pattern);
    }

    private Expression between(Expression.Between between) {
      Expression forwards = range(between, between.low(), between.high());
      return between.symmetric()
          ? joined(
              between.negated(), List.of(forwards, range(between, between.high(), between.low())))
          : forwards;
    }

    private Expression range(Expression.Between between, Expression low, Expression high) {
      boolean outside = between.negated();
      return joined(
          !outside,
          List.of(
              compared(between.operand(), outside ? "<" : ">=", low),
              compared(between.operand(), outside ? ">" : "<=", high)));
    }

    /// Returns a text expression that is identical for equal values.
    private Expression asText(Expression value) {
      if (value instanceof Expression.Row(var start, var fields, boolean explicit)) {
        return new Expression.Row(start, Lists.map(fields, this::asText), explicit);
      }
      Extension extension = Objects.requireNonNull(resolutions.extensionAt(at));
      return extension == Extension.CITEXT
          ? call("lower", List.of(value))
          : new Expression.Cast(
              at,
              new Expression.Cast(at, value, Scripts.typeName(extension.sqlName())),
              Scripts.typeName("text"));
    }

    private Expression call(String function, List<Expression> arguments) {
      Position nowhere = new Position(Integer.MAX_VALUE);
      return new Expression.Call(
          nowhere,
          new QualifiedName(nowhere, List.of("pg_catalog", function)),
          new Expression.Arguments(
              Expression.CallQuantifier.NONE, arguments, false, List.of(), false),
          null,
          null);
    }
  }
}
