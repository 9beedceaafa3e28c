package io.halcyon.backup.restore;

import io.halcyon.core.backup.RecordReader;

/// A callback that receives the records of a backup one at a time.
@FunctionalInterface
public interface RecordVisitor {
  /// @param record a reader positioned at the record, valid only during this call
  void visit(RecordReader record) throws InterruptedException;
}
