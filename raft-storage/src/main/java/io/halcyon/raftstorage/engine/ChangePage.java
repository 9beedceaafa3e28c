package io.halcyon.raftstorage.engine;

import java.util.List;

/// Changes of a range in timestamp order, whole timestamps only.
///
/// @param changes ordered by timestamp, then by key
/// @param completeThrough every change at or below this timestamp is included; it is the `afterTs`
///   of the next page, and equals the `upToTs` asked for when there is none
/// @param nextTooLarge whether the timestamp after that has more changes than any page holds; they
///   are read by [ShardStore#changesAt]
public record ChangePage(List<Change> changes, long completeThrough, boolean nextTooLarge) {
  public ChangePage {
    changes = List.copyOf(changes);
  }

  public ChangePage(List<Change> changes, long completeThrough) {
    this(changes, completeThrough, false);
  }
}
