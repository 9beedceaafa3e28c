package io.halcyon.raftstorage.engine.change;

import java.util.List;

/// Changes of a range in timestamp order. A page never splits a timestamp.
///
/// @param changes ordered by timestamp, then by key
/// @param completeThrough every change at or below this timestamp is included. It is the `afterTs`
///   of the next page, and equals the requested `upToTs` on the last page
/// @param nextTooLarge whether the next timestamp has more changes than fit in a page; read them
///   with [StoreHistory#changesAt]
public record ChangePage(List<Change> changes, long completeThrough, boolean nextTooLarge) {
  public ChangePage {
    changes = List.copyOf(changes);
  }

  public ChangePage(List<Change> changes, long completeThrough) {
    this(changes, completeThrough, false);
  }
}
