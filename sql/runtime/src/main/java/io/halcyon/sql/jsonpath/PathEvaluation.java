package io.halcyon.sql.jsonpath;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.CancellationCheck;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Order;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Evaluates a path over a document. Lax mode wraps and unwraps arrays as needed and skips missing
/// items. Strict mode raises structural errors instead.
///
/// Each item passes through the whole path before the next one is read. The items before an error
/// are therefore delivered, and an existence test can stop at the first item.
public final class PathEvaluation {
  private final JsonPath path;
  private final ObjectIds ids = new ObjectIds();
  private final Json root;
  private final @Nullable Json variables;

  /// Whether an accessor that does not apply to an item is an error. It never is after `.**`, which
  /// yields items of all kinds.
  private boolean structuralErrors;

  /// Whether data errors are suppressed, by the caller or by a predicate.
  private boolean silent;

  /// The length of the innermost array being subscripted, which defines `last`.
  private int arrayLength;

  /// Receives an item, and returns whether to continue.
  private interface Sink {
    boolean take(Json item);
  }

  private PathEvaluation(JsonPath path, Json root, @Nullable Json variables, boolean silent) {
    this.silent = silent;
    this.path = path;
    this.root = path.needsObjectIds() ? ids.register(root) : root;
    this.variables =
        variables != null && path.needsObjectIds() ? ids.register(variables) : variables;
    this.structuralErrors = path.isStrict();
  }

  /// Adds the items that a path selects to `found`.
  ///
  /// @param variables null for `@?` and `@@`, which have none
  /// @param silent whether the caller will suppress data errors
  /// @throws SqlError if evaluation fails; the items before the error have been added
  public static void collect(
      JsonPath path, Json document, @Nullable Json variables, boolean silent, List<Json> found) {
    PathEvaluation evaluation = new PathEvaluation(path, document, variables, silent);
    var _ = evaluation.each(path.root(), evaluation.root, adding(found));
  }

  /// Returns whether a path selects any item.
  public static boolean exists(
      JsonPath path, Json document, @Nullable Json variables, boolean silent) {
    PathEvaluation evaluation = new PathEvaluation(path, document, variables, silent);
    return evaluation.exists(path.root(), evaluation.root);
  }

  /// Strict mode must find every error; lax mode stops at the first item.
  private boolean exists(PathNode.Items node, Json current) {
    if (path.isStrict()) {
      return !items(node, current, false).isEmpty();
    }
    if (node instanceof PathNode.Signed signed) {
      return items(signed.operand(), current, true).stream()
          .anyMatch(Json.Numeral.class::isInstance);
    }
    return !each(node, current, _ -> false);
  }

  private static Sink adding(List<Json> found) {
    return item -> {
      ValueLimit.requireParts(found.size());
      return found.add(item);
    };
  }

  private List<Json> items(PathNode.Items node, Json current, boolean unwrap) {
    List<Json> found = new ArrayList<>();
    var _ = each(node, current, unwrap ? unwrapping(adding(found)) : adding(found));
    return found;
  }

