package io.halcyon.sql.execute;

import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundExpression.Call;
import io.halcyon.sql.bind.BoundExpression.Constant;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.text.Calendar;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Order;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Says conditions on a table's rows in the terms that indexes and statistics know. A statement is
/// planned whenever it is run, so parameters and `now()` become their values; and to what no index
/// can serve, weaker conditions are added that one can:
///
/// | from | follows |
/// |---|---|
/// | `t LIKE 'ab%c'` | `t >= 'ab'`, `t < 'ac'` |
/// | `(a, b) > (1, 2)` | `a >= 1` |
/// | `a = 1 AND b = 2 OR a = 3 AND b = 4` | `a IN (1, 3)`, `b IN (2, 4)` |
/// | `a > 1 OR a = 1 AND b > 2` | `a >= 1` |
/// | a date, timestamp or timestamptz compared with another of these | bounds of its own type |
record Implied(EvaluationContext context) {
  private static final Set<String> COMPARISONS = Set.of("=", "<", "<=", ">", ">=");
  static final Set<SqlType> TIMES = Set.of(Types.DATE, Types.TIMESTAMP, Types.TIMESTAMPTZ);

  /// Times are converted within some thousand years from now, where nothing overflows.
  private static final long DAYS_MAX = 1_000_000;

  /// Returns what follows from conditions that are {@link #known}.
  List<BoundExpression> by(List<BoundExpression> conditions) {
    List<BoundExpression> all = new ArrayList<>();
    for (BoundExpression known : conditions) {
      switch (known) {
        case Call call when call.arguments().size() == 2 -> ofCall(call, all);
        case BoundExpression.RowComparison rows -> ofRows(rows, all);
        case BoundExpression.Or(_, var alternatives) -> {
          ofAlternatives(alternatives, all);
          outermost(alternatives, ">", all);
          outermost(alternatives, "<", all);
        }
        default -> {
          // Nothing follows.
        }
      }
    }
    return all;
  }

  /// Returns conditions with values for the operands that differ from one run to the next, and
  /// without what is decided by these alone; null if no row can meet them. Other operands stay as
  /// they are written, as they are in the predicates of indexes.
  @Nullable List<BoundExpression> known(List<BoundExpression> conditions) {
    List<BoundExpression> all = new ArrayList<>(conditions.size());
    for (BoundExpression condition : conditions) {
      List<BoundExpression> known = known(condition);
      // Those behind may fail just because this one is not met.
      if (known == null) {
        return null;
      }
      all.addAll(known);
    }
    return all;
  }

  private @Nullable List<BoundExpression> known(BoundExpression condition) {
    if (isPlain(condition)) {
      return Boolean.TRUE.equals(value(condition).value()) ? List.of() : null;
    }
    return switch (condition) {
      case BoundExpression.And(_, var operands) -> known(operands);
      case BoundExpression.Or or -> known(or);
      case BoundExpression.Case choice when choice.operand() == null -> known(choice);
      case Call _, BoundExpression.QuantifiedArray _, BoundExpression.RowComparison _ ->
          List.of(BoundTrees.replaceChildren(condition, this::operand));
      default -> List.of(condition);
    };
  }

  /// Of `CASE WHEN $1 IS NULL THEN true ELSE a = $1 END`, a filter that may be left out.
  private @Nullable List<BoundExpression> known(BoundExpression.Case choice) {
    for (BoundExpression.When when : choice.whens()) {
      if (!isPlain(when.condition())) {
        return List.of(choice);
      }
      if (Boolean.TRUE.equals(value(when.condition()).value())) {
        return known(when.result());
      }
    }
    return known(choice.otherwise());
  }

  /// `a = coalesce($1, a)` is such a filter, too.
  private BoundExpression operand(BoundExpression operand) {
    if (isPlain(operand)) {
      return isOfRun(operand) ? value(operand) : operand;
    }
    if (operand instanceof BoundExpression.Coalesce choice
        && isPlain(choice.operands().getFirst())) {
      Constant first = value(choice.operands().getFirst());
      return first.value() == null ? operand : first;
    }
    return operand;
  }

  private @Nullable List<BoundExpression> known(BoundExpression.Or or) {
    List<BoundExpression> open = new ArrayList<>();
    for (BoundExpression alternative : or.operands()) {
      List<BoundExpression> known = known(alternative);
      if (known != null && known.isEmpty()) {
        return known;
      }
      if (known != null) {
        open.add(Conjuncts.all(known));
      }
    }
    if (open.size() > 1) {
      return List.of(new BoundExpression.Or(or.at(), open));
    }
    return open.isEmpty() ? null : Conjuncts.of(open.getFirst());
  }

