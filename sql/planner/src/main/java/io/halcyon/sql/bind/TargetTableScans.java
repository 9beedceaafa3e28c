package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.RelationDescriptor;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Detects whether a DML statement reads its own target table. Stateless.
public final class TargetTableScans {
  private TargetTableScans() {}

  /// Returns whether a subquery in the statement's assignments, checks or `RETURNING` list reads
  /// the target table.
  public static boolean isTargetReadByExpressions(BoundDml dml) {
    return ScanSearch.any(dml.computed(), ofTarget(dml));
  }

  /// Returns whether the statement's source query reads the target table.
  public static boolean isTargetReadBySource(BoundDml dml) {
    return ScanSearch.any(dml.source(), ofTarget(dml));
  }

  /// Returns a predicate that matches scans of the target table.
  public static Predicate<BoundQuery.Scan> ofTarget(BoundDml dml) {
    return scan -> mayShareRows(scan.relation(), dml.target().relation());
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
