package io.halcyon.sql.fragment;

import java.util.List;

/// The rows that a shard has read for one page of a fragment.
///
/// @param read of the fragment's own table or index
/// @param matched those of them that have met its predicates
/// @param colocated read for each colocated join; empty from a node of an earlier release
public record PageCounts(long read, long matched, List<Long> colocated) {
  public PageCounts {
    colocated = List.copyOf(colocated);
  }
}
