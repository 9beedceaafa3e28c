package io.halcyon.sql.index;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The comparisons that bound the keys of an index: equalities for the leading parts, then at most
/// one part with range bounds.
///
/// @param equal the `=`, `IN` or `IS NULL` comparison of each leading part
/// @param lower the lower bound, `<@` or `IS NOT NULL` of the next part; null for none
/// @param upper the upper bound of the next part; null for none
public record IndexMatch(
    EntryLayout layout,
    List<Comparison> equal,
    @Nullable Comparison lower,
    @Nullable Comparison upper) {

  /// @param expressions the index's expressions, normalized by {@link Comparison#subject}
  static IndexMatch of(
      EntryLayout layout, List<BoundExpression> expressions, List<Comparison> comparisons) {
    List<Comparison> equal = new ArrayList<>();
    for (KeyPart part : layout.parts()) {
      List<Comparison> ofPart = ofPart(part, expressions, comparisons);
      Comparison point = best(ofPart);
      if (point != null) {
        equal.add(point);
        continue;
      }
      Comparison subtrees = first(ofPart, Comparison.Kind.DESCENDANT, Comparison.Kind.DESCENDANT);
      if (subtrees != null) {
        return new IndexMatch(layout, List.copyOf(equal), subtrees, null);
      }
      Comparison lower = first(ofPart, Comparison.Kind.GREATER, Comparison.Kind.GREATER_OR_EQUAL);
      Comparison upper = first(ofPart, Comparison.Kind.LESS, Comparison.Kind.LESS_OR_EQUAL);
      boolean nullable =
          part.ordinal() < 0 || !layout.table().columns().get(part.ordinal()).notNull();
      if (lower == null && upper == null && nullable) {
        lower = first(ofPart, Comparison.Kind.NOT_NULL, Comparison.Kind.NOT_NULL);
      }
      return new IndexMatch(layout, List.copyOf(equal), lower, upper);
    }
    return new IndexMatch(layout, List.copyOf(equal), null, null);
  }

  private static List<Comparison> ofPart(
      KeyPart part, List<BoundExpression> expressions, List<Comparison> comparisons) {
    List<Comparison> found = new ArrayList<>();
    for (Comparison comparison : comparisons) {
      boolean same =
          part.ordinal() >= 0
              ? comparison.subject() instanceof BoundExpression.Column column
                  && column.levelsUp() == 0
                  && column.index() == part.ordinal()
              : comparison.subject().equals(expressions.get(part.expression()));
      if (same
          && comparable(part.type(), comparison.valueType())
          && comparison.agreesWith(part.type())) {
        found.add(comparison);
      }
    }
    return found;
  }

  /// Returns whether a comparison with a value of another type agrees with the key order of a part.
  public static boolean comparable(SqlType part, SqlType value) {
    return part.equals(value)
        || (part.isInteger() && value.isInteger())
        || (isFloat(part) && isFloat(value))
        || (isText(part) && isText(value));
  }

  private static boolean isFloat(SqlType type) {
    return type.equals(Types.FLOAT4) || type.equals(Types.FLOAT8);
  }

  private static boolean isText(SqlType type) {
    return type.equals(Types.TEXT) || type.equals(Types.VARCHAR) || type.equals(Types.NAME);
  }

  private static @Nullable Comparison best(List<Comparison> comparisons) {
    Comparison one = first(comparisons, Comparison.Kind.EQUAL, Comparison.Kind.IS_NULL);
    return one == null ? first(comparisons, Comparison.Kind.IN, Comparison.Kind.IN) : one;
  }

  private static @Nullable Comparison first(
      List<Comparison> comparisons, Comparison.Kind kind, Comparison.Kind other) {
    for (Comparison comparison : comparisons) {
      if (comparison.kind() == kind || comparison.kind() == other) {
        return comparison;
      }
    }
    return null;
  }

  /// Returns the predicates that bound the keys.
  public List<BoundExpression> boundingPredicates(List<BoundExpression> conditions) {
    List<BoundExpression> bounding = new ArrayList<>();
    for (BoundExpression condition : conditions) {
      Comparison comparison = Comparison.of(condition);
      if (comparison != null
          && (equal.contains(comparison) || comparison.equals(lower) || comparison.equals(upper))) {
        bounding.add(condition);
      }
    }
    return bounding;
  }

  /// Returns all comparisons that bound the keys.
  public List<Comparison> bounds() {
    List<Comparison> bounds = new ArrayList<>(equal);
    if (lower != null) {
      bounds.add(lower);
    }
    if (upper != null) {
      bounds.add(upper);
    }
    return bounds;
  }

  /// Returns whether nothing bounds the keys.
  public boolean isUnbounded() {
    return equal.isEmpty() && lower == null && upper == null;
  }

  /// Returns whether each combination of equality values matches at most one row.
  public boolean isUnique() {
    return layout.index().alwaysUnique()
        && equal.size() == layout.parts().size()
        && !Lists.any(equal, point -> point.kind() == Comparison.Kind.IS_NULL);
  }

  /// Returns whether the keys of the equalities may also be those of other values.
  public boolean equatesLossyKeys() {
    List<KeyPart> lossy = layout.lossyParts();
    return !lossy.isEmpty() && layout.parts().indexOf(lossy.getFirst()) < equal.size();
  }

  /// Returns whether one shard has all the keys.
  public boolean isSingleShard() {
    return isColocated() || fixesShardKey();
  }

  /// Returns whether one shard has the whole index.
  public boolean isColocated() {
    return layout.table().location(layout.index()).colocated();
  }

  /// Returns whether all the keys have the same shard key.
  public boolean fixesShardKey() {
    int from = layout.index().partFrom();
    int to = from + layout.index().partCount();
    if (equal.size() < to) {
      return false;
    }
    for (Comparison point : equal.subList(from, to)) {
      if (point.kind() == Comparison.Kind.IN) {
        return false;
      }
    }
    return true;
  }
}
