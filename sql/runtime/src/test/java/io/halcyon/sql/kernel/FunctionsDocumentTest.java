package io.halcyon.sql.kernel;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.GeneratedFile;
import io.halcyon.sql.aggregate.Aggregates;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Generates docs/reference/functions.md from the built-in functions that are implemented. The
/// class that defines a function's kernel decides its section.
class FunctionsDocumentTest {
  private static final String HEAD =
      """
      # Functions and operators

      These are the built-in functions, aggregates and operators that Halcyon implements. They behave as in
      PostgreSQL 15, except as noted in [Differences from PostgreSQL](postgresql-differences.md). Calling another of
      PostgreSQL's functions usually fails with 0A000. [Extensions](sql.md#extensions) need no `CREATE EXTENSION`.

      Optional arguments are in brackets. The page leaves out casts, the internal functions behind operators, and
      forms that are syntax, such as `CASE`, `COALESCE`, `NULLIF`, `GREATEST`, `LEAST` and `CURRENT_TIMESTAMP`.
      `LIKE` is the operator `~~`, and `ILIKE` is `~~*`.

      """;

  /// Casts, and functions that PostgreSQL has only for its own use.
  private static final Pattern INTERNAL =
      Pattern.compile(
          "bool|(bp|var)?char|name|text|oid|int[248]|float[48]|numeric|(var)?bit|cidr|date|interval"
              + "|time(stamp)?(tz)?|regclass|vector|array_to_vector|vector_(cmp|to_.*|l2_.*)"
              + "|int[48](inc|dec)|.*(larger|smaller|_statefunc)|numeric_.*|d(exp|log10?|round|trunc)"
              + "|money|macaddr8?|xml|(cash|macaddr8?)_cmp|bttidcmp"
              + "|text(len|in|out)|(int2|oid)vectorout|nameconcatoid|in_range|(not)?like|like_escape|similar(_to)?_escape|_pg_.*");

  /// Functions behind operators that users also call by name.
  private static final Pattern ALSO_CALLED_BY_NAME =
      Pattern.compile(
          "starts_with|array_(append|cat|prepend)|jsonb?_extract_path(_text)?|tsquery_phrase"
              + "|jsonb_exists(_all|_any)?|(cosine|l1|l2)_distance"
              + "|exist|exists_(all|any)|delete|hstore_to_(array|matrix)|populate_record"
              + "|icount|idx|cube_distance");

  private static final Map<String, String> SHORT_TYPE_NAMES =
      Map.of(
          "timestamp with time zone", "timestamptz",
          "timestamp without time zone", "timestamp",
          "time with time zone", "timetz",
          "time without time zone", "time",
          "character varying", "varchar",
          "bit varying", "varbit");

  private record Section(String title, Predicate<Function> accepts) {}

  private static Stream<Section> ownSections() {
    return Stream.of(
        section(
            "Comparisons",
            ComparisonFunctions::define,
            TidFunctions::define,
            BooleanFunctions::define,
            InRangeFunctions::define),
        section(
            "Mathematics",
            IntegerFunctions::define,
            FloatFunctions::define,
            NumericFunctions::define,
            Trigonometry::define),
        section("Strings", StringFunctions::define, FormatFunctions::define),
        section("Pattern matching", LikeFunctions::define, RegexFunctions::define),
        section(
            "Binary strings and hashes",
            BytesFunctions::define,
            DigestFunctions::define,
            HashFunctions::define),
        section("Bit strings", BitFunctions::define),
        section(
            "Dates and times",
            DateTimeFunctions::define,
            TimeFunctions::define,
            IntervalFunctions::define,
            OverlapsFunctions::define),
        section("Formatting", ToCharFunctions::define),
        section(
            "JSON",
            JsonFunctions::define,
            JsonbFunctions::define,
            JsonBuildFunctions::define,
            JsonPathFunctions::define,
            JsonRecordFunctions::define),
        section("Arrays and series", ArrayFunctions::define, SeriesFunctions::define),
        section("Ranges", RangeFunctions::define),
        section("Enums and UUIDs", EnumFunctions::define, UuidFunctions::define),
        section("Network addresses", NetworkFunctions::define, MacAddressFunctions::define),
        section("Money", MoneyFunctions::define),
        section("Points", PointFunctions::define),
        section("XML", XmlFunctions::define),
        section("Full-text search", SearchFunctions::define, DictionaryFunctions::define),
        new Section("Aggregates", Function::isAggregate),
        new Section("Window functions", function -> function.kind() == Function.Kind.WINDOW),
        section(
            "Advisory locks and notifications",
            AdvisoryLockFunctions::define,
            NotificationFunctions::define),
        section(
            "Sessions, sequences and catalogs",
            SessionFunctions::define,
            ConnectionFunctions::define,
            CatalogFunctions::define,
            PartitionFunctions::define,
            CollationFunctions::define,
            PrivilegeFunctions::define),
        section(
            "Administration",
            SignalFunctions::define,
            ReplicationFunctions::define,
            StatisticsFunctions::define));
  }

