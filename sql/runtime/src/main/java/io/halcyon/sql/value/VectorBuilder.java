package io.halcyon.sql.value;

import io.halcyon.sql.type.PhysicalType;
import org.jspecify.annotations.Nullable;

/// Fills a vector row by row from boxed values, for operations without a vectorized kernel. Not
/// thread-safe.
public final class VectorBuilder {
  private final PhysicalType physicalType;
  private final int capacity;
  private final Object array;
  private long @Nullable [] nulls;
  private int size;

  public VectorBuilder(PhysicalType physicalType, int capacity) {
    this.physicalType = physicalType;
    this.capacity = capacity;
    this.array =
        switch (physicalType) {
          case BOOLEAN -> new boolean[capacity];
          case INT -> new int[capacity];
          case LONG -> new long[capacity];
          case DOUBLE -> new double[capacity];
          case OBJECT -> new Object[capacity];
        };
  }

  public void add(@Nullable Object value) {
    set(size++, value);
  }

  /// Sets one row. Rows that are never set hold 0 or null.
  public void set(int row, @Nullable Object value) {
    if (value == null) {
      if (nulls == null) {
        nulls = Nulls.none(capacity);
      }
      Nulls.set(nulls, row);
      return;
    }
    switch (physicalType) {
      case BOOLEAN -> ((boolean[]) array)[row] = (Boolean) value;
      case INT -> ((int[]) array)[row] = (Integer) value;
      case LONG -> ((long[]) array)[row] = (Long) value;
      case DOUBLE -> ((double[]) array)[row] = (Double) value;
      case OBJECT -> ((Object[]) array)[row] = value;
    }
  }

  /// Returns whether the physical type is `int` or `long`.
  public boolean holdsIntegers() {
    return physicalType == PhysicalType.INT || physicalType == PhysicalType.LONG;
  }

  /// Sets one row of a vector that {@link #holdsIntegers}, without boxing.
  public void setInteger(int row, long value) {
    if (array instanceof int[] narrow) {
      narrow[row] = (int) value;
    } else {
      ((long[]) array)[row] = value;
    }
  }

  /// Copies one row from another vector of the same physical type.
  public void copy(int row, Vector source, int from) {
    if (source.isNull(from)) {
      set(row, null);
      return;
    }
    switch (source) {
      case BooleanVector(boolean[] values, _, _) -> ((boolean[]) array)[row] = values[from];
      case IntVector(int[] values, _, _) -> ((int[]) array)[row] = values[from];
      case LongVector(long[] values, _, _) -> ((long[]) array)[row] = values[from];
      case DoubleVector(double[] values, _, _) -> ((double[]) array)[row] = values[from];
      case ObjectVector(var values, _, _) -> ((@Nullable Object[]) array)[row] = values[from];
    }
  }

  /// Adds the first rows of another vector of the same physical type.
  public void addAll(Vector source, int rows) {
    long[] absent = source.nulls();
    if (Nulls.areAll(absent, rows)) {
      addNulls(rows);
      return;
    }
    Object values =
        switch (source) {
          case BooleanVector vector -> vector.values();
          case IntVector vector -> vector.values();
          case LongVector vector -> vector.values();
          case DoubleVector vector -> vector.values();
          case ObjectVector vector -> vector.values();
        };
    System.arraycopy(values, 0, array, size, rows);
    for (int row = 0; absent != null && row < rows; row++) {
      if (Nulls.isNull(absent, row)) {
        set(size + row, null);
        if (physicalType == PhysicalType.OBJECT) {
          @Nullable Object[] objects = (@Nullable Object[]) array;
          objects[size + row] = null;
        }
      }
    }
    size += rows;
  }

  void addNulls(int rows) {
    if (rows > 0) {
      nulls = nulls == null ? Nulls.none(capacity) : nulls;
      Nulls.set(nulls, size, size + rows);
      size += rows;
    }
  }

  /// Returns the rows that were added.
  public Vector build() {
    return build(size);
  }

  /// Returns the first `rows` rows.
  public Vector build(int rows) {
    return switch (physicalType) {
      case BOOLEAN -> new BooleanVector((boolean[]) array, rows, nulls);
      case INT -> new IntVector((int[]) array, rows, nulls);
      case LONG -> new LongVector((long[]) array, rows, nulls);
      case DOUBLE -> new DoubleVector((double[]) array, rows, nulls);
      case OBJECT -> new ObjectVector((Object[]) array, rows, nulls);
    };
  }
}
