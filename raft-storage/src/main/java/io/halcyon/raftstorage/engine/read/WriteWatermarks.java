package io.halcyon.raftstorage.engine.read;

import io.halcyon.raftstorage.entry.EntryReader;
import org.jspecify.annotations.Nullable;

/// Upper bounds on the timestamps that a store holds. A read at or above a bound can skip history.
///
/// The apply thread raises the bounds before it writes. A reader that gets a bound after reading
/// the store therefore gets one that covers everything it has seen. Any thread may read them.
public final class WriteWatermarks {
  private final PrefixTimestamps prefixes;
  private volatile long maxTimestamp;

  /// Not persisted: after opening, it starts at the greatest timestamp of any write.
  private volatile long maxDeletion;

  /// @param written an upper bound on all timestamps in the store
  public WriteWatermarks(long written) {
    this.prefixes = new PrefixTimestamps(written);
    this.maxTimestamp = written;
    this.maxDeletion = written;
  }

  /// Raises the bounds for an entry that is about to be written, and leaves the entry rewound.
  ///
  /// @param greatest the greatest timestamp in the entry
  /// @param deletion the greatest timestamp of a deletion that the write makes visible; 0 for none
  public void raise(EntryReader entry, long greatest, long deletion) {
    maxTimestamp = Math.max(maxTimestamp, greatest);
    maxDeletion = Math.max(maxDeletion, deletion);
    prefixes.raise(entry, greatest);
  }

  /// Returns the greatest timestamp of any version or deletion.
  public long maxTimestamp() {
    return maxTimestamp;
  }

  /// Returns an upper bound on the timestamps of all deletions. If it is at or below a read
  /// timestamp, a key that is absent now was absent then.
  public long maxDeletion() {
    return maxDeletion;
  }

  /// As {@link #maxTimestamp}, for a range.
  public long lastWrite(byte[] start, byte @Nullable [] end) {
    return Math.min(maxTimestamp, prefixes.lastWrite(start, end));
  }

  public PrefixTimestamps prefixes() {
    return prefixes;
  }
}
