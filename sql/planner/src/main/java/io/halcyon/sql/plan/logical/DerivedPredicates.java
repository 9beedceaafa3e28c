package io.halcyon.sql.plan.logical;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.Ancestry;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.RowIdentifiers;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Order;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Derives weaker, indexable predicates from predicates that no index can use:
///
/// | predicate | implies |
/// |---|---|
/// | `t LIKE 'ab%c'` | `t >= 'ab'`, `t < 'ac'` |
/// | `t ~ '^ab.*c'`, `t ^@ 'ab'` | the same |
/// | `path @> 'a.b'` | `path IN ('', 'a', 'a.b')` |
/// | `path ~ 'a.b.*'` | `path <@ 'a.b'` |
/// | `ctid = x` | the primary key equals the one in `x` |
/// | `(a, b) > (1, 2)` | `a >= 1` |
/// | `a = 1 AND b = 2 OR a = 3 AND b = 4` | `a IN (1, 3)`, `b IN (2, 4)` |
/// | `a > 1 OR a = 1 AND b > 2` | `a >= 1` |
/// | a date, timestamp or timestamptz compared with another of these | bounds of its own type |
public record DerivedPredicates(PlanningContext context, RelationDescriptor table) {

  /// Times are converted only within a few thousand years of the present, which rules out overflow.
  private static final long DAYS_MAX = 1_000_000;

  /// Returns the predicates implied by the given simplified predicates.
  public List<BoundExpression> by(List<BoundExpression> conditions) {
    List<BoundExpression> all = new ArrayList<>();
    for (BoundExpression known : conditions) {
      ofPaths(known, conditions, all);
      if (RowIdentifiers.isLookup(known) && !(table.partitioned() && table.key().isEmpty())) {
        all.addAll(
            RowIdentifiers.keyPredicates(
                known,
                Lists.map(
                    context.profile(table).table().identifyingColumns(),
                    ColumnDescriptor::visibleName)));
      }
      switch (known) {
        case Call call when call.arguments().size() == 2 -> ofCall(call, all);
        case BoundExpression.RowComparison rows -> ofRows(rows, all);
        case BoundExpression.Or(_, var alternatives) -> {
          ofAlternatives(alternatives, all);
          outermost(alternatives, ">", all);
          outermost(alternatives, "<", all);
        }
        default -> {
          // No predicate can be derived.
        }
      }
    }
    return all;
  }

  private void ofPaths(
      BoundExpression known, List<BoundExpression> conditions, List<BoundExpression> all) {
    Ancestry test = Ancestry.of(known);
    if (test != null
        && Comparison.isFixed(test.descendant())
        && !test.ofSeveral()
        && context.isKeyPart(table, test.ancestor(), conditions)) {
      all.add(test.asMembership(StoredKey.KEY_BYTES_MAX));
    }
    Ancestry implied = Ancestry.impliedBy(known);
    if (implied != null && Comparison.isFixed(implied.ancestor())) {
      all.add(implied.asPredicate());
    }
  }

  private void ofCall(Call call, List<BoundExpression> all) {
    BoundExpression left = call.arguments().getFirst();
    BoundExpression right = call.arguments().getLast();
    UnaryOperator<String> prefix = PatternPrefix.of(call.function());
    if (prefix != null) {
      if (context.value(right) instanceof Constant(_, _, _, String pattern)
          && !prefix.apply(pattern).isEmpty()
          && isValid(call, pattern)) {
        ofPrefix(
            BoundExpression.Relabel.collatingLike(Types.TEXT, left), prefix.apply(pattern), all);
      }
    } else if (!left.type().equals(right.type())
        && Comparisons.TIMES.contains(left.type())
        && Comparisons.TIMES.contains(right.type())) {
      String symbol = Comparisons.symbol(call.function());
      Constant first = context.value(left);
      Constant second = context.value(right);
      if (symbol != null && second != null) {
        ofTimes(left, symbol, second, all);
      } else if (symbol != null && first != null) {
        ofTimes(right, symbol.replace('<', '!').replace('>', '<').replace('!', '>'), first, all);
      }
    }
  }

  /// A malformed pattern must meet a row, so that it raises its error.
  private boolean isValid(Call match, String pattern) {
    List<BoundExpression> operands =
        List.of(
            new Constant(match.at(), match.arguments().getFirst().type(), -1, ""),
            new Constant(match.at(), match.arguments().getLast().type(), -1, pattern));
    return context.value(new Call(match.at(), match.function(), Types.BOOL, -1, operands, false))
        != null;
  }

  /// The bounds hold only in code point order.
  private static void ofPrefix(BoundExpression text, String start, List<BoundExpression> all) {
    StringBuilder prefix = new StringBuilder(start);

    Comparisons.compare(
        text, ">=", new Constant(text.at(), Types.TEXT, -1, prefix.toString()), all);
    int last = prefix.codePointBefore(prefix.length());
    if (last != Character.MAX_CODE_POINT && last != Character.MIN_SURROGATE - 1) {
      prefix.setLength(prefix.length() - Character.charCount(last));
      Comparisons.compare(
          text,
          "<",
          new Constant(text.at(), Types.TEXT, -1, prefix.appendCodePoint(last + 1).toString()),
          all);
    }
  }

