package io.halcyon.sql.table.key;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.lexer.Lexer;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.lexer.TokenKind;
import io.halcyon.sql.lexer.TokenList;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.reference.TextBinder;
import io.halcyon.sql.search.Configuration;
import io.halcyon.sql.settings.FixedSettings;
import io.halcyon.sql.settings.PlpgsqlSettings;
import io.halcyon.sql.text.Trigrams;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the settings that expressions may depend on, also through the user-defined functions that
/// they call. The body of a SQL function is bound, which shows each conversion. Any other body is
/// judged by the types that its values can have. Owned by one thread.
public final class SettingAnalyzer {
  private final CatalogSnapshot catalog;
  private final Set<String> implied = new HashSet<>();
  private final Set<String> named = new HashSet<>();
  private final Set<String> rivalSchemas = new HashSet<>();
  private final Set<Call> visited = new HashSet<>();
  private final Set<DomainUse> domains = new HashSet<>();

  /// A call of a user-defined function.
  ///
  /// @param path the search path of its caller
  /// @param overridden the settings that the `SET` clauses of its callers have fixed
  private record Call(int function, List<String> path, Set<String> overridden) {}

  private record DomainUse(int domain, @Nullable Call inside) {}

  private SettingAnalyzer(CatalogSnapshot catalog) {
    this.catalog = catalog;
  }

  public static SettingDependence of(List<BoundExpression> expressions, CatalogSnapshot catalog) {
    SettingAnalyzer analyzer = new SettingAnalyzer(catalog);
    expressions.forEach(whole -> UserCalls.visit(whole, node -> analyzer.visit(node, null)));
    return new SettingDependence(analyzer.implied, analyzer.named, analyzer.rivalSchemas);
  }

  /// Returns the search path under which a key calls a function.
  public static List<String> pathFor(FunctionDescriptor function, CatalogSnapshot catalog) {
    return List.of(catalog.schemaName(function.schema()), "public");
  }

  /// Returns the setting that a call of `current_setting` names by a constant; otherwise null.
  public static @Nullable String settingReadBy(BoundExpression node) {
    return node instanceof BoundExpression.Call call
            && !call.function().isOfUsers()
            && call.function().name().equals("current_setting")
            && call.arguments().getFirst() instanceof BoundExpression.Constant constant
            && constant.value() instanceof String name
        ? name.toLowerCase(Locale.ROOT)
        : null;
  }

  /// @param inside the call whose body has the node, with its own `SET` clauses; null if none has
  private void visit(BoundExpression node, @Nullable Call inside) {
    switch (node) {
      case BoundExpression.TextConversion conversion -> {
        imply(BuiltInSettings.ofOutput(conversion.operand().type()), inside);
        imply(BuiltInSettings.ofInput(conversion.type()), inside);
      }
      case BoundExpression.ElementConversion conversion ->
          UserCalls.visit(conversion.element(), each -> visit(each, inside));
      case BoundExpression.DomainValue value ->
          value.conditions().forEach(check -> UserCalls.visit(check, each -> visit(each, inside)));
      // A quoted body parses its literals at the call.
      case BoundExpression.Constant constant
          when constant.value() != null && inside != null && !functionOf(inside).bound() ->
          imply(BuiltInSettings.ofInput(constant.type()), inside);
      case BoundExpression.Aggregate call -> visitCall(call.function(), node, inside);
      case BoundExpression.WindowCall call -> visitCall(call.function(), node, inside);
      default -> BoundTrees.functions(node).forEach(each -> visitCall(each, node, inside));
    }
    name(settingReadBy(node));
  }

  private void visitCall(Function function, BoundExpression node, @Nullable Call inside) {
    List<SqlType> arguments = Lists.map(BoundTrees.children(node), BoundExpression::type);
    if (!function.isOfUsers()) {
      imply(BuiltInSettings.ofCall(function, arguments, node.type()), inside);
      return;
    }
    Routine routine = catalog.routines().of(function.id());
    if (routine.takesAnyType()) {
      arguments.forEach(each -> implyAnyUse(each, inside));
    }
    enter(routine, inside);
  }

