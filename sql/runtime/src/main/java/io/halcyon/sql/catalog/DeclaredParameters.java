package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.lexer.QuotedName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The choices that statements have made for a table, and that PostgreSQL does not know. Stateless.
public final class DeclaredParameters {
  /// The name of the table parameter that stands for `DISTRIBUTE BY` until there is a primary key.
  public static final String SHARD_KEY = "distribute_by";

  private DeclaredParameters() {}

  /// Returns the values of the parameters by name.
  public static Map<String, String> of(TableDescriptor table) {
    Map<String, String> declared = new TreeMap<>();
    if (table.placement().declared()) {
      declared.put(Placement.PARAMETER, table.placement().mode().word());
    }
    if (table.keyBlocks().declared()) {
      declared.put(KeyBlocks.PARAMETER, table.keyBlocks().enabled() ? "on" : "off");
    }
    if (table.cached()) {
      declared.put(TableDescriptor.CACHED_PARAMETER, "on");
    }
    List<String> names =
        Lists.map(shardKey(table), id -> QuotedName.of(table.columnById(id).name()));
    if (!names.isEmpty()) {
      declared.put(SHARD_KEY, "(" + String.join(", ", names) + ")");
    }
    return declared;
  }

  /// Returns the ids of the columns of `DISTRIBUTE BY`; none if it has made no difference to the
  /// keys.
  private static List<Integer> shardKey(TableDescriptor table) {
    if (!table.hasPrimaryKey()) {
      return table.nextShardKey();
    }
    IndexDescriptor key = table.primary();
    return table.keyBlocks() == KeyBlocks.DISTRIBUTED
            || key.partCount() > 1
            || !key.declared().isEmpty()
        ? key.columns().subList(0, key.partCount())
        : List.of();
  }
}
