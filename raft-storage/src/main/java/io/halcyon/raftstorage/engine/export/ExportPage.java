package io.halcyon.raftstorage.engine.export;

import io.halcyon.core.backup.RecordWriter;
import org.jspecify.annotations.Nullable;

/// One page of an export.
///
/// @param records in key order
/// @param resumeKey the `start` of the next page; null when the range is exhausted
public record ExportPage(RecordWriter records, byte @Nullable [] resumeKey) {
  // Not compact: javac drops the annotation of an array parameter of a compact constructor.
  public ExportPage(RecordWriter records, byte @Nullable [] resumeKey) {
    this.records = records;
    this.resumeKey = resumeKey;
  }
}
