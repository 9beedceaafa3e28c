package io.halcyon.raftstorage.engine.change;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of the changes of a single timestamp.
///
/// @param changes in key order; may be empty
/// @param resumeKey where the next slice starts; null at the end of the range
public record ChangeSlice(List<Change> changes, byte @Nullable [] resumeKey) {
  public ChangeSlice {
    changes = List.copyOf(changes);
  }
}
