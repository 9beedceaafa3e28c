package io.halcyon.txn.lock;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;

/// The grant numbers that earlier lock tables issued while a lock was held without interruption.
///
/// @param ranges one range for each table in which the owner requested the lock, oldest first
public record GrantHistory(List<Range> ranges) {
  static final GrantHistory NONE = new GrantHistory(List.of());

  /// A commit presents the first number that its attempt received, so the ranges in the middle are
  /// dropped first. A dropped range can fail a commit, but never lets one pass.
  private static final int RANGES_MAX = 16;

  /// The numbers from `first` to `last`, both included.
  public record Range(long first, long last) {}

  public GrantHistory {
    ranges = List.copyOf(ranges);
  }

  GrantHistory with(long first, long last) {
    List<Range> more = new ArrayList<>(ranges);
    if (more.size() == RANGES_MAX) {
      more.remove(RANGES_MAX / 2);
    }
    more.add(new Range(first, last));
    return new GrantHistory(more);
  }

  boolean contains(long grant) {
    return Lists.any(ranges, range -> range.first <= grant && grant <= range.last);
  }
}
