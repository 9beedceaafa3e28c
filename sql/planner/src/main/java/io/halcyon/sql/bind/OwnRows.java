package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.RelationDescriptor;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Detects whether a DML statement reads its own target table. Stateless.
public final class OwnRows {
  private OwnRows() {}

  /// Returns whether a subquery in the statement's assignments, checks or `RETURNING` list reads
  /// the target table.
  public static boolean areReadBy(BoundChange change) {
    return ScanSearch.any(change.computed(), ofTarget(change));
  }

  /// Returns whether the statement's source query reads the target table.
  public static boolean areSourceOf(BoundChange change) {
    return ScanSearch.any(change.source(), ofTarget(change));
  }

  /// Returns a predicate that matches scans of the target table.
  public static Predicate<BoundQuery.Scan> ofTarget(BoundChange change) {
    return scan -> mayShareRows(scan.relation(), change.target().relation());
  }

  /// A partitioned table shares rows with its partitions, all of which have its columns.
  private static boolean mayShareRows(RelationDescriptor one, RelationDescriptor other) {
    return one.id() == other.id()
        || ((one.partitioned() || other.partitioned()) && names(one).equals(names(other)));
  }

  private static Set<String> names(RelationDescriptor table) {
    return table.columns().stream()
        .map(RelationDescriptor.Column::name)
        .filter(name -> !name.isEmpty())
        .collect(Collectors.toSet());
  }
}
