package io.halcyon.sql.memory;

import io.halcyon.sql.value.Batch;

/// Rows that are found by their numbers, from 0. Owned by one thread.
@FunctionalInterface
public interface Pages {
  /// Returns the page that a row is in.
  Page at(int row);

  /// Rows that follow each other.
  ///
  /// @param first the number of the first
  record Page(int first, Batch rows) {
    /// Returns the number of the first row behind it.
    public int end() {
      return first + rows.size();
    }

    public boolean has(int row) {
      return row >= first && row < end();
    }
  }
}
