package io.halcyon.raftstorage.engine.read;

import org.jspecify.annotations.Nullable;

/// The result of one page of a batched scan.
///
/// @param resumeKey the first key that was not examined; null when the range is exhausted
/// @param shown the greatest timestamp that the rows depend on, as in {@link ScanPage}
public record BatchScanResult(byte @Nullable [] resumeKey, long shown) {
  // Not compact: javac drops the annotation of an array parameter of a compact constructor.
  public BatchScanResult(byte @Nullable [] resumeKey, long shown) {
    this.resumeKey = resumeKey;
    this.shown = shown;
  }
}
