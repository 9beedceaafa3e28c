package io.halcyon.sql.fragment;

import java.util.List;

/// The row counts of one page of a fragment with joins.
///
/// @param scanned rows of the fragment's own table, after its predicates
public record JoinCounts(long scanned, List<OfJoin> joins) {
  /// @param read rows of a colocated right input, after its predicates
  public record OfJoin(long read, long returned) {}
}
