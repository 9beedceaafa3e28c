package io.halcyon.sql.answer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.kernel.Kernels;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A built-in function or operator, and the SQL that calls it with sample values.
///
/// @param operator null for a call by name
record BuiltInCall(Function function, @Nullable Operator operator) {
  /// Creates the objects that the samples name.
  static final String SCHEMA = ArgumentRule.resource("schema.sql");

  private static final Map<String, String> POLYMORPHIC =
      Map.of(
          "anyarray", "int4[]",
          "anycompatiblearray", "int4[]",
          "anyrange", "int4range",
          "anymultirange", "int4multirange");

  private static final List<ArgumentRule> SAMPLES = ArgumentRule.read("samples.txt").reversed();
  private static final List<ArgumentRule> QUERIES = ArgumentRule.read("queries.txt");

  /// Returns all functions, aggregates, window functions and operators, but for those without a
  /// kernel.
  static List<BuiltInCall> all() {
    List<BuiltInCall> all = new ArrayList<>();
    Functions.all().forEach(function -> all.add(new BuiltInCall(function, null)));
    for (Operator operator : Operators.all()) {
      Function function = Functions.find(operator.function());
      if (function != null) {
        all.add(new BuiltInCall(function, operator));
      }
    }
    return Lists.filter(
        all, each -> each.function.kind() != Function.Kind.FUNCTION || Kernels.has(each.function));
  }

  String name() {
    return operator == null ? function.name() : operator.symbol();
  }

  List<SqlType> types() {
    return operator == null
        ? function.arguments()
        : Stream.concat(Stream.ofNullable(operator.left()), Stream.of(operator.right())).toList();
  }

  /// Returns the sample values of an argument as SQL; none if its type has no samples.
  List<String> samples(int index) {
    SqlType type = types().get(index);
    List<String> values =
        SAMPLES.stream()
            .filter(rule -> rule.matches(this, index))
            .findFirst()
            .map(rule -> List.of(rule.text().split("; ")))
            .orElse(List.of());
    String cast = type.category() == 'P' ? POLYMORPHIC.get(type.name()) : '"' + type.name() + '"';
    // A cast to a polymorphic type is only a default for literals.
    return Lists.map(
        values,
        value ->
            cast == null || (type.category() == 'P' && !value.startsWith("'"))
                ? value
                : "(%s)::%s".formatted(value, cast));
  }

  /// Returns a query that calls it.
  String query(List<String> arguments) {
    if (operator != null) {
      return "select %s %s %s"
          .formatted(
              operator.left() == null ? "" : arguments.getFirst(), name(), arguments.getLast());
    }
    String name = (name().startsWith("_pg_") ? "information_schema.\"" : "\"") + name() + '"';
    return switch (function.kind()) {
      case FUNCTION, PROCEDURE ->
          QUERIES.stream()
              .filter(rule -> rule.matches(name()))
              .findFirst()
              .map(ArgumentRule::text)
              .orElse("select %s")
              .replace("%s", name + "(" + listed(arguments) + ")");
      case WINDOW ->
          "select %s(%s) over (order by n) from generate_series(1, 4) n"
              .formatted(name, listed(arguments));
      case AGGREGATE ->
          "select %1$s(%2$s), %1$s(%2$s) filter (where n > 1) from %3$s"
              .formatted(name, arguments.isEmpty() ? "*" : columns(), rows(arguments));
      case ORDERED_SET_AGGREGATE ->
          "select %s(%s) within group (order by c%d) from %s"
              .formatted(
                  name,
                  listed(arguments.subList(0, function.directArguments())),
                  arguments.size() - 1,
                  rows(arguments));
      case HYPOTHETICAL_SET_AGGREGATE ->
          "select %s(%s) within group (order by n) from generate_series(0, 4) n"
              .formatted(name, listed(arguments));
    };
  }

  private String listed(List<String> arguments) {
    List<String> written = new ArrayList<>(arguments);
    if (function.variadicElement() != null) {
      boolean any = types().getLast().name().equals("any");
      boolean repeated = any && function.kind() == Function.Kind.FUNCTION;
      if (repeated) {
        written.add(written.getLast());
      } else if (!any) {
        written.add("variadic " + written.removeLast());
      }
    }
    return String.join(", ", written);
  }

  private String columns() {
    return String.join(", ", IntStream.range(0, types().size()).mapToObj(i -> "c" + i).toList());
  }

  /// Returns the input of an aggregate: the first samples, and three times the arguments.
  private String rows(List<String> arguments) {
    if (arguments.isEmpty()) {
      return "generate_series(1, 2) n";
    }
    List<String> first =
        IntStream.range(0, arguments.size()).mapToObj(i -> samples(i).getFirst()).toList();
    return "(values (1, %1$s), (2, %2$s), (3, %2$s), (4, %2$s)) v(n, %3$s)"
        .formatted(String.join(", ", first), String.join(", ", arguments), columns());
  }

  @Override
  public String toString() {
    return name() + "(" + String.join(", ", Lists.map(types(), SqlType::displayName)) + ")";
  }
}
