package io.halcyon.sql.index;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.encoding.Terms;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.text.Trigrams;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BooleanQuery;
import io.halcyon.sql.value.Cube;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.LabelPath;
import io.halcyon.sql.value.PathPattern;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.TsQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/// A predicate that an inverted index can serve. It compares an indexed expression with a value
/// that is constant during the scan.
///
/// @param part the position of the expression among the index's parts
public record TermCondition(
    BoundExpression condition,
    int part,
    OperatorClass operators,
    Kind kind,
    BoundExpression value) {
  /// The required relation between the indexed part and the value.
  enum Kind {
    CONTAINS,
    IS_CONTAINED,
    OVERLAPS,
    HAS_ELEMENT,
    HAS_KEY,
    HAS_ANY_KEY,
    HAS_ALL_KEYS,
    MATCHES,
    EQUALS,
    IS_SIMILAR,
    ANSWERS,
    IS_AMONG,
    IS_ANCESTOR,
    IS_DESCENDANT
  }

  /// The kinds by operator function, if the indexed part is the left operand.
  private static final Map<String, Kind> KINDS =
      Map.ofEntries(
          Map.entry("jsonb_contains", Kind.CONTAINS),
          Map.entry("arraycontains", Kind.CONTAINS),
          Map.entry("arraycontained", Kind.IS_CONTAINED),
          Map.entry("arrayoverlap", Kind.OVERLAPS),
          Map.entry("_int_contains", Kind.CONTAINS),
          Map.entry("_int_contained", Kind.IS_CONTAINED),
          Map.entry("_int_overlap", Kind.OVERLAPS),
          Map.entry("boolop", Kind.ANSWERS),
          Map.entry("cube_contains", Kind.CONTAINS),
          Map.entry("cube_contained", Kind.IS_CONTAINED),
          Map.entry("cube_overlap", Kind.OVERLAPS),
          Map.entry("ltree_isparent", Kind.IS_ANCESTOR),
          Map.entry("_ltree_isparent", Kind.IS_ANCESTOR),
          Map.entry("ltree_risparent", Kind.IS_DESCENDANT),
          Map.entry("_ltree_risparent", Kind.IS_DESCENDANT),
          Map.entry("ltq_regex", Kind.IS_DESCENDANT),
          Map.entry("_ltq_regex", Kind.IS_DESCENDANT),
          Map.entry("jsonb_exists", Kind.HAS_KEY),
          Map.entry("jsonb_exists_any", Kind.HAS_ANY_KEY),
          Map.entry("jsonb_exists_all", Kind.HAS_ALL_KEYS),
          Map.entry("textlike", Kind.MATCHES),
          Map.entry("texticlike", Kind.MATCHES),
          Map.entry("ts_match_vq", Kind.ANSWERS),
          Map.entry("similarity_op", Kind.IS_SIMILAR));

  /// The same if the indexed part is the right operand.
  private static final Map<String, Kind> SWAPPED =
      Map.ofEntries(
          Map.entry("jsonb_contained", Kind.CONTAINS),
          Map.entry("arraycontained", Kind.CONTAINS),
          Map.entry("arraycontains", Kind.IS_CONTAINED),
          Map.entry("arrayoverlap", Kind.OVERLAPS),
          Map.entry("_int_contained", Kind.CONTAINS),
          Map.entry("_int_contains", Kind.IS_CONTAINED),
          Map.entry("_int_overlap", Kind.OVERLAPS),
          Map.entry("rboolop", Kind.ANSWERS),
          Map.entry("cube_contained", Kind.CONTAINS),
          Map.entry("cube_contains", Kind.IS_CONTAINED),
          Map.entry("cube_overlap", Kind.OVERLAPS),
          Map.entry("ltree_risparent", Kind.IS_ANCESTOR),
          Map.entry("_ltree_isparent_commuted", Kind.IS_ANCESTOR),
          Map.entry("ltree_isparent", Kind.IS_DESCENDANT),
          Map.entry("_ltree_risparent_commuted", Kind.IS_DESCENDANT),
          Map.entry("ltq_regex_commuted", Kind.IS_DESCENDANT),
          Map.entry("_ltq_regex_commuted", Kind.IS_DESCENDANT),
          Map.entry("ts_match_qv", Kind.ANSWERS),
          Map.entry("similarity_op", Kind.IS_SIMILAR));

  /// Returns the predicates that an index can serve.
  static List<TermCondition> among(List<BoundExpression> conditions, IndexLayout index) {
    List<BoundExpression> subjects = index.subjects();
    List<TermCondition> found = new ArrayList<>();
    for (BoundExpression condition : conditions) {
      for (int part = 0; part < subjects.size(); part++) {
        OperatorClass operators = Objects.requireNonNull(index.index().parts().get(part).terms());
        TermOperation operation =
            TermOperation.of(condition, Comparison.subject(subjects.get(part)));
        if (operation != null && serves(operators, operation.kind())) {
          TermCondition served =
              new TermCondition(condition, part, operators, operation.kind(), operation.value());
          if (served.mayNarrow()) {
            found.add(served);
            break;
          }
        }
      }
    }
    return found;
  }

  /// The relation and the value that a predicate applies to an indexed part.
  private record TermOperation(Kind kind, BoundExpression value) {
    static @Nullable TermOperation of(BoundExpression condition, BoundExpression subject) {
      Comparison comparison = Comparison.of(condition);
      if (comparison != null
          && (comparison.kind() == Comparison.Kind.EQUAL || comparison.kind() == Comparison.Kind.IN)
          && !Comparison.isFixed(comparison.subject())) {
        return IndexMatch.comparable(subject.type(), comparison.valueType())
            ? of(
                comparison.kind() == Comparison.Kind.IN ? Kind.IS_AMONG : Kind.EQUALS,
                comparison.subject(),
                Objects.requireNonNull(comparison.value()),
                subject)
            : null;
      }
      if (condition instanceof BoundExpression.QuantifiedArray any) {
        boolean alike =
            !any.all()
                && Operators.isEquality(any.function().id())
                && subject.type().isArray()
                && IndexMatch.comparable(Types.elementOf(subject.type()), any.left().type());
        return alike ? of(Kind.HAS_ELEMENT, any.array(), any.left(), subject) : null;
      }
      if (!(condition instanceof BoundExpression.Call call) || call.arguments().size() != 2) {
        return null;
      }
      String function = call.function().implementation();
      BoundExpression left = call.arguments().getFirst();
      BoundExpression right = call.arguments().getLast();
      TermOperation operation = of(KINDS.get(function), left, right, subject);
      return operation == null ? of(SWAPPED.get(function), right, left, subject) : operation;
    }

    private static @Nullable TermOperation of(
        @Nullable Kind kind,
        BoundExpression ofRow,
        BoundExpression value,
        BoundExpression subject) {
      return kind != null
              && !value.type().isNondeterministic()
              && Comparison.isFixed(value)
              && isSame(Comparison.subject(ofRow), subject)
          ? new TermOperation(kind, value)
          : null;
    }

    private static boolean isSame(BoundExpression one, BoundExpression other) {
      if (one instanceof BoundExpression.Column column
          && other instanceof BoundExpression.Column own) {
        return column.levelsUp() == 0 && column.index() == own.index();
      }
      return one.equals(other);
    }
  }

  private static boolean serves(OperatorClass operators, Kind kind) {
    return switch (kind) {
      case CONTAINS, IS_CONTAINED, OVERLAPS, HAS_ELEMENT, ANSWERS -> true;
      case IS_AMONG -> operators == OperatorClass.SCALAR;
      case IS_ANCESTOR, IS_DESCENDANT -> operators == OperatorClass.LTREE_OPS;
      case HAS_KEY, HAS_ANY_KEY, HAS_ALL_KEYS -> operators == OperatorClass.JSONB_OPS;
      case MATCHES, IS_SIMILAR -> operators == OperatorClass.GIN_TRGM_OPS;
      case EQUALS ->
          operators == OperatorClass.GIN_TRGM_OPS
              || operators == OperatorClass.SCALAR
              || operators == OperatorClass.LTREE_OPS;
    };
  }

  /// Predicates such as `@> '{}'` and `LIKE '%a%'` require no term, so they cannot narrow the scan.
  private boolean mayNarrow() {
    return !(value instanceof BoundExpression.Constant constant)
        || search(constant.value(), () -> 1) != null;
  }

  /// Returns a term search that finds all matching rows; null if terms cannot narrow the scan.
  @Nullable TermSearch search(EvaluationContext context) {
    return search(
        CompiledExpression.value(value, context), () -> Trigrams.threshold(context.session()));
  }

  private @Nullable TermSearch search(@Nullable Object given, DoubleSupplier threshold) {
    Terms terms = new Terms();
    if (given == null) {
      return TermSearch.anyOf(terms);
    }
    if (operators == OperatorClass.CUBE_OPS) {
      boolean narrows = terms.addRegion(part, (Cube) given, kind == Kind.CONTAINS);
      return narrows ? TermSearch.anyOf(terms) : null;
    }
    if (operators == OperatorClass.LTREE_OPS && kind == Kind.IS_CONTAINED) {
      // Empty arrays of paths have no term.
      return null;
    }
    add(given, terms);
    return switch (kind) {
      case ANSWERS ->
          given instanceof BooleanQuery query
              ? TermSearch.of(query, part)
              : TermSearch.of((TsQuery) given, part);
      case IS_CONTAINED, OVERLAPS, HAS_ANY_KEY, IS_AMONG, IS_ANCESTOR -> TermSearch.anyOf(terms);
      // Similar texts share at least the threshold fraction of either text's trigrams.
      case IS_SIMILAR -> TermSearch.fractionOf(terms, threshold.getAsDouble());
      case CONTAINS, HAS_ELEMENT, HAS_KEY, HAS_ALL_KEYS, MATCHES, EQUALS, IS_DESCENDANT ->
          TermSearch.allOf(terms.all());
    };
  }

  private void add(Object given, Terms terms) {
    switch (kind) {
      case CONTAINS, OVERLAPS, IS_CONTAINED -> {
        if (given instanceof Json json) {
          addContained(json, terms);
        } else {
          terms.addElements(part, (SqlArray) given);
        }
        if (kind == Kind.IS_CONTAINED) {
          terms.addNoElements(part);
        }
      }
      case IS_AMONG -> terms.addElements(part, (SqlArray) given);
      case IS_ANCESTOR ->
          LabelPath.ancestors((String) given)
              .takeWhile(_ -> !terms.tooMany())
              .forEach(ancestor -> terms.addValue(part, Types.LTREE, ancestor));
      case IS_DESCENDANT ->
          terms.addAncestor(
              part, given instanceof PathPattern pattern ? pattern.prefix() : (String) given);
      case HAS_ELEMENT -> terms.addValue(part, value.type(), given);
      case HAS_KEY -> terms.addKey(part, (String) given);
      case HAS_ANY_KEY, HAS_ALL_KEYS ->
          ((SqlArray) given)
              .list().stream()
                  .filter(Objects::nonNull)
                  .forEach(key -> terms.addKey(part, (String) key));
      case ANSWERS -> {
        // The terms of a `tsquery` form a tree, not a set.
      }
      case MATCHES -> terms.addPattern(part, (String) given);
      case EQUALS, IS_SIMILAR -> terms.addOfRow(part, operators, value.type(), given);
    }
  }

  private void addContained(Json json, Terms terms) {
    terms.addScalars(part, json);
    if (terms.all().isEmpty() && operators == OperatorClass.JSONB_OPS) {
      terms.addKeys(part, json);
    }
  }
}