  /// Near a change of a zone's UTC offset, local times and instants are ordered differently. The
  /// bounds therefore cover all offsets of the surrounding days.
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
      Comparisons.compare(time, ">=", time(time, meant.getMin()), all);
    }
    if (!symbol.startsWith(">")) {
      Comparisons.compare(time, "<=", time(time, meant.getMax()), all);
    }
  }

  private long offset(long micros) {
    Instant instant =
        Instant.ofEpochSecond(Calendar.EPOCH_SECONDS + micros / Calendar.MICROS_PER_SECOND);
    return context.zone().getRules().getOffset(instant).getTotalSeconds()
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
    String symbol = Comparisons.symbol(rows.comparisons().getFirst());
    int before = all.size();
    if (symbol != null && !symbol.equals("=")) {
      Comparisons.compare(
          rows.left().getFirst(), symbol.charAt(0) + "=", rows.right().getFirst(), all);
    }
    if (all.size() > before) {
      ofCall((Call) all.getLast(), all);
    }
  }

  private void ofAlternatives(List<BoundExpression> alternatives, List<BoundExpression> all) {
    for (BoundExpression first : Conjuncts.of(alternatives.getFirst())) {
      if (!(first instanceof Call model)
          || named(model, model) == null
          || !Comparisons.isColumn(model.arguments().getFirst())) {
        continue;
      }
      List<Constant> values = values(Conjuncts.inEach(alternatives, each -> named(each, model)));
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

  /// Adds the weakest of the bounds that all disjuncts place on one side of a column.
  ///
  /// @param side `>` or `<`
  private void outermost(
      List<BoundExpression> alternatives, String side, List<BoundExpression> all) {
    for (BoundExpression first : Conjuncts.of(alternatives.getFirst())) {
      if (!(first instanceof Call model) || bound(model, model, side) == null) {
        continue;
      }
      List<BoundExpression> bounds =
          Conjuncts.inEach(alternatives, each -> bound(each, model, side));
      if (bounds != null
          && bounds.stream().distinct().count() == 1
          && bounds.getFirst() instanceof BoundExpression.Parameter) {
        // The keyset predicate `a > $1 OR a = $1 AND b > $2` needs no value.
        Comparisons.compare(model.arguments().getFirst(), side + "=", bounds.getFirst(), all);
        continue;
      }
      List<Constant> values = values(bounds);
      if (values != null && values.stream().allMatch(each -> each.value() != null)) {
        Comparator<Constant> order =
            Comparator.comparing(Constant::value, Order.of(values.getFirst().type()));
        Constant last = Collections.min(values, side.equals(">") ? order : order.reversed());
        Comparisons.compare(model.arguments().getFirst(), side + "=", last, all);
      }
    }
  }

  /// Returns the values of operands; null unless all are known.
  private @Nullable List<Constant> values(@Nullable List<BoundExpression> operands) {
    List<Constant> values =
        operands == null
            ? List.of()
            : operands.stream().map(context::value).filter(Objects::nonNull).toList();
    return operands != null && values.size() == operands.size() ? values : null;
  }

  /// Returns the operand by which a predicate bounds a column on one side. Returns null unless it
  /// compares the same column with the same type as `model`.
  private static @Nullable BoundExpression bound(
      BoundExpression condition, Call model, String side) {
    if (!(condition instanceof Call call)) {
      return null;
    }
    String symbol = Comparisons.symbol(call.function());
    if (symbol == null || !(symbol.equals("=") || symbol.startsWith(side))) {
      return null;
    }
    BoundExpression column = call.arguments().getFirst();
    BoundExpression other = call.arguments().getLast();
    boolean alike =
        Comparisons.isColumn(column)
            && column.equals(model.arguments().getFirst())
            && other.type().equals(model.arguments().getLast().type())
            && Comparisons.hashable(column.type(), other.type())
            && Order.exists(other.type());
    boolean isNull = other instanceof Constant constant && constant.value() == null;
    return alike && !isNull && isBuiltInValue(other) ? other : null;
  }

  private static boolean isBuiltInValue(BoundExpression operand) {
    return PredicateSimplifier.isRowIndependent(operand)
        && UserCalls.in(List.of(operand)).isEmpty();
  }

  /// Returns the operand of an equality that differs from `model` only in that operand, otherwise
  /// null.
  private static @Nullable BoundExpression named(BoundExpression condition, Call model) {
    return condition instanceof Call call
            && Operators.isEquality(call.function().id())
            && call.function().id() == model.function().id()
            && call.arguments().getFirst().equals(model.arguments().getFirst())
            && call.arguments().getLast().type().equals(model.arguments().getLast().type())
            && !call.arguments().getLast().type().isArray()
            && isBuiltInValue(call.arguments().getLast())
        ? call.arguments().getLast()
        : null;
  }
}