  private void enter(Routine routine, @Nullable Call caller) {
    FunctionDescriptor function = routine.descriptor();
    List<String> path = caller == null ? pathFor(function, catalog) : caller.path();
    Set<String> overridden = new HashSet<>(caller == null ? Set.of() : caller.overridden());
    for (Map.Entry<String, String> own : function.settings().entrySet()) {
      String name = own.getKey().toLowerCase(Locale.ROOT);
      path = name.equals("search_path") ? QuotedName.list(own.getValue()) : path;
      // A DateStyle may name only the format or only the order. The other setting takes effect in
      // a sandbox only if it is recorded.
      if (!name.equals(FixedSettings.DATE_STYLE) && !name.equals(QuotedName.QUOTE_ALL)) {
        overridden.add(name);
      }
    }
    Call call = new Call(function.id(), path, overridden);
    if (!visited.add(call)) {
      return;
    }
    List<BoundQuery> queries = bind(routine, path);
    if (queries == null) {
      visitUnbound(routine, call);
    } else {
      visitBound(routine, queries, call);
    }
    if (!function.bound() && !overridden.contains("search_path")) {
      function.calls().forEach(name -> addRivals(name, call.path()));
    }
  }

  /// Returns the queries of a body; null if they can be bound only when it runs.
  private @Nullable List<BoundQuery> bind(Routine routine, List<String> path) {
    FunctionDescriptor function = routine.descriptor();
    if (function.language() != FunctionDescriptor.Language.SQL
        || function.aggregate() != null
        || routine.takesAnyType()) {
      return null;
    }
    ParameterScope scope = new ParameterScope(routine);
    List<SqlType> types = Lists.map(scope.parameters(), BoundQuery.OutputColumn::type);
    CatalogView view = new CatalogView(catalog, path, Map.of()).sealed();
    SessionContext session = SessionContext.FOR_TEXTS.with(scope);
    List<BoundQuery> queries = new ArrayList<>();
    try {
      for (Statement each :
          function.bound() ? Parser.storedScript(function.body()) : Parser.parse(function.body())) {
        if (!(each instanceof Query query)) {
          return null;
        }
        queries.add(
            QueryBinder.prepare(
                    query,
                    view,
                    _ -> {
                      throw SqlError.unsupported("changing a table in the function of a key");
                    },
                    session,
                    types)
                .query());
      }
    } catch (SqlError _) {
      // The call reports the error, if it has one too.
      return null;
    }
    return queries;
  }

  private void visitBound(Routine routine, List<BoundQuery> queries, Call call) {
    queries.forEach(query -> UserCalls.visit(query, node -> visit(node, call)));
    // The last query's columns are cast to the declared types.
    List<SqlType> declared = Lists.map(routine.results(), BoundQuery.OutputColumn::type);
    List<SqlType> given =
        queries.isEmpty()
            ? declared
            : Lists.map(queries.getLast().columns(), BoundQuery.OutputColumn::type);
    if (!given.equals(declared) && !given.equals(List.of(routine.signature().result()))) {
      given.forEach(each -> imply(BuiltInSettings.ofOutput(each), call));
      declared.forEach(each -> imply(BuiltInSettings.ofInput(each), call));
    }
  }

  /// A value of a type comes from an argument, from a function, or from naming the type.
  private void visitUnbound(Routine routine, Call call) {
    FunctionDescriptor function = routine.descriptor();
    implySignature(routine, call);
    for (FunctionDescriptor each : catalog.routines().calledBy(function)) {
      Routine callee = catalog.routines().of(each.id());
      implySignature(callee, call);
      enter(callee, call);
    }
    function.calls().forEach(name -> Functions.named(name).forEach(each -> implyCall(each, call)));
    TokenList tokens = Lexer.scan(function.body());
    Set<String> words = new HashSet<>();
    for (int i = 0; i < tokens.count(); i++) {
      if (tokens.kind(i) != TokenKind.STRING) {
        words.add(tokens.text(i));
      } else if (i >= 2 && tokens.text(i - 2).equals("current_setting")) {
        name(tokens.text(i).toLowerCase(Locale.ROOT));
      }
    }
    words.forEach(word -> implyWord(word, call));
    for (Descriptor each : catalog.all()) {
      if (each instanceof UserDefinedType && words.contains(each.name())) {
        implyAnyUse(catalog.type(each.id()), call);
      }
    }
  }

