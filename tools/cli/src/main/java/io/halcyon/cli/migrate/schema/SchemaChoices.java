package io.halcyon.cli.migrate.schema;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What the user has decided about the copy of the schema.
///
/// @param excluded the labels of the objects to leave out
/// @param shardKeys for a table's label, the columns of its `DISTRIBUTE BY`
public record SchemaChoices(
    PgDump pgDump, Set<String> excluded, Map<String, List<String>> shardKeys) {
  /// Returns these choices with more exclusions.
  public SchemaChoices without(Set<String> labels) {
    Set<String> all = new HashSet<>(excluded);
    all.addAll(labels);
    return new SchemaChoices(pgDump, all, shardKeys);
  }
}
