package io.halcyon.client;

import java.util.List;
import java.util.Optional;

/// The result of locking keys in a transaction.
///
/// @param entries the newest version of each locked key, in request order
/// @param skipped the keys that were skipped because other transactions had locked them
public record LockResult(List<Optional<Entry>> entries, List<byte[]> skipped) {
  public LockResult {
    entries = List.copyOf(entries);
    skipped = List.copyOf(skipped);
  }
}
