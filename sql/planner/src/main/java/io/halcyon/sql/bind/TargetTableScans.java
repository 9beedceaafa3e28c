package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.RelationDescriptor;
import java.util.Set;
import java.util.stream.Collectors;

/// Detects whether a DML statement reads its own target table. Stateless.
public final class TargetTableScans {
  private TargetTableScans() {}

  /// Returns whether the statement's source query reads the target table.
  public static boolean isTargetReadBySource(BoundDml dml) {
    return ScanSearch.any(
        dml.source(), scan -> mayShareRows(scan.relation(), dml.target().relation()));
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
