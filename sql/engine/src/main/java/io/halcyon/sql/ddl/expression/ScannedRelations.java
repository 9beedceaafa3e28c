package io.halcyon.sql.ddl.expression;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.SortKey;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Finds the stored relations that a query reads. Stateless.
public final class ScannedRelations {
  private ScannedRelations() {}

  public static List<Integer> of(BoundQuery query) {
    SortedSet<Integer> found = new TreeSet<>();
    collect(query, scan -> found.add((int) scan.relation().id()));
    return List.copyOf(found);
  }

  /// Returns whether a query locks rows.
  public static boolean locksRows(BoundQuery query) {
    List<BoundQuery.Scan> scans = new ArrayList<>();
    collect(query, scans::add);
    return scans.stream().anyMatch(scan -> scan.lock() != null);
  }

  private static void collect(BoundQuery query, Consumer<BoundQuery.Scan> found) {
    switch (query) {
      case BoundQuery.Scan scan -> found.accept(scan);
      case BoundQuery.Join join -> {
        collect(join.left(), found);
        collect(join.right(), found);
        if (join.condition() != null) {
          collect(join.condition(), found);
        }
      }
      case BoundQuery.Filter filter -> {
        collect(filter.input(), found);
        collect(filter.condition(), found);
      }
      case BoundQuery.Project project -> {
        collect(project.input(), found);
        project.expressions().forEach(expression -> collect(expression, found));
      }
      case BoundQuery.Group group -> {
        collect(group.input(), found);
        group.keys().forEach(expression -> collect(expression, found));
        group.aggregates().forEach(expression -> collect(expression, found));
      }
      case BoundQuery.GroupingSets group -> {
        collect(group.input(), found);
        group.keys().forEach(expression -> collect(expression, found));
        group.aggregates().forEach(expression -> collect(expression, found));
      }
      case BoundQuery.Windows windows -> {
        collect(windows.input(), found);
        windows.calls().forEach(expression -> collect(expression, found));
      }
      case BoundQuery.Sort sort -> {
        collect(sort.input(), found);
        sort.keys().stream().map(SortKey::expression).forEach(key -> collect(key, found));
      }
      case BoundQuery.Distinct distinct -> collect(distinct.input(), found);
      case BoundQuery.Barrier barrier -> collect(barrier.input(), found);
      case BoundQuery.DistinctOn distinct -> collect(distinct.input(), found);
      case BoundQuery.Limit limit -> collect(limit.input(), found);
      case BoundQuery.SetOperation set -> {
        collect(set.left(), found);
        collect(set.right(), found);
      }
      case BoundQuery.CommonTable table -> collect(table.definition().query(), found);
      case BoundQuery.Recursion recursion -> {
        collect(recursion.start(), found);
        collect(recursion.step(), found);
      }
      case BoundQuery.Rows rows ->
          rows.rows().forEach(row -> row.forEach(cell -> collect(cell, found)));
      case BoundQuery.FunctionScan scan -> scan.calls().forEach(call -> collect(call, found));
      case BoundQuery.SingleRow _,
          BoundQuery.TransitionTable _,
          BoundQuery.WorkTable _,
          BoundQuery.DmlCte _ -> {
        // These nodes read no relation.
      }
    }
  }

  private static void collect(BoundExpression expression, Consumer<BoundQuery.Scan> found) {
    if (expression instanceof BoundExpression.Subquery subquery) {
      collect(subquery.query(), found);
    }
    BoundTrees.children(expression).forEach(child -> collect(child, found));
  }
}