  private Constant value(BoundExpression plain) {
    return new Constant(
        plain.at(), plain.type(), plain.modifier(), CompiledExpression.value(plain, context));
  }

  /// Returns whether a value can be computed before any row is read.
  private static boolean isPlain(BoundExpression value) {
    return switch (value) {
      case BoundExpression.Column _, BoundExpression.Subquery _, BoundExpression.Placeholder _ ->
          false;
      case Call call when call.function().volatility() == Function.Volatility.VOLATILE -> false;
      default -> BoundTrees.allChildren(value, Implied::isPlain);
    };
  }

  private static boolean isOfRun(BoundExpression value) {
    return value instanceof BoundExpression.Parameter
        || value instanceof BoundExpression.ContextValue
        || (value instanceof Call call
            && call.function().volatility() == Function.Volatility.STABLE)
        || BoundTrees.anyChild(value, Implied::isOfRun);
  }

  private void ofCall(Call call, List<BoundExpression> all) {
    BoundExpression left = call.arguments().getFirst();
    BoundExpression right = call.arguments().getLast();
    if (call.function().implementation().equals("textlike")) {
      if (isPlain(right) && value(right).value() instanceof String pattern) {
        ofPattern(left, pattern, all);
      }
    } else if (!left.type().equals(right.type())
        && TIMES.contains(left.type())
        && TIMES.contains(right.type())) {
      String symbol = symbol(call.function());
      if (symbol != null && isPlain(right)) {
        ofTimes(left, symbol, value(right), all);
      } else if (symbol != null && isPlain(left)) {
        ofTimes(
            right, symbol.replace('<', '!').replace('>', '<').replace('!', '>'), value(left), all);
      }
    }
  }

  /// Texts are ordered by their code points.
  private static void ofPattern(BoundExpression text, String pattern, List<BoundExpression> all) {
    StringBuilder prefix = new StringBuilder();
    for (int at = 0; at < pattern.length() && "%_".indexOf(pattern.charAt(at)) < 0; at++) {
      if (pattern.charAt(at) == '\\' && ++at == pattern.length()) {
        return;
      }
      prefix.append(pattern.charAt(at));
    }
    if (prefix.isEmpty()) {
      return;
    }
    compare(text, ">=", new Constant(text.at(), Types.TEXT, -1, prefix.toString()), all);
    int last = prefix.codePointBefore(prefix.length());
    if (last != Character.MAX_CODE_POINT && last != Character.MIN_SURROGATE - 1) {
      prefix.setLength(prefix.length() - Character.charCount(last));
      compare(
          text,
          "<",
          new Constant(text.at(), Types.TEXT, -1, prefix.appendCodePoint(last + 1).toString()),
          all);
    }
  }

  /// Around a change of a zone's offset, local times are not in the order of instants: so the
  /// bounds hold for all offsets of those days.
  private void ofTimes(
      BoundExpression time, String symbol, Constant other, List<BoundExpression> all) {
    long micros =
        switch (other.value()) {
          case Integer days when Math.abs((long) days) < DAYS_MAX -> days * Calendar.MICROS_PER_DAY;
          case Long value when Math.abs(value / Calendar.MICROS_PER_DAY) < DAYS_MAX -> value;
          case null, default -> Long.MAX_VALUE;
        };
    if (micros == Long.MAX_VALUE) {
      return;
    }
    int toLocal =
        (other.type().equals(Types.TIMESTAMPTZ) ? 1 : 0)
            - (time.type().equals(Types.TIMESTAMPTZ) ? 1 : 0);
    LongSummaryStatistics meant =
        LongStream.rangeClosed(-2, 2)
            .map(days -> micros + toLocal * offset(micros + days * Calendar.MICROS_PER_DAY))
            .summaryStatistics();
    if (!symbol.startsWith("<")) {
      compare(time, ">=", time(time, meant.getMin()), all);
    }
    if (!symbol.startsWith(">")) {
      compare(time, "<=", time(time, meant.getMax()), all);
    }
  }

  private long offset(long micros) {
    Instant instant =
        Instant.ofEpochSecond(Calendar.EPOCH_SECONDS + micros / Calendar.MICROS_PER_SECOND);
    return context.session().zone().getRules().getOffset(instant).getTotalSeconds()
        * Calendar.MICROS_PER_SECOND;
  }

