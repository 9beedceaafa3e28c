package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The internal functions to which the binder lowers subscript assignments. SQL cannot name them.
public final class PartFunctions {
  /// The minimum size of an array slot.
  private static final int ELEMENT_BYTES = 8;

  private PartFunctions() {}

  static void define(KernelTable table) {
    table.typed("array_assign", types -> (a, _) -> withPart(types.result(), a));
    table.any("jsonb_assign", (a, _) -> withPart(Types.JSONB, a));
    table.typed("array_assign_slice", types -> (a, _) -> withSlice(types.result(), a));
    table.typed(
        "path_assign",
        types -> (a, session) -> new PathAssignment(a, session).applyTo(types.result()));
  }

  /// Returns an array, a point or a `jsonb` document with one part replaced.
  ///
  /// @param a the container, the new value, and the subscripts
  static @Nullable Object withPart(SqlType type, @Nullable Object[] a) {
    if (type.equals(Types.POINT)) {
      return PointFunctions.assigned(a);
    }
    if (type.equals(Types.HSTORE)) {
      return HstoreFunctions.assigned(a);
    }
    return type.isArray() ? assigned(Types.elementOf(type), a) : assigned((Json) a[0], a, 2);
  }

  /// @param a the array, the value, and subscripts
  private static SqlArray assigned(SqlType element, @Nullable Object[] a) {
    List<ArrayRegion.Span> spans = new ArrayList<>();
    for (int i = 2; i < a.length; i++) {
      Integer subscript = (Integer) subscript(a[i], "array");
      spans.add(new ArrayRegion.Span(subscript, subscript));
    }
    SqlArray array = a[0] instanceof SqlArray given ? given : SqlArray.empty(element);
    if (array.dimensions() > spans.size()) {
      throw ArrayRegion.wrongDimensions();
    }
    return ArrayRegion.of(array, spans).filled(new @Nullable Object[] {a[1]});
  }

  /// Returns an array with a slice replaced; unchanged if the new slice is NULL.
  ///
  /// @param a the array, the new slice, and the lower and upper bound of each dimension. A bound is
  ///   two arguments: whether it is specified, and its value.
  static SqlArray withSlice(SqlType type, @Nullable Object[] a) {
    List<ArrayRegion.Span> spans = new ArrayList<>();
    for (int i = 2; i < a.length; i += 4) {
      spans.add(new ArrayRegion.Span(bound(a, i), bound(a, i + 2)));
    }
    SqlArray array = a[0] instanceof SqlArray given ? given : SqlArray.empty(Types.elementOf(type));
    return a[1] instanceof SqlArray slice
        ? ArrayRegion.of(array, spans).filled(slice.elements())
        : array;
  }

  private static @Nullable Integer bound(@Nullable Object[] a, int at) {
    return Boolean.TRUE.equals(a[at]) ? (Integer) subscript(a[at + 1], "array") : null;
  }

  private static Object subscript(@Nullable Object given, String of) {
    if (given == null) {
      throw new SqlError(
          SqlState.NULL_VALUE_NOT_ALLOWED, of + " subscript in assignment must not be null");
    }
    return given;
  }

  /// Creates missing containers along the path: an array for an integer subscript, otherwise an
  /// object.
  ///
  /// @param a the document, the value, and the subscripts
  /// @param level the index in `a` of the next subscript
  private static Json assigned(@Nullable Json json, @Nullable Object[] a, int level) {
    if (level == a.length) {
      return a[1] instanceof Json value ? value : new Json.Null();
    }
    Object step = subscript(a[level], "jsonb");
    Integer index = JsonPaths.index(step.toString());
    boolean array = level == 2 ? step instanceof Integer : index != null;
    return switch (json == null
        ? (array ? new Json.Array(List.of()) : new Json.Members(new TreeMap<>()))
        : json) {
      case Json.Members(var members) -> {
        SortedMap<String, Json> copy = new TreeMap<>(members);
        copy.put(step.toString(), assigned(members.get(step.toString()), a, level + 1));
        yield new Json.Members(copy);
      }
      case Json.Array(var elements) when index != null -> inArray(elements, index, a, level);
      case Json.Array _ ->
          throw new SqlError(
              SqlState.INVALID_TEXT_REPRESENTATION,
              "path element at position %d is not an integer: \"%s\"".formatted(level - 1, step));
      default ->
          throw Failures.invalidParameter("cannot replace existing key")
              .withDetail("The path assumes key is a composite object, but it is a scalar value.");
    };
  }

  private static Json inArray(List<Json> elements, int index, @Nullable Object[] a, int level) {
    int at = index < 0 ? elements.size() + index : index;
    if (at < 0) {
      throw Failures.invalidParameter(
          "path element at position %d is out of range: %d".formatted(level - 1, index));
    }
    ValueLimit.require((long) at * ELEMENT_BYTES);
    List<Json> copy = new ArrayList<>(elements);
    copy.addAll(Collections.nCopies(Math.max(0, at + 1 - elements.size()), new Json.Null()));
    copy.set(at, assigned(Json.at(elements, at), a, level + 1));
    return new Json.Array(copy);
  }
}
