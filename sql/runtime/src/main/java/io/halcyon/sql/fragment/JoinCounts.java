package io.halcyon.sql.fragment;

import java.util.List;

/// The rows that a shard has processed for one page of a fragment with joins.
///
/// @param scanned of the fragment's own table, after its predicates
public record JoinCounts(long scanned, List<OfJoin> joins) {
  /// @param read of a colocated right input, after its predicates
  public record OfJoin(long read, long returned) {}
}
