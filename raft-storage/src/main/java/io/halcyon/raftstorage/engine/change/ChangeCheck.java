package io.halcyon.raftstorage.engine.change;

import org.jspecify.annotations.Nullable;

/// One page of the search for a change in a range.
///
/// @param resumeKey the first key that was not examined; null if a change or the end was found
public record ChangeCheck(boolean changed, byte @Nullable [] resumeKey) {
  static final ChangeCheck CHANGED = new ChangeCheck(true, null);
  static final ChangeCheck UNCHANGED = new ChangeCheck(false, null);
}