  @SafeVarargs
  private static Section section(String title, Consumer<KernelTable>... definitions) {
    KernelTable table = new KernelTable();
    for (Consumer<KernelTable> definition : definitions) {
      definition.accept(table);
    }
    return new Section(title, function -> table.has(function.implementation()));
  }

  @Test
  void theReferenceIsFresh() throws IOException {
    List<Function> implemented =
        Functions.all().stream().filter(FunctionsDocumentTest::isImplemented).toList();
    List<Function> own = implemented.stream().filter(each -> Extension.of(each) == null).toList();
    Map<String, List<Function>> sections = new LinkedHashMap<>();
    ownSections()
        .forEach(section ->
            sections.put(section.title(), own.stream().filter(section.accepts()).toList()));
    assertThat(sections.values().stream().flatMap(List::stream).map(Function::id).sorted())
        .as("each function is in exactly one section")
        .isEqualTo(own.stream().map(Function::id).toList());
    Arrays.stream(Extension.values())
        // Its built-in functions are internal, and its own page has the others.
        .filter(extension -> extension != Extension.PG_CRON)
        .sorted(Comparator.comparing(Extension::sqlName))
        .forEach(extension ->
            sections.put(
                "Extension " + extension.sqlName(),
                implemented.stream().filter(each -> Extension.of(each) == extension).toList()));
    sections.values().removeIf(List::isEmpty);

    StringBuilder page = new StringBuilder(HEAD);
    page.append(
        sections.keySet().stream().map(FunctionsDocumentTest::link).collect(joining(" ·\n")));
    page.append('\n');
    sections.forEach((title, functions) ->
        page.append("\n## " + title + "\n" + functionTable(functions) + operatorTable(functions)));

    GeneratedFile.assertFreshReference("functions.md", getClass(), page.toString());
  }

  private static boolean isImplemented(Function function) {
    return switch (function.kind()) {
      case FUNCTION, PROCEDURE -> Kernels.has(function);
      case AGGREGATE -> hasAccumulator(function);
      case ORDERED_SET_AGGREGATE, HYPOTHETICAL_SET_AGGREGATE, WINDOW -> true;
    };
  }

  private static boolean hasAccumulator(Function aggregate) {
    // The accumulators of polymorphic aggregates need an actual type.
    List<SqlType> arguments =
        aggregate.arguments().stream()
            .map(type -> type.name().startsWith("any") ? Types.INT4 : type)
            .toList();
    try {
      var _ =
          Aggregates.accumulator(
              new Aggregates.Call(
                  aggregate,
                  arguments,
                  List.of(),
                  new Object[0],
                  null,
                  aggregate.result(),
                  SessionContext.forTexts()));
      return true;
    } catch (SqlError e) {
      assertThat(e.sqlState()).isEqualTo("0A000");
      return false;
    }
  }

