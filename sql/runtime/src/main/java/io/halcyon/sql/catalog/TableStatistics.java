package io.halcyon.sql.catalog;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The statistics that `ANALYZE` collected for a table.
///
/// @param rows the row count at that time
/// @param columns by column id; columns that were not analyzed are absent
public record TableStatistics(long rows, Map<Integer, ColumnStatistics> columns) {
  public TableStatistics {
    columns = Map.copyOf(columns);
  }

  /// Returns the counts alone, without common values and histograms.
  public TableStatistics withoutValues() {
    Map<Integer, ColumnStatistics> counts = new HashMap<>(columns);
    counts.replaceAll((_, column) ->
        new ColumnStatistics(
            column.type(),
            column.nullFraction(),
            column.distinct(),
            List.of(),
            List.of(),
            List.of()));
    return new TableStatistics(rows, counts);
  }
}
