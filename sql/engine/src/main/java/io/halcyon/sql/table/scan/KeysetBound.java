package io.halcyon.sql.table.scan;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryLayout.KeyPart;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.index.IndexMatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row comparison such as `(created, id) < ($1, $2)`, used as a bound of an index scan. The bound
/// includes all matching keys but also some with NULLs, so the predicate is still checked on each
/// row.
///
/// @param fields two or more comparisons, for the key columns that follow the equalities
/// @param whole whether `fields` covers the whole row comparison
record KeysetBound(List<KeyPart> parts, List<Comparison> fields, boolean whole) {
  /// Returns the first usable bound among the predicates; null if there is none.
  static @Nullable KeysetBound of(IndexMatch match, List<BoundExpression> conditions) {
    if (match.lower() == null && match.upper() == null) {
      return null;
    }
    EntryLayout layout = match.layout();
    List<KeyPart> key = layout.index().unique() ? layout.parts() : layout.keyParts();
    List<KeyPart> parts = key.subList(match.equal().size(), key.size());
    for (BoundExpression condition : conditions) {
      if (condition instanceof BoundExpression.RowComparison rows) {
        List<Comparison> fields = fields(rows, parts);
        if (fields.size() > 1) {
          return new KeysetBound(parts, fields, fields.size() == rows.left().size());
        }
      }
    }
    return null;
  }

  /// Returns the leading fields that compare consecutive columns of one direction with fixed
  /// values.
  private static List<Comparison> fields(BoundExpression.RowComparison rows, List<KeyPart> parts) {
    List<Comparison> fields = new ArrayList<>();
    for (int i = 0; i < Math.min(parts.size(), rows.left().size()); i++) {
      KeyPart part = parts.get(i);
      Comparison field =
          Comparison.compared(rows.comparisons().get(i), rows.left().get(i), rows.right().get(i));
      if (field == null
          || field.kind() == Comparison.Kind.EQUAL
          || (i > 0 && field.kind().fromBelow() != fields.getFirst().kind().fromBelow())
          || part.order().descending() != parts.getFirst().order().descending()
          || !(field.subject() instanceof BoundExpression.Column column
              && column.index() == part.ordinal())
          || !IndexMatch.comparable(part.type(), field.valueType())
          || !field.agreesWith(part.type())
          // Unequal values of these types may share a key, and the next column would then decide.
          || LossyKeys.isLossy(part.type())) {
        break;
      }
      fields.add(field);
    }
    return fields;
  }

  /// Returns the part of a range that is within the bound; null if there is none.
  ///
  /// @param prefix the bytes that precede the compared columns in the range's keys
  @Nullable KeyRange narrow(KeyRange range, byte[] prefix, EvaluationContext context) {
    byte[] bound = prefix;
    for (int i = 0; i < fields.size(); i++) {
      byte[] column = KeyRanges.column(parts.get(i), fields.get(i), context);
      if (column == null) {
        return range;
      }
      bound = KeyRanges.concat(bound, column);
    }
    Comparison.Kind kind = fields.getLast().kind();
    boolean inclusive =
        !whole || kind == Comparison.Kind.GREATER_OR_EQUAL || kind == Comparison.Kind.LESS_OR_EQUAL;
    boolean lower = kind.fromBelow() != parts.getFirst().order().descending();
    byte[] at = KeyRange.cut(inclusive == lower ? bound : KeyRanges.end(bound));
    byte[] start = lower && Arrays.compareUnsigned(at, range.start()) > 0 ? at : range.start();
    byte[] end = !lower && Arrays.compareUnsigned(at, range.toBefore()) < 0 ? at : range.toBefore();
    return Arrays.compareUnsigned(start, end) < 0 ? new KeyRange(start, end, range.part()) : null;
  }
}
