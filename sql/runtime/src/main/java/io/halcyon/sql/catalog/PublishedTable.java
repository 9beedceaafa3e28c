package io.halcyon.sql.catalog;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// What some publications publish of the changes of one table.
///
/// @param relation the table that the changes are reported as: the table itself, or an ancestor,
///   whose columns have the same names
/// @param columns the published columns of `relation`, by `attnum`
/// @param filters for each operation that has one, the row filter as stored SQL over the columns of
///   `relation`. A row for which it is NULL is not published.
public record PublishedTable(
    TableDescriptor relation,
    List<ColumnDescriptor> columns,
    Set<PublicationDescriptor.Operation> operations,
    Map<PublicationDescriptor.Operation, String> filters) {
  public PublishedTable {
    columns = List.copyOf(columns);
    operations = Set.copyOf(operations);
    filters = Map.copyOf(filters);
  }
}
