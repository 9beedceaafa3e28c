package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BooleanQuery;
import io.halcyon.sql.value.SqlArray;
import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// The functions of `intarray` (PostgreSQL's manual, F.20.1). They treat an array of any shape as a
/// list, and refuse NULL elements.
final class IntArrayFunctions {
  private IntArrayFunctions() {}

  static void define(KernelTable table) {
    table.one("icount", SqlArray::size);
    table.one("intset", (Integer element) -> array(IntStream.of(element)));
    table.two(
        "idx",
        (SqlArray a, Integer element) -> {
          requireNoNulls(a);
          return a.list().indexOf(element) + 1;
        });
    table.one("sort_asc", (SqlArray a) -> sorted(a, "asc"));
    table.one("sort_desc", (SqlArray a) -> sorted(a, "desc"));
    table.two("sort", IntArrayFunctions::sorted);
    table.one("uniq", IntArrayFunctions::withoutRepeats);
    table.two("subarray", (SqlArray a, Integer start) -> part(a, start, 0));
    table.three("subarray_length", IntArrayFunctions::part);
    table.two("intarray_push_elem", (SqlArray a, Integer b) -> array(both(a, IntStream.of(b))));
    table.two("intarray_push_array", (SqlArray a, SqlArray b) -> array(both(a, ints(b))));
    table.two("intarray_del_elem", (SqlArray a, Integer b) -> like(a, ints(a).filter(n -> n != b)));
    table.two("intset_union_elem", (SqlArray a, Integer b) -> set(both(a, IntStream.of(b))));
    table.two("_int_union", (SqlArray a, SqlArray b) -> set(both(a, ints(b))));
    table.two("_int_inter", (SqlArray a, SqlArray b) -> set(ints(a).filter(in(b))));
    table.two("intset_subtract", (SqlArray a, SqlArray b) -> set(ints(a).filter(in(b).negate())));
    table.two("_int_contains", (SqlArray a, SqlArray b) -> ints(b).allMatch(in(a)));
    table.two("_int_contained", (SqlArray a, SqlArray b) -> ints(a).allMatch(in(b)));
    table.two("_int_overlap", (SqlArray a, SqlArray b) -> ints(a).anyMatch(in(b)));
    table.two("_int_same", (SqlArray a, SqlArray b) -> Arrays.equals(ascending(a), ascending(b)));
    table.two(
        "_int_different", (SqlArray a, SqlArray b) -> !Arrays.equals(ascending(a), ascending(b)));
    table.two("boolop", IntArrayFunctions::satisfies);
    table.two("rboolop", (BooleanQuery query, SqlArray a) -> satisfies(a, query));
  }

  static void requireNoNulls(SqlArray array) {
    for (Object element : array.elements()) {
      if (element == null) {
        throw new SqlError(SqlState.NULL_VALUE_NOT_ALLOWED, "array must not contain nulls");
      }
    }
  }

  private static IntStream ints(SqlArray array) {
    requireNoNulls(array);
    return Arrays.stream(array.elements()).mapToInt(Integer.class::cast);
  }

  private static int[] ascending(SqlArray array) {
    return ints(array).sorted().toArray();
  }

  private static IntPredicate in(SqlArray array) {
    int[] sorted = ascending(array);
    return element -> Arrays.binarySearch(sorted, element) >= 0;
  }

  private static boolean satisfies(SqlArray array, BooleanQuery query) {
    IntPredicate present = in(array);
    return query.holds(operand -> present.test((Integer) operand));
  }

  private static IntStream both(SqlArray first, IntStream second) {
    return IntStream.concat(ints(first), second);
  }

  private static SqlArray array(IntStream elements) {
    int[] all = elements.toArray();
    ValueLimit.requireParts(all.length);
    return SqlArray.of(Types.INT4, Arrays.stream(all).boxed().toArray());
  }

  private static SqlArray set(IntStream elements) {
    return array(elements.sorted().distinct());
  }

  /// Returns elements with the lower bounds of an array, and in its shape if they fill it.
  private static SqlArray like(SqlArray model, IntStream elements) {
    Object[] all = elements.boxed().toArray();
    int[] lengths = model.lengths().clone();
    if (all.length != model.size()) {
      Arrays.setAll(lengths, dimension -> dimension == 0 ? all.length : 1);
    }
    return new SqlArray(Types.INT4, lengths, model.lowerBounds(), all);
  }

  private static SqlArray sorted(SqlArray array, String direction) {
    int[] sorted = ascending(array);
    boolean descending = direction.equalsIgnoreCase("desc");
    if (sorted.length > 1 && !descending && !direction.equalsIgnoreCase("asc")) {
      throw Failures.invalidParameter("second parameter must be \"ASC\" or \"DESC\"");
    }
    return like(
        array,
        IntStream.range(0, sorted.length).map(i -> sorted[descending ? sorted.length - 1 - i : i]));
  }

  private static SqlArray withoutRepeats(SqlArray array) {
    int[] all = ints(array).toArray();
    return like(
        array,
        IntStream.range(0, all.length)
            .filter(i -> i == 0 || all[i] != all[i - 1])
            .map(i -> all[i]));
  }

  /// @param start counts from 1, or from the end if it is negative
  /// @param length 0 for the rest; if it is negative, so many elements are left off the end
  private static SqlArray part(SqlArray array, Integer start, Integer length) {
    int size = array.size();
    long from = start < 0 ? (long) size + start : Math.max(0, start - 1);
    long to = length <= 0 ? (long) size + length : from + length;
    return array(ints(array).limit(Math.max(0, to)).skip(Math.max(0, from)));
  }
}