  private static Constant time(BoundExpression like, long micros) {
    Object value =
        like.type().equals(Types.DATE)
            ? (Object) (int) Math.floorDiv(micros, Calendar.MICROS_PER_DAY)
            : (Object) micros;
    return new Constant(like.at(), like.type(), -1, value);
  }

  private void ofRows(BoundExpression.RowComparison rows, List<BoundExpression> all) {
    String symbol = symbol(rows.comparisons().getFirst());
    int before = all.size();
    if (symbol != null && !symbol.equals("=")) {
      compare(rows.left().getFirst(), symbol.charAt(0) + "=", rows.right().getFirst(), all);
    }
    if (all.size() > before) {
      ofCall((Call) all.getLast(), all);
    }
  }

  private void ofAlternatives(List<BoundExpression> alternatives, List<BoundExpression> all) {
    for (BoundExpression first : Conjuncts.of(alternatives.getFirst())) {
      if (!(first instanceof Call model)
          || named(model, model) == null
          || !isColumn(model.arguments().getFirst())) {
        continue;
      }
      List<Constant> values = Conjuncts.inEach(alternatives, each -> named(each, model));
      SqlType type = model.arguments().getLast().type();
      if (values != null && Types.arrayOf(type) != null) {
        all.add(
            BoundExpression.QuantifiedArray.among(
                model.arguments().getFirst(),
                model.function(),
                type,
                values.stream().map(Constant::value).toArray()));
      }
    }
  }

  /// Adds the outermost of the bounds that all alternatives have for a column from one side.
  ///
  /// @param side `>` or `<`
  private void outermost(
      List<BoundExpression> alternatives, String side, List<BoundExpression> all) {
    for (BoundExpression first : Conjuncts.of(alternatives.getFirst())) {
      if (!(first instanceof Call model) || bound(model, model, side) == null) {
        continue;
      }
      List<Constant> values = Conjuncts.inEach(alternatives, each -> bound(each, model, side));
      if (values != null) {
        Comparator<Constant> order =
            Comparator.comparing(Constant::value, Order.of(values.getFirst().type()));
        Constant last = Collections.min(values, side.equals(">") ? order : order.reversed());
        compare(model.arguments().getFirst(), side + "=", last, all);
      }
    }
  }

  /// Returns the value by which a condition bounds a column from one side, if another one compares
  /// the same column with the same type.
  private @Nullable Constant bound(BoundExpression condition, Call model, String side) {
    if (!(condition instanceof Call call)) {
      return null;
    }
    String symbol = symbol(call.function());
    if (symbol == null || !(symbol.equals("=") || symbol.startsWith(side))) {
      return null;
    }
    BoundExpression column = call.arguments().getFirst();
    BoundExpression other = call.arguments().getLast();
    boolean alike =
        isColumn(column)
            && column.equals(model.arguments().getFirst())
            && other.type().equals(model.arguments().getLast().type())
            && Joins.comparable(column.type(), other.type())
            && Order.exists(other.type());
    Constant value = alike && isPlain(other) ? value(other) : null;
    return value == null || value.value() == null ? null : value;
  }

  static boolean isColumn(BoundExpression subject) {
    return subject instanceof BoundExpression.Column
        || (subject instanceof BoundExpression.Relabel relabel && isColumn(relabel.operand()));
  }

  /// Returns the value that a condition wants something to equal, if it is like another one in all
  /// else.
  private @Nullable Constant named(BoundExpression condition, Call model) {
    return condition instanceof Call call
            && Operators.isEquality(call.function().id())
            && call.function().id() == model.function().id()
            && call.arguments().getFirst().equals(model.arguments().getFirst())
            && call.arguments().getLast().type().equals(model.arguments().getLast().type())
            && !call.arguments().getLast().type().isArray()
            && isPlain(call.arguments().getLast())
        ? value(call.arguments().getLast())
        : null;
  }

  /// Returns the operator of a function that compares; null for any other.
  static @Nullable String symbol(Function function) {
    Operator operator = Operators.ofFunction(function.id());
    return operator != null && COMPARISONS.contains(operator.symbol()) ? operator.symbol() : null;
  }

  /// Adds a comparison, if there is one for just these types.
  static void compare(
      BoundExpression left, String symbol, BoundExpression right, List<BoundExpression> all) {
    Operator operator = Operators.exact(symbol, left.type(), right.type());
    Function function = operator == null ? null : Functions.find(operator.function());
    if (function != null) {
      all.add(new Call(left.at(), function, Types.BOOL, -1, List.of(left, right), false));
    }
  }
}
