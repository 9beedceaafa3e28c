package io.halcyon.sql.catalog;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The part of a table descriptor that is specific to a materialized view.
///
/// @param query the defining query, as text
/// @param uses ids of the relations that the query names
/// @param names the same relations, by their names in the query
/// @param populated whether the view has been filled, even with zero rows; until then it cannot be
///   read
public record Materialized(
    String query, List<Integer> uses, Map<String, Relation.Found> names, boolean populated) {
  public Materialized {
    uses = List.copyOf(uses);
    // Absent in descriptors that earlier releases stored.
    names = Map.copyOf(Objects.requireNonNullElse(names, Map.of()));
  }

  Materialized naming(Map<String, Relation.Found> others) {
    return new Materialized(query, uses, others, populated);
  }

  /// Returns a copy with another `populated` flag.
  public Materialized holding(boolean now) {
    return new Materialized(query, uses, names, now);
  }
}
