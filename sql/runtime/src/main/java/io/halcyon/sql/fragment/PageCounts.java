package io.halcyon.sql.fragment;

import java.util.List;

/// The row counts of one page of a fragment.
///
/// @param read rows read from the fragment's own table or index
/// @param matched rows that satisfied its predicates
/// @param colocated rows read for each colocated join
public record PageCounts(long read, long matched, List<Long> colocated) {
  public PageCounts {
    colocated = List.copyOf(colocated);
  }
}
