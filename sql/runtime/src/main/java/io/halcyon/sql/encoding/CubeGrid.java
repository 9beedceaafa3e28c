package io.halcyon.sql.encoding;

import io.halcyon.sql.value.Cube;
import java.util.function.Consumer;

/// The cells by which an inverted index finds cubes: a hierarchy of grids over the first three
/// axes. **Cells are stored: their numbering must never change.**
///
/// A cube's *own level* is the finest at which it touches at most two cells along each axis. It is
/// listed in the cells that it touches at that level and at all coarser ones. A search picks a
/// level at which its region has few cells. Those list all smaller cubes; a larger cube is found at
/// its own level. Cubes of one, two and more dimensions have separate grids. Stateless.
final class CubeGrid {
  private static final int AXES = 3;

  /// Cells are 4 times as wide at each level, from 2^-8 to 2^22.
  private static final int LEVELS = 16;

  private static final int FINEST_EXPONENT = -8;
  private static final int SEARCH_CELLS_PER_AXIS = 4;

  // The kinds of list.
  private static final int UP_TO_LEVEL = 1;
  private static final int OWN_LEVEL = 2;
  private static final int UNPLACED = 3;
  private static final int ALL_OF_GRID = 4;

  private CubeGrid() {}

  /// Passes on the name of each list that contains a row's cube.
  static void ofRow(Cube cube, Consumer<long[]> lists) {
    int axes = Math.min(cube.dimensions(), AXES);
    int own = axes == 0 ? LEVELS : finestLevel(cube, axes, 2);
    if (own == LEVELS) {
      lists.accept(new long[] {UNPLACED});
      return;
    }
    if (own > 0) {
      cells(OWN_LEVEL, cube, axes, own, lists);
    }
    for (int level = own; level < LEVELS; level++) {
      cells(UP_TO_LEVEL, cube, axes, level, lists);
    }
    if (axes > 1) {
      lists.accept(new long[] {ALL_OF_GRID, axes});
    }
  }

  /// Passes on the names of lists that together contain all cubes that overlap a region, contain it
  /// or lie within it. Returns false if the grid cannot narrow the search.
  ///
  /// @param containing whether cubes must contain the region, which leaves their further axes free
  static boolean ofSearch(Cube region, boolean containing, Consumer<long[]> lists) {
    if (region.dimensions() == 0 || finestLevel(region, AXES, SEARCH_CELLS_PER_AXIS) == LEVELS) {
      return false;
    }
    lists.accept(new long[] {UNPLACED});
    for (int axes = 1; axes <= AXES; axes++) {
      if (containing && axes > region.dimensions()) {
        lists.accept(new long[] {ALL_OF_GRID, axes});
        continue;
      }
      int level = finestLevel(region, axes, SEARCH_CELLS_PER_AXIS);
      cells(UP_TO_LEVEL, region, axes, level, lists);
      for (int coarser = level + 1; coarser < LEVELS; coarser++) {
        cells(OWN_LEVEL, region, axes, coarser, lists);
      }
    }
    return true;
  }

  /// Returns {@link #LEVELS} if the cube is too large for every level, or has a NaN.
  private static int finestLevel(Cube cube, int axes, int cellsMax) {
    int level = 0;
    for (int axis = 0; axis < axes; axis++) {
      if (Double.isNaN(cube.first(axis)) || Double.isNaN(cube.second(axis))) {
        return LEVELS;
      }
      while (level < LEVELS
          && cell(cube.high(axis), level) - cell(cube.low(axis), level) >= cellsMax) {
        level++;
      }
    }
    return level;
  }

  /// The outermost cells extend to infinity.
  private static long cell(double coordinate, int level) {
    long cell = (long) Math.floor(Math.scalb(coordinate, -FINEST_EXPONENT - 2 * level));
    return Math.clamp(cell, Long.MIN_VALUE / 4, Long.MAX_VALUE / 4);
  }

  private static void cells(int kind, Cube cube, int axes, int level, Consumer<long[]> lists) {
    long[] first = new long[AXES];
    long[] last = new long[AXES];
    for (int axis = 0; axis < axes; axis++) {
      first[axis] = cell(cube.low(axis), level);
      last[axis] = cell(cube.high(axis), level);
    }
    for (long x = first[0]; x <= last[0]; x++) {
      for (long y = first[1]; y <= last[1]; y++) {
        for (long z = first[2]; z <= last[2]; z++) {
          lists.accept(new long[] {kind, axes, level, x, y, z});
        }
      }
    }
  }
}
