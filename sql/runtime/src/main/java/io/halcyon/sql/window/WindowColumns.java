package io.halcyon.sql.window;

import io.halcyon.sql.value.Batch;
import java.util.List;

/// Where the values that a window function looks at are in the rows of its partitions.
///
/// @param filter says for which rows an aggregate counts; {@link Batch#NO_COLUMN} for all
/// @param key the first of the window's order; {@link Batch#NO_COLUMN} if there is none
public record WindowColumns(List<Integer> arguments, int filter, int key) {}
