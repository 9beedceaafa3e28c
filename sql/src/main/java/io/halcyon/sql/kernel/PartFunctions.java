package io.halcyon.sql.kernel;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.session.SessionContext;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.ValueLimit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the binder makes of assignments to parts of values, and of records made of JSON. SQL cannot
/// name these functions.
final class PartFunctions {
  /// What a place in an array takes at least.
  private static final int ELEMENT_BYTES = 8;

  private PartFunctions() {}

  static void define(KernelTable table) {
    table.typed("array_assign", types -> (a, _) -> assigned(Types.elementOf(types.result()), a));
    table.any("jsonb_assign", (a, _) -> assigned((Json) a[0], a, 2));
    table.typed("json_record_member", types -> member(table, types));
  }

  /// @param a the array, the value, and subscripts
  private static SqlArray assigned(SqlType type, @Nullable Object[] a) {
    int[] subscripts = new int[a.length - 2];
    Arrays.setAll(subscripts, i -> (Integer) subscript(a[i + 2], "array"));
    if (subscripts.length > SqlArray.DIMENSIONS_MAX) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "number of array dimensions (%d) exceeds the maximum allowed (%d)"
              .formatted(subscripts.length, SqlArray.DIMENSIONS_MAX));
    }
    if (Arrays.stream(subscripts).anyMatch(subscript -> subscript == Integer.MAX_VALUE)) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED, "array lower bound is too large: " + Integer.MAX_VALUE);
    }
    SqlArray array = (SqlArray) a[0];
    if (array == null || array.size() == 0) {
      int[] ones = new int[subscripts.length];
      Arrays.fill(ones, 1);
      return new SqlArray(type, ones, subscripts, new @Nullable Object[] {a[1]});
    }
    if (array.dimensions() != subscripts.length) {
      throw new SqlError(SqlState.ARRAY_SUBSCRIPT_ERROR, "wrong number of array subscripts");
    }
    SqlArray copy = array.dimensions() == 1 ? reaching(array, subscripts[0]) : array;
    int at = 0;
    for (int i = 0; i < subscripts.length; i++) {
      if (subscripts[i] < copy.lowerBounds()[i] || subscripts[i] > copy.upperBound(i)) {
        throw new SqlError(SqlState.ARRAY_SUBSCRIPT_ERROR, "array subscript out of range");
      }
      at = at * copy.lengths()[i] + subscripts[i] - copy.lowerBounds()[i];
    }
    @Nullable Object[] elements = Arrays.copyOf(copy.elements(), copy.size(), Object[].class);
    elements[at] = a[1];
    return new SqlArray(type, copy.lengths(), copy.lowerBounds(), elements);
  }

  /// Returns an array of one dimension, filled up with NULLs so that it has a subscript.
  private static SqlArray reaching(SqlArray array, int subscript) {
    int lower = Math.min(array.lowerBounds()[0], subscript);
    long length = (long) Math.max(array.upperBound(0), subscript) - lower + 1;
    ValueLimit.require(length * ELEMENT_BYTES);
    @Nullable Object[] elements = new @Nullable Object[Math.toIntExact(length)];
    System.arraycopy(array.elements(), 0, elements, array.lowerBounds()[0] - lower, array.size());
    return new SqlArray(
        array.elementType(), new int[] {elements.length}, new int[] {lower}, elements);
  }

  private static Object subscript(@Nullable Object given, String of) {
    if (given == null) {
      throw new SqlError(
          SqlState.NULL_VALUE_NOT_ALLOWED, of + " subscript in assignment must not be null");
    }
    return given;
  }

  /// What is missing on the way is made: an array for a number, else an object.
  ///
  /// @param a the document, the value, and subscripts
  /// @param level the place among these of the next subscript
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

  /// Returns what reads a member of an object of `json` or `jsonb` as a value of the call's type.
  private static RowFunction member(KernelTable table, CallTypes types) {
    String of = types.arguments().getFirst().name();
    RowFunction kind = Objects.requireNonNull(table.function(of + "_typeof"));
    RowFunction text = Objects.requireNonNull(table.function(of + "_object_field_text"));
    RowFunction field = Objects.requireNonNull(table.function(of + "_object_field"));
    SqlType type = types.result();
    return (a, session) -> {
      if (!"object".equals(kind.apply(a, session))) {
        throw Failures.invalidParameter("cannot make a record of JSON that is no object");
      }
      if (!(text.apply(a, session) instanceof String plain)) {
        return null;
      }
      if (!isJson(type) && !type.isArray()) {
        return TextFormats.read(type, -1, plain, session);
      }
      String json =
          TextFormats.write(
              types.arguments().getFirst(),
              Objects.requireNonNull(field.apply(a, session)),
              session);
      return type.isArray()
          ? value(type, (Json) TextFormats.read(Types.JSONB, -1, json, session), session)
          : TextFormats.read(type, -1, json, session);
    };
  }

  private static @Nullable Object value(SqlType type, Json json, SessionContext session) {
    if (json instanceof Json.Null) {
      return null;
    }
    if (type.isArray() && json instanceof Json.Array(var elements)) {
      SqlType element = Types.elementOf(type);
      boolean nested = !elements.isEmpty() && elements.getFirst() instanceof Json.Array;
      List<@Nullable Object> values = new ArrayList<>();
      elements.forEach(each -> values.add(value(nested ? type : element, each, session)));
      return nested ? SqlArray.ofArrays(element, values) : SqlArray.of(element, values);
    }
    String text =
        isJson(type) ? TextFormats.write(Types.JSONB, json, session) : JsonbFunctions.text(json);
    return TextFormats.read(type, -1, Objects.requireNonNull(text), session);
  }

  private static boolean isJson(SqlType type) {
    return type.equals(Types.JSON) || type.equals(Types.JSONB);
  }
}