  /// Passes the items of a node to a sink. Returns false if the sink stopped the evaluation.
  private boolean each(PathNode.Items node, Json current, Sink sink) {
    CancellationCheck.afterSteps(1);
    return switch (node) {
      case PathNode.Root _ -> sink.take(root);
      case PathNode.Current _ -> sink.take(current);
      case PathNode.Last _ -> sink.take(new Json.Numeral(Numeric.of(arrayLength - 1L)));
      case PathNode.Literal(Json value) -> sink.take(value);
      case PathNode.Variable(String name) -> sink.take(variable(name));
      case PathNode.Member(var base, String key) ->
          each(base, current, unwrapping(item -> member(item, key, sink)));
      case PathNode.AnyMember(var base) ->
          each(base, current, unwrapping(item -> anyMember(item, sink)));
      case PathNode.AnyElement(var base) -> each(base, current, item -> anyElement(item, sink));
      case PathNode.Descend bounds -> {
        Sink bounded = bounded(sink);
        yield each(bounds.base(), current, item -> descend(item, bounds, bounded));
      }
      case PathNode.Subscript(var base, var ranges) -> {
        Sink bounded = bounded(sink);
        yield each(base, current, item -> subscript(item, ranges, current, bounded));
      }
      case PathNode.Method(var base, String name) -> each(base, current, method(name, sink));
      case PathNode.Filter(var base, var condition) ->
          each(
              base,
              current,
              unwrapping(item -> !Boolean.TRUE.equals(holds(condition, item)) || sink.take(item)));
      case PathNode.Signed(var operand, boolean negative) ->
          all(items(operand, current, true), item -> sink.take(PathMethods.signed(item, negative)));
      case PathNode.Arithmetic(char operator, var left, var right) ->
          sink.take(
              PathMethods.arithmetic(
                  operator, items(left, current, true), items(right, current, true)));
      case PathNode.Condition(var predicate) -> {
        @Nullable Boolean truth = holds(predicate, current);
        yield sink.take(truth == null ? new Json.Null() : new Json.Bool(truth));
      }
    };
  }

  /// Bounds the items of a step that can repeat items, so that a chain of such steps cannot take
  /// exponential time.
  private static Sink bounded(Sink sink) {
    int[] count = {0};
    return item -> {
      ValueLimit.requireParts(count[0]++);
      return sink.take(item);
    };
  }

  private static boolean all(Iterable<Json> items, Sink sink) {
    for (Json item : items) {
      CancellationCheck.afterSteps(1);
      if (!sink.take(item)) {
        return false;
      }
    }
    return true;
  }

  private Sink method(String name, Sink sink) {
    return switch (name) {
      case "type" -> item -> sink.take(PathMethods.type(item));
      case "size" -> item -> size(item, sink);
      case "keyvalue" ->
          unwrapping(item ->
              all(PathMethods.keyValues(item, ids.of(item)), pair -> ids.with(pair, sink::take)));
      default -> unwrapping(item -> sink.take(PathMethods.numeric(name, item)));
    };
  }

  private boolean size(Json item, Sink sink) {
    if (item instanceof Json.Array(var elements)) {
      return sink.take(new Json.Numeral(Numeric.of(elements.size())));
    }
    return path.isStrict()
        ? skip(
            SqlState.SQL_JSON_ARRAY_NOT_FOUND,
            "jsonpath item method .size() can only be applied to an array")
        : sink.take(new Json.Numeral(Numeric.ONE));
  }

  private Json variable(String name) {

    @Nullable Json value =
        variables instanceof Json.Members(var members) ? members.get(name) : null;
    if (value != null) {
      return value;
    }
    throw new SqlError(
        SqlState.UNDEFINED_OBJECT, "could not find jsonpath variable \"" + name + "\"");
  }

  private Sink unwrapping(Sink sink) {
    return path.isStrict()
        ? sink
        : item -> item instanceof Json.Array(var elements) ? all(elements, sink) : sink.take(item);
  }

  /// Skips an item that an accessor does not apply to, or throws if structural errors are enabled.
  private boolean skip(String sqlState, String message) {
    if (structuralErrors) {
      throw new SqlError(sqlState, message);
    }
    return true;
  }

  private boolean member(Json item, String key, Sink sink) {
    if (!(item instanceof Json.Members(var members))) {
      return skip(
          SqlState.SQL_JSON_MEMBER_NOT_FOUND,
          "jsonpath member accessor can only be applied to an object");
    }
    @Nullable Json value = members.get(key);
    if (value == null && structuralErrors) {
      throw new SqlError(
          SqlState.SQL_JSON_MEMBER_NOT_FOUND, "JSON object does not contain key \"" + key + "\"");
    }
    return value == null || sink.take(value);
  }

