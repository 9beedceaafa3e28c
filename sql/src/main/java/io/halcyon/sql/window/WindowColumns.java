package io.halcyon.sql.window;

import java.util.List;

/// Where the values that a window function looks at are in the rows of its partitions.
///
/// @param filter says for which rows an aggregate counts; {@link #NONE} for all
/// @param key the first of the window's order; {@link #NONE} if there is none
public record WindowColumns(List<Integer> arguments, int filter, int key) {
  public static final int NONE = -1;
}
