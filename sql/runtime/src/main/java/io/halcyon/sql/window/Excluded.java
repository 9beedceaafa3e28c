package io.halcyon.sql.window;

import io.halcyon.sql.ast.Window.Exclusion;

/// The rows of a frame that remain after `EXCLUDE`: up to three runs.
///
/// @param runs alternating starts and ends, as row numbers in the partition
record Excluded(int[] runs) {
  /// @param row the current row
  /// @param peersStart the start of its peer group
  /// @param peersEnd the end of its peer group
  static Excluded of(
      int start, int end, Exclusion exclusion, int row, int peersStart, int peersEnd) {
    return switch (exclusion) {
      case NONE, NO_OTHERS -> new Excluded(new int[] {start, Math.max(start, end)});
      case CURRENT_ROW -> without(start, end, row, row + 1);
      case GROUP -> without(start, end, peersStart, peersEnd);
      case TIES -> {
        int[] before = without(start, end, peersStart, peersEnd).runs;
        boolean kept = row >= start && row < end;
        yield new Excluded(
            new int[] {
              before[0], before[1], row, kept ? row + 1 : row, before[2], before[3],
            });
      }
    };
  }

  private static Excluded without(int start, int end, int from, int to) {
    int last = Math.max(start, end);
    int firstEnd = Math.clamp(from, start, last);
    int secondStart = Math.clamp(to, firstEnd, last);
    return new Excluded(new int[] {start, firstEnd, secondStart, last});
  }

  int size() {
    int size = 0;
    for (int i = 0; i < runs.length; i += 2) {
      size += runs[i + 1] - runs[i];
    }
    return size;
  }

  /// Returns the row at a 0-based position; -1 if the frame has too few rows.
  int at(long place) {
    long left = place;
    for (int i = 0; i < runs.length; i += 2) {
      int length = runs[i + 1] - runs[i];
      if (left < length) {
        return runs[i] + (int) left;
      }
      left -= length;
    }
    return -1;
  }
}
