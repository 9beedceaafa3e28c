package io.halcyon.sql.window;

import io.halcyon.sql.memory.Pages;
import io.halcyon.sql.memory.Pages.Page;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import org.jspecify.annotations.Nullable;

/// The rows of one partition in their order, numbered from 0; they may be on disk. Owned by one
/// thread.
public final class WindowPartition {
  private final Pages pages;
  private final int start;
  private final int size;
  private final int groups;
  private Page page;

  /// @param start the number of its first row in the pages
  /// @param size at least 1
  /// @param groups the column that numbers the peer groups, from 0; peers are rows with equal sort
  ///   keys
  public WindowPartition(Pages pages, int start, int size, int groups) {
    this.pages = pages;
    this.start = start;
    this.size = size;
    this.groups = groups;
    this.page = pages.at(start);
  }

  int size() {
    return size;
  }

  /// Loads a row's page, and returns the row's index in it.
  private int turnTo(int row) {
    if (!page.has(start + row)) {
      page = pages.at(start + row);
    }
    return start + row - page.first();
  }

  @Nullable Object value(int column, int row) {
    int at = turnTo(row);
    return page.rows().columns().get(column).get(at);
  }

  /// Returns a column's values for arbitrary rows.
  Vector values(int column, PhysicalType physicalType, int[] rows, int count) {
    VectorBuilder values = new VectorBuilder(physicalType, count);
    for (int i = 0; i < count; i++) {
      int at = turnTo(rows[i]);
      values.copy(i, page.rows().columns().get(column), at);
    }
    return values.build(count);
  }

  /// Receives a range of consecutive rows in a batch.
  interface RowRangeConsumer {
    void take(Batch rows, int from, int to);
  }

  /// Passes a range of rows to `taker`, one page at a time.
  void each(int from, int to, RowRangeConsumer taker) {
    for (int row = from; row < to; ) {
      int at = turnTo(row);
      int count = Math.min(to - row, page.rows().size() - at);
      taker.take(page.rows(), at, at + count);
      row += count;
    }
  }

  /// Returns the number of a row's peer group.
  int group(int row) {
    int at = turnTo(row);
    return ((IntVector) page.rows().columns().get(groups)).values()[at];
  }

  /// Returns a cursor that finds the starts of peer groups.
  GroupStarts groupStarts() {
    return new GroupStarts();
  }

  /// A forward-only cursor over the peer groups.
  final class GroupStarts {
    private int row;
    private int group;

    /// Returns the first row of a group: 0 before the first group, and the partition size after the
    /// last.
    ///
    /// @param wanted must not decrease between calls
    int of(long wanted) {
      while (group < wanted && row < size) {
        group = ++row < size ? group(row) : group;
      }
      return row;
    }
  }
}
