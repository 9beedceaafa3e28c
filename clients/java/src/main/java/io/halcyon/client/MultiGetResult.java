package io.halcyon.client;

import io.halcyon.core.hlc.HlcTimestamp;
import java.util.List;
import java.util.Optional;

/// The result of reading several keys in one snapshot.
///
/// @param entries one element for each key, in request order; empty for an absent key
public record MultiGetResult(List<Optional<Entry>> entries, HlcTimestamp readTimestamp) {
  public MultiGetResult {
    entries = List.copyOf(entries);
  }
}