  private boolean anyMember(Json item, Sink sink) {
    return item instanceof Json.Members(var members)
        ? all(members.values(), sink)
        : skip(
            SqlState.SQL_JSON_OBJECT_NOT_FOUND,
            "jsonpath wildcard member accessor can only be applied to an object");
  }

  private boolean anyElement(Json item, Sink sink) {
    if (item instanceof Json.Array(var elements)) {
      return all(elements, sink);
    }
    return path.isStrict()
        ? skip(
            SqlState.SQL_JSON_ARRAY_NOT_FOUND,
            "jsonpath wildcard array accessor can only be applied to an array")
        : sink.take(item);
  }

  private boolean descend(Json item, PathNode.Descend bounds, Sink sink) {
    boolean before = structuralErrors;
    structuralErrors = false;
    try {
      return descend(item, 0, bounds, sink);
    } finally {
      structuralErrors = before;
    }
  }

  /// `{last}` means the scalars within an item.
  private boolean descend(Json item, int level, PathNode.Descend bounds, Sink sink) {
    Iterable<Json> children =
        switch (item) {
          case Json.Array(var elements) -> elements;
          case Json.Members(var members) -> members.values();
          default -> null;
        };
    boolean wanted =
        bounds.from() < 0
            ? bounds.to() < 0 && level > 0 && children == null
            : level >= bounds.from();
    // As in PostgreSQL, a suppressed error on the outermost container does not end the descent.
    boolean mayFail = silent && level == 0 && children != null;
    if (wanted
        && Boolean.FALSE.equals(
            mayFail ? unlessFailed(() -> sink.take(item)) : (Boolean) sink.take(item))) {
      return false;
    }
    if (children != null && level != bounds.to()) {
      for (Json child : children) {
        CancellationCheck.afterSteps(1);
        if (!descend(child, level + 1, bounds, sink)) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean subscript(Json item, List<PathNode.Range> ranges, Json current, Sink sink) {
    if (path.isStrict() && !(item instanceof Json.Array)) {
      return skip(
          SqlState.SQL_JSON_ARRAY_NOT_FOUND,
          "jsonpath array accessor can only be applied to an array");
    }
    List<Json> elements = item instanceof Json.Array(var inner) ? inner : List.of(item);
    int outerLength = arrayLength;
    arrayLength = elements.size();
    try {
      for (PathNode.Range range : ranges) {
        int from = index(range.from(), current);
        int to = range.to() == null ? from : index(range.to(), current);
        if (structuralErrors && (from < 0 || from > to || to >= elements.size())) {
          throw new SqlError(
              SqlState.INVALID_JSON_SUBSCRIPT, "jsonpath array subscript is out of bounds");
        }
        for (int i = Math.max(from, 0); i <= Math.min(to, elements.size() - 1); i++) {
          CancellationCheck.afterSteps(1);
          if (!sink.take(elements.get(i))) {
            return false;
          }
        }
      }
      return true;
    } finally {
      arrayLength = outerLength;
    }
  }

  private int index(PathNode.Items node, Json current) {
    List<Json> values = items(node, current, false);
    if (values.size() != 1 || !(values.getFirst() instanceof Json.Numeral(var number))) {
      throw new SqlError(
          SqlState.INVALID_JSON_SUBSCRIPT,
          "jsonpath array subscript is not a single numeric value");
    }
    BigInteger index = number.decimal().toBigInteger();
    if (index.bitLength() >= Integer.SIZE) {
      throw new SqlError(
          SqlState.INVALID_JSON_SUBSCRIPT, "jsonpath array subscript is out of integer range");
    }
    return index.intValue();
  }

  /// Evaluates a predicate. Returns null for unknown, which includes a failing operand.
  private @Nullable Boolean holds(PathNode.Predicate predicate, Json current) {
    return switch (predicate) {
      case PathNode.And(var left, var right) -> {
        @Nullable Boolean a = holds(left, current);
        if (Boolean.FALSE.equals(a)) {
          yield false;
        }
        @Nullable Boolean b = holds(right, current);
        yield Boolean.TRUE.equals(b) ? a : b;
      }
      case PathNode.Or(var left, var right) -> {
        @Nullable Boolean a = holds(left, current);
        if (Boolean.TRUE.equals(a)) {
          yield true;
        }
        @Nullable Boolean b = holds(right, current);
        yield Boolean.FALSE.equals(b) ? a : b;
      }
      case PathNode.Not(var operand) -> {
        @Nullable Boolean value = holds(operand, current);
        yield value == null ? null : (Boolean) !value;
      }
      case PathNode.IsUnknown(var operand) -> holds(operand, current) == null;
      case PathNode.Exists(var operand) -> unlessFailed(() -> exists(operand, current));
      case PathNode.Comparison(String operator, var left, var right) ->
          anyPair(
              left, () -> items(right, current, true), current, (a, b) -> compared(operator, a, b));
      case PathNode.StartsWith(var whole, var initial) ->
          anyPair(
              whole,
              () -> items(initial, current, false),
              current,
              (a, b) ->
                  (a instanceof Json.Text(String text) && b instanceof Json.Text(String start))
                      ? (Boolean) text.startsWith(start)
                      : null);
      case PathNode.LikeRegex like ->
          anyPair(
              like.text(),
              () -> List.of(new Json.Null()),
              current,
              (a, _) ->
                  a instanceof Json.Text(String text) ? (Boolean) like.regex().isIn(text) : null);
    };
  }

  /// Compares two items.
  private interface Test {
    @Nullable Boolean of(Json left, Json right);
  }

  private <T> @Nullable T unlessFailed(Supplier<T> operand) {
    boolean before = silent;
    silent = true;
    try {
      return operand.get();
    } catch (SqlError failed) {
      if (failed.isOfValue()) {
        // Within a predicate, a data error yields unknown.
        return null;
      }
      throw failed;
    } finally {
      silent = before;
    }
  }

  private @Nullable Boolean anyPair(
      PathNode.Items left, Supplier<List<Json>> right, Json current, Test test) {
    @Nullable List<Json> lefts = unlessFailed(() -> items(left, current, true));
    @Nullable List<Json> rights = lefts == null ? null : unlessFailed(right);
    if (lefts == null || rights == null) {
      return null;
    }
    boolean unknown = false;
    boolean found = false;
    for (Json a : lefts) {
      CancellationCheck.afterSteps(rights.size());
      for (Json b : rights) {
        @Nullable Boolean outcome = test.of(a, b);
        unknown |= outcome == null;
        found |= Boolean.TRUE.equals(outcome);
        if (path.isStrict() ? unknown : found) {
          return (unknown && path.isStrict()) ? null : (Boolean) found;
        }
      }
    }
    return found ? (Boolean) true : unknown ? null : (Boolean) false;
  }

  private static @Nullable Boolean compared(String operator, Json a, Json b) {
    boolean nulls = a instanceof Json.Null != b instanceof Json.Null;
    if (nulls) {
      return operator.equals("!=");
    }
    int order;
    if (a instanceof Json.Numeral(var left) && b instanceof Json.Numeral(var right)) {
      order = left.compareTo(right);
    } else if (a instanceof Json.Text(var left) && b instanceof Json.Text(var right)) {
      order = Order.strings(left, right);
    } else if (a instanceof Json.Bool(var left) && b instanceof Json.Bool(var right)) {
      order = Boolean.compare(left, right);
    } else if (a instanceof Json.Null && b instanceof Json.Null) {
      order = 0;
    } else {
      return null;
    }
    return switch (operator) {
      case "==" -> order == 0;
      case "!=" -> order != 0;
      case "<" -> order < 0;
      case "<=" -> order <= 0;
      case ">" -> order > 0;
      default -> order >= 0;
    };
  }
}
