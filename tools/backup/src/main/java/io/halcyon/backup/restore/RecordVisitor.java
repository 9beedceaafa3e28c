package io.halcyon.backup.restore;

import io.halcyon.core.backup.RecordReader;

/// Takes the records of a backup one by one.
@FunctionalInterface
public interface RecordVisitor {
  /// @param record at the record until this returns
  void visit(RecordReader record) throws InterruptedException;
}
