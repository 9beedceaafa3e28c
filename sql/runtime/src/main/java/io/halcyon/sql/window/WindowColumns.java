package io.halcyon.sql.window;

import io.halcyon.sql.value.Batch;
import java.util.List;

/// The column indexes of a window function's inputs in the rows of its partitions.
///
/// @param filter the column of an aggregate's `FILTER`; {@link Batch#NO_COLUMN} if there is none
/// @param key the column of the window's first sort key; {@link Batch#NO_COLUMN} if there is none
public record WindowColumns(List<Integer> arguments, int filter, int key) {}