  private void implySignature(Routine routine, Call call) {
    routine.parameters().forEach(each -> implyAnyUse(each.type(), call));
    routine.results().forEach(each -> implyAnyUse(each.type(), call));
  }

  /// An overload that needs a value of its result's type brings no new type.
  private void implyCall(Function builtIn, Call call) {
    imply(BuiltInSettings.ofFunction(builtIn), call);
    Set<String> brought = BuiltInSettings.ofOutput(builtIn.result());
    builtIn.arguments().forEach(each -> brought.removeAll(BuiltInSettings.ofOutput(each)));
    if (!brought.isEmpty()) {
      implyAnyUse(builtIn.result(), call);
    }
  }

  private void implyWord(String word, Call call) {
    switch (word) {
      case "zone", "local" -> implyAnyUse(Types.TIMESTAMPTZ, call);
      case "real", "double", "float" -> implyAnyUse(Types.FLOAT8, call);
      case "assert" -> imply(Set.of(PlpgsqlSettings.CHECK_ASSERTS), call);
      case "exception" -> imply(Set.of(PlpgsqlSettings.EXTRA_ERRORS), call);
      case "@@", "@@@" -> imply(Set.of(Configuration.SETTING), call);
      case "%" -> imply(Set.of(Trigrams.THRESHOLD), call);
      default -> Stream.ofNullable(Types.find(word)).forEach(each -> implyAnyUse(each, call));
    }
  }

  /// Arithmetic on dates and times also yields intervals.
  private void implyAnyUse(SqlType type, @Nullable Call inside) {
    Set<String> settings = BuiltInSettings.ofOutput(type);
    if (settings.contains(FixedSettings.DATE_STYLE) || type.category() == 'D') {
      settings.add(BuiltInSettings.INTERVAL_STYLE);
    }
    imply(settings, inside);
    for (SqlType member : type.withMembers()) {
      Domain domain = member.domain();
      if (domain != null
          && catalog.definerOf(domain.oid()) instanceof DomainDescriptor definition
          && domains.add(new DomainUse(definition.id(), inside))) {
        implyChecks(definition, inside);
      }
    }
  }

  private void implyChecks(DomainDescriptor domain, @Nullable Call inside) {
    for (StoredText text : StoredTexts.of(domain)) {
      if (text.kind() == StoredText.Kind.DOMAIN_CHECK) {
        TextBinder.bind(text, catalog).expressions().forEach(each -> visit(each, inside));
      }
    }
    implyAnyUse(catalog.type(domain.type()), inside);
  }

  private void imply(Set<String> settings, @Nullable Call inside) {
    settings.stream()
        .filter(name -> inside == null || !inside.overridden().contains(name))
        .forEach(implied::add);
  }

  private void name(@Nullable String setting) {
    if (setting != null && BuiltInSettings.isRecordable(setting)) {
      named.add(setting);
    }
  }

  private void addRivals(String function, List<String> path) {
    Set<String> schemas = new HashSet<>();
    catalog
        .routines()
        .named(function)
        .forEach(each -> schemas.add(catalog.schemaName(each.schema())));
    if (schemas.size() > 1) {
      path.stream().filter(schemas::contains).findFirst().ifPresent(schemas::remove);
      rivalSchemas.addAll(schemas);
    }
  }

  private FunctionDescriptor functionOf(Call call) {
    return catalog.routines().of(call.function()).descriptor();
  }
}
