package io.halcyon.sql.catalog;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/// What a materialized view has more than a table: the query that its rows come from.
///
/// @param query as text
/// @param uses which relations it names, by id
/// @param names the same by what the text calls them
/// @param populated whether there are rows of it, if only none; until then it cannot be read
public record Materialized(
    String query, List<Integer> uses, Map<String, Relation.Found> names, boolean populated) {
  public Materialized {
    uses = List.copyOf(uses);
    // Absent in what earlier versions have stored.
    names = Map.copyOf(Objects.requireNonNullElse(names, Map.of()));
  }

  Materialized naming(Map<String, Relation.Found> others) {
    return new Materialized(query, uses, others, populated);
  }

  /// Returns it with or without rows.
  public Materialized holding(boolean now) {
    return new Materialized(query, uses, names, now);
  }
}
