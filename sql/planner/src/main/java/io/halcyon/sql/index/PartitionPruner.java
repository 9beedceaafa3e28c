package io.halcyon.sql.index;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.catalog.PartitionBound;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.PartitionScheme.Cut;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the partitions that may contain rows that satisfy the predicates. The predicates are still
/// checked on each row, so ignoring one is always safe.
///
/// @param key the partition key, normalized by {@link Comparison#subject}; empty if the session
///   would compute other values than those that routed the rows
/// @param context evaluates parameters and subqueries; null during planning, when only constants
///   are used
public record PartitionPruner(
    PartitionScheme scheme, List<BoundExpression> key, @Nullable EvaluationContext context) {
  private static final int COMBINATIONS_MAX = 10_000;

  /// Returns the positions of the remaining partitions in the scheme.
  public BitSet prune(List<BoundExpression> predicates) {
    if (key.isEmpty()) {
      return scheme.all();
    }
    List<BoundExpression> conjuncts = new ArrayList<>();
    predicates.forEach(each -> flatten(each, conjuncts));
    BitSet found = byComparisons(Lists.filter(Comparison.among(conjuncts), this::isKnown));
    for (BoundExpression conjunct : conjuncts) {
      if (conjunct instanceof BoundExpression.Or(_, var operands)) {
        // An operand may never be reached, so nothing in it is evaluated.
        PartitionPruner ofConstants = new PartitionPruner(scheme, key, null);
        BitSet any = new BitSet();
        operands.forEach(operand -> any.or(ofConstants.prune(List.of(operand))));
        found.and(any);
      }
    }
    return found;
  }

  private static void flatten(BoundExpression predicate, List<BoundExpression> into) {
    switch (predicate) {
      case BoundExpression.And(_, var operands) -> operands.forEach(each -> flatten(each, into));
      case BoundExpression.IsTruth test
          when Boolean.TRUE.equals(test.expected()) && !test.negated() ->
          flatten(test.operand(), into);
      default -> into.add(predicate);
    }
  }

  public boolean isKnown(Comparison comparison) {
    return context != null
        || comparison.value() == null
        || comparison.value() instanceof BoundExpression.Constant
        || isConstantList(comparison);
  }

  private static boolean isConstantList(Comparison comparison) {
    return comparison.kind() == Comparison.Kind.IN
        && comparison.value() instanceof BoundExpression.ArrayConstructor list
        && !list.nested()
        && list.elements().stream().allMatch(BoundExpression.Constant.class::isInstance);
  }

  /// Returns whether a comparison restricts a part of the key.
  public boolean restricts(Comparison comparison, int part) {
    SqlType type = scheme.types().get(part);
    return !key.isEmpty()
        && comparison.subject().equals(key.get(part))
        && comparison.kind() != Comparison.Kind.NOT_NULL
        && comparison.kind() != Comparison.Kind.DESCENDANT
        && IndexMatch.comparable(type, comparison.valueType())
        && comparison.agreesWith(type)
        && !type.hasOutdatedKeys();
  }

  /// Equalities give prefixes of the key; inequalities then bound the next part.
  private BitSet byComparisons(List<Comparison> comparisons) {
    List<List<Object>> prefixes = List.of(List.of());
    BitSet found = new BitSet();
    for (int i = 0; i < key.size(); i++) {
      int part = i;
      List<Comparison> own = Lists.filter(comparisons, each -> restricts(each, part));
      List<Object> values =
          own.stream()
              .filter(PartitionPruner::namesValues)
              .map(this::values)
              .min(Comparator.comparingInt(List::size))
              .orElse(null);
      if (values == null
          || (part > 0 && (long) prefixes.size() * values.size() > COMBINATIONS_MAX)) {
        List<Comparison> bounds = Lists.filter(own, each -> !namesValues(each));
        if (part == 0 && bounds.isEmpty()) {
          return scheme.all();
        }
        prefixes.forEach(prefix -> found.or(bounded(prefix, bounds)));
        return found;
      }
      prefixes =
          prefixes.stream()
              .flatMap(prefix -> values.stream().map(value -> extended(prefix, value)))
              .toList();
    }
    prefixes.stream()
        .mapToInt(scheme::find)
        .filter(at -> at != PartitionScheme.NONE)
        .forEach(found::set);
    return found;
  }

  private static boolean namesValues(Comparison comparison) {
    return switch (comparison.kind()) {
      case EQUAL, IN, IS_NULL -> true;
      case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL, NOT_NULL, DESCENDANT -> false;
    };
  }

  private BitSet bounded(List<Object> prefix, List<Comparison> bounds) {
    Cut low = new Cut(prefix, false);
    Cut high = new Cut(prefix, true);
    for (Comparison bound : bounds) {
      List<Object> value = values(bound);
      if (value.isEmpty()) {
        return new BitSet();
      }
      Cut cut =
          new Cut(
              extended(prefix, value.getFirst()),
              bound.kind() == Comparison.Kind.GREATER
                  || bound.kind() == Comparison.Kind.LESS_OR_EQUAL);
      if (bound.kind().fromBelow()) {
        low = scheme.compare(cut.prefix(), low.prefix()) >= 0 ? cut : low;
      } else {
        high = scheme.compare(cut.prefix(), high.prefix()) <= 0 ? cut : high;
      }
    }
    return scheme.between(low, high);
  }

  private static List<Object> extended(List<Object> prefix, Object value) {
    List<Object> longer = new ArrayList<>(prefix);
    longer.add(value);
    return longer;
  }

  /// Returns the values that the key is compared with. Nulls are omitted, because they match
  /// nothing.
  private List<Object> values(Comparison comparison) {
    Object value =
        switch (comparison.value()) {
          case null -> PartitionBound.Special.NULL;
          case BoundExpression.Constant constant -> constant.value();
          case BoundExpression.ArrayConstructor list when isConstantList(comparison) ->
              SqlArray.of(
                  comparison.valueType(),
                  list.elements().stream()
                      .flatMap(each -> Stream.ofNullable(((BoundExpression.Constant) each).value()))
                      .toList());
          case BoundExpression other ->
              CompiledExpression.value(other, Objects.requireNonNull(context));
        };
    if (comparison.kind() == Comparison.Kind.IN && value instanceof SqlArray array) {
      return Arrays.stream(array.elements()).<Object>flatMap(Stream::ofNullable).toList();
    }
    return value == null ? List.of() : List.of(value);
  }

  /// Returns a function from a partition's position to its version of a predicate. A list of keys
  /// is split among the partitions, so that a lookup join does not probe every partition for every
  /// key.
  public IntFunction<BoundExpression> split(BoundExpression predicate) {
    Comparison in = Comparison.of(predicate);
    if (in == null
        || key.size() > 1
        || !restricts(in, 0)
        || !(predicate instanceof BoundExpression.QuantifiedArray any)
        || !(any.array() instanceof BoundExpression.Constant list)) {
      return _ -> predicate;
    }
    Map<Integer, List<Object>> byPosition =
        values(in).stream().collect(Collectors.groupingBy(value -> scheme.find(List.of(value))));
    return position ->
        new BoundExpression.QuantifiedArray(
            any.at(),
            any.function(),
            false,
            any.left(),
            new BoundExpression.Constant(
                list.at(),
                list.type(),
                -1,
                SqlArray.of(in.valueType(), byPosition.getOrDefault(position, List.of()))));
  }
}
