package io.halcyon.sql.catalog;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.PublicationDescriptor.Operation;
import io.halcyon.sql.catalog.TableReplication.Membership;
import io.halcyon.sql.error.SqlError;
import java.util.List;

/// Decides whether a table's replica identity suffices to publish its updates or deletes.
record ReplicaIdentityCheck(TableDescriptor table, Operation operation) {
  /// @param routes the publications that publish the operation for the table
  /// @throws SqlError 42P10 if a row filter reads a column outside the identity, or a column list
  ///   omits one of it; 55000 if there is no identity
  void require(List<Publications.Route> routes) {
    boolean full = table.replication().identity() == ReplicaIdentity.FULL;
    List<String> identity = Lists.map(table.identityColumns(), ColumnDescriptor::name);
    for (Publications.Route route : routes) {
      Membership entry = route.membership();
      if (entry != null && !identity.containsAll(names(route, entry.filterColumns()))) {
        throw invalid(
            "Column used in the publication WHERE expression is not part of the replica identity.");
      }
    }
    for (Publications.Route route : routes) {
      Membership entry = route.membership();
      if (entry != null
          && !entry.columns().isEmpty()
          && (full || !names(route, entry.columns()).containsAll(identity))) {
        throw invalid("Column list used by the publication does not cover the replica identity.");
      }
    }
    if (!routes.isEmpty() && !full && identity.isEmpty()) {
      boolean update = operation == Operation.UPDATE;
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "%s because it does not have a replica identity and publishes %s"
                  .formatted(refusal(), update ? "updates" : "deletes"))
          .withHint(
              "To enable %s the table, set REPLICA IDENTITY using ALTER TABLE."
                  .formatted(update ? "updating" : "deleting from"));
    }
  }

  /// A partition's columns have the names of its ancestor's, but may have other ids.
  private static List<String> names(Publications.Route route, List<Integer> columns) {
    return Lists.map(columns, id -> route.relation().columnById(id).name());
  }

  private String refusal() {
    return "cannot %s table \"%s\""
        .formatted(operation == Operation.UPDATE ? "update" : "delete from", table.name());
  }

  private SqlError invalid(String detail) {
    return new SqlError(SqlState.INVALID_COLUMN_REFERENCE, refusal()).withDetail(detail);
  }
}
