package io.halcyon.sql.memory;

import io.halcyon.sql.value.Batch;

/// Random access to rows by number, from 0. Owned by one thread.
@FunctionalInterface
public interface Pages {
  /// Returns the page that a row is in.
  Page at(int row);

  /// Consecutive rows.
  ///
  /// @param first the number of the first row
  record Page(int first, Batch rows) {
    /// Returns the number of the first row after this page.
    public int end() {
      return first + rows.size();
    }

    public boolean has(int row) {
      return row >= first && row < end();
    }
  }
}
