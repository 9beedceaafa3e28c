package io.halcyon.sql.random;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Makes expressions by filling templates with expressions. Every compound one is in parentheses,
/// so that it may stand anywhere, and can be cut out where a query is made smaller.
final class RandomExpressions {
  private static final Pattern HOLE =
      Pattern.compile(
          "\\{(?:(rows|one) )?(key|bare|again|T|"
              + String.join("|", Templates.TYPES).replace("[", "\\[").replace("]", "\\]")
              + ")\\}");

  /// Makes the queries within expressions.
  interface Subqueries {
    /// Returns a query of one column.
    ///
    /// @param single whether it has one row at most
    String of(String type, Scope outer, int depth, boolean single);
  }

  private final RandomGenerator random;
  private final Subqueries subqueries;
  private final boolean edges;

  /// @param edges whether constants at the edge of what there is are used too
  RandomExpressions(RandomGenerator random, Subqueries subqueries, boolean edges) {
    this.random = random;
    this.subqueries = subqueries;
    this.edges = edges;
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  /// Returns a constant of a type.
  String value(String type) {
    List<String> edge = Templates.of("edge", type);
    return edges && !edge.isEmpty() && oneIn(6) ? any(edge) : any(Templates.of("value", type));
  }

  /// Returns an expression that mostly has the type, at most `depth` templates deep.
  String of(String type, Scope scope, int depth) {
    String wanted = oneIn(400) ? any(Templates.TYPES) : type;
    if (depth > 0 && !oneIn(4)) {
      List<String> own = Templates.of("call", wanted);
      List<String> general = Templates.of("call", "T");
      boolean ownOne = !own.isEmpty() && !oneIn(4);
      return "(" + filled(any(ownOne ? own : general), wanted, scope, depth - 1) + ")";
    }
    List<String> columns =
        scope.leaves().stream()
            .filter(leaf -> leaf.type().equals(wanted))
            .map(Scope.Leaf::sql)
            .toList();
    return columns.isEmpty() || oneIn(5) ? constant(wanted) : any(columns);
  }

  private String constant(String type) {
    return oneIn(15) ? "NULL::" + type : value(type);
  }

  /// Returns a call of an aggregate or window function; its type is among `types`.
  Scope.Leaf call(String kind, Scope scope, int depth) {
    while (true) {
      String type = any(Templates.TYPES);
      List<String> templates = new ArrayList<>(Templates.of(kind, type));
      if (scope.key() == null) {
        templates.removeIf(template -> template.contains("{key}"));
      }
      if (!templates.isEmpty()) {
        return new Scope.Leaf(type, filled(any(templates), any(Templates.TYPES), scope, depth));
      }
    }
  }

  private String filled(String template, String result, Scope scope, int depth) {
    boolean given = !Templates.of("call", "T").contains(template);
    String general = given ? any(Templates.TYPES) : result;
    Matcher holes = HOLE.matcher(template);
    StringBuilder text = new StringBuilder();
    String last = "";
    while (holes.find()) {
      String type = holes.group(2).equals("T") ? general : holes.group(2);
      String part =
          holes.group(1) != null
              ? subqueries.of(type, scope, depth, holes.group(1).equals("one"))
              : switch (type) {
                case "key" -> Objects.requireNonNull(scope.key());
                case "again" -> last;
                case "bare" -> any(Templates.of("bare", "any"));
                default -> of(type, scope, depth);
              };
      last = part;
      holes.appendReplacement(text, Matcher.quoteReplacement(part));
    }
    return holes.appendTail(text).toString();
  }
}
