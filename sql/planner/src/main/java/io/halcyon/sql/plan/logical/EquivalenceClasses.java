package io.halcyon.sql.plan.logical;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The sets of columns that equalities make equal to each other. Stateless.

public final class EquivalenceClasses {
  private EquivalenceClasses() {}

  /// Returns each class as a map from column index to the operand that references the column.
  public static List<NavigableMap<Integer, BoundExpression>> of(List<BoundExpression> conjuncts) {
    List<NavigableMap<Integer, BoundExpression>> classes = new ArrayList<>();
    for (BoundExpression conjunct : conjuncts) {
      Call equality = Comparisons.columnEquality(conjunct);
      if (equality != null) {
        NavigableMap<Integer, BoundExpression> merged = new TreeMap<>();
        equality.arguments().forEach(each -> merged.put(Comparisons.columnIndex(each), each));
        List<NavigableMap<Integer, BoundExpression>> overlapping =
            Lists.filter(classes, each -> Lists.any(merged.keySet(), each::containsKey));
        classes.removeAll(overlapping);
        overlapping.forEach(merged::putAll);
        classes.add(merged);
      }
    }
    return classes;
  }
}