  private static String functionTable(List<Function> functions) {
    Map<String, Set<String>> signaturesByName =
        functions.stream()
            .filter(function -> !INTERNAL.matcher(function.name()).matches())
            .filter(function ->
                Operators.ofFunction(function.id()) == null
                    || ALSO_CALLED_BY_NAME.matcher(function.name()).matches())
            .collect(
                groupingBy(
                    Function::name,
                    TreeMap::new,
                    mapping(FunctionsDocumentTest::signature, toCollection(TreeSet::new))));
    return table("Function", signaturesByName);
  }

  private static String operatorTable(List<Function> functions) {
    List<Integer> ids = functions.stream().map(Function::id).toList();
    Map<String, Set<String>> signaturesBySymbol =
        Operators.all().stream()
            .filter(operator -> ids.contains(operator.function()))
            .collect(
                groupingBy(
                    Operator::symbol,
                    TreeMap::new,
                    mapping(FunctionsDocumentTest::signature, toCollection(TreeSet::new))));
    return table("Operator", signaturesBySymbol);
  }

  /// Names that have the same signatures share a row.
  private static String table(String heading, Map<String, Set<String>> signaturesByName) {
    Map<Set<String>, List<String>> rows = new LinkedHashMap<>();
    signaturesByName.forEach(
        (name, signatures) -> rows.computeIfAbsent(signatures, _ -> new ArrayList<>()).add(name));
    StringBuilder table = new StringBuilder();
    rows.forEach((signatures, names) ->
        table.append("| %s | %s |\n".formatted(code(names, ", "), code(signatures, " · "))));
    return rows.isEmpty() ? "" : "\n| " + heading + " | Signatures |\n|---|---|\n" + table;
  }

  private static String signature(Function function) {
    List<String> arguments = new ArrayList<>();
    int count = function.arguments().size();
    for (int i = 0; i < count; i++) {
      String name = i < function.argumentNames().size() ? function.argumentNames().get(i) : "";
      String variadic = i == count - 1 && function.variadicElement() != null ? "VARIADIC " : "";
      String argument = variadic + (name + " " + name(function.arguments().get(i))).strip();
      arguments.add(i < count - function.defaults().size() ? argument : "[" + argument + "]");
    }
    String call =
        switch (function.kind()) {
          case ORDERED_SET_AGGREGATE ->
              list(arguments.subList(0, function.directArguments()))
                  + " WITHIN GROUP (ORDER BY %s)".formatted(arguments.getLast());
          case HYPOTHETICAL_SET_AGGREGATE -> list(arguments) + " WITHIN GROUP (ORDER BY …)";
          case AGGREGATE -> arguments.isEmpty() ? "(*)" : list(arguments);
          case FUNCTION, PROCEDURE, WINDOW -> list(arguments);
        };
    List<String> columns =
        function.outputs().stream().map(each -> each.name() + " " + name(each.type())).toList();
    String result = columns.size() > 1 ? list(columns) : name(function.result());
    return call + " → " + (function.returnsSet() ? "setof " : "") + result;
  }

  private static String signature(Operator operator) {
    SqlType left = operator.left();
    String right = name(operator.right());
    return (left == null ? "prefix (" + right + ")" : list(List.of(name(left), right)))
        + " → "
        + name(operator.result());
  }

  private static String name(SqlType type) {
    String name = type.displayName();
    String element = name.replace("[]", "");
    return name.replace(element, SHORT_TYPE_NAMES.getOrDefault(element, element));
  }

  private static String list(List<String> items) {
    return "(" + String.join(", ", items) + ")";
  }

  private static String code(Collection<String> texts, String separator) {
    return texts.stream()
        .map(text -> "`" + text.replace("|", "\\|") + "`")
        .collect(joining(separator));
  }

  private static String link(String title) {
    return "[%s](#%s)"
        .formatted(title, title.toLowerCase(Locale.ROOT).replace(",", "").replace(' ', '-'));
  }
}
