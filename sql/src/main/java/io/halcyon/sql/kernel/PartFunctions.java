package io.halcyon.sql.kernel;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.session.Fitted;
import io.halcyon.sql.session.SessionContext;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.ValueLimit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// What the binder makes of assignments to parts of values, and of records made of JSON. SQL cannot
/// name these functions.
public final class PartFunctions {
  /// What a place in an array takes at least.
  private static final int ELEMENT_BYTES = 8;

  private PartFunctions() {}

  static void define(KernelTable table) {
    table.typed("array_assign", types -> (a, _) -> withPart(types.result(), a));
    table.any("jsonb_assign", (a, _) -> withPart(Types.JSONB, a));
    table.typed(
        "json_record_member", types -> member(table, types.arguments().getFirst(), types.result()));
    for (SqlType json : List.of(Types.JSON, Types.JSONB)) {
      table.typed(
          json.name() + "_populate_record", types -> populated(table, json, types.result()));
      table.typedRows(json.name() + "_populate_recordset", type -> populatedSet(table, json, type));
    }
  }

  /// Returns an array or a document of `jsonb` with one part replaced.
  ///
  /// @param a the whole, the value, and subscripts
  public static Object withPart(SqlType type, @Nullable Object[] a) {
    return type.isArray() ? assigned(Types.elementOf(type), a) : assigned((Json) a[0], a, 2);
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

  /// Returns a row with the members of an object; a field that it has none for is as in another
  /// row.
  private static RowFunction populated(KernelTable table, SqlType json, SqlType type) {
    if (!type.isComposite()) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "first argument of %s_populate_record must be a row type".formatted(json));
    }
    List<TypeDetails.Field> fields = type.fields();
    RowFunction present = Objects.requireNonNull(table.function(json.name() + "_object_field"));
    List<RowFunction> members = Lists.map(fields, field -> member(table, json, field.type()));
    return (a, session) -> {
      if (a[1] == null) {
        return a[0];
      }
      @Nullable Object[] values =
          a[0] instanceof Row base ? base.values().clone() : new @Nullable Object[fields.size()];
      for (int i = 0; i < values.length; i++) {
        TypeDetails.Field field = fields.get(i);
        @Nullable Object[] asked = {a[1], field.name()};
        Object value = members.get(i).apply(asked, session);
        if (value != null) {
          values[i] = Fitted.to(field.type(), field.modifier(), value, session);
        } else if (values[i] != null && present.apply(asked, session) != null) {
          values[i] = null;
        }
      }
      return Row.of(type, values);
    };
  }

  private static RowFunction.Rows populatedSet(KernelTable table, SqlType json, SqlType type) {
    RowFunction one = populated(table, json, type);
    RowFunction.Rows elements =
        Objects.requireNonNull(table.rows(json.name() + "_array_elements", json));
    return (a, session) -> {
      Iterable<?> objects = a[1] == null ? List.of() : elements.apply(new Object[] {a[1]}, session);
      return () ->
          StreamSupport.stream(objects.spliterator(), false)
              .map(object -> one.apply(new @Nullable Object[] {a[0], object}, session))
              .iterator();
    };
  }

  /// Returns what reads a member of an object of `json` or `jsonb` as a value of the call's type.
  private static RowFunction member(KernelTable table, SqlType document, SqlType type) {
    String of = document.name();
    RowFunction kind = Objects.requireNonNull(table.function(of + "_typeof"));
    RowFunction text = Objects.requireNonNull(table.function(of + "_object_field_text"));
    RowFunction field = Objects.requireNonNull(table.function(of + "_object_field"));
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
          TextFormats.write(document, Objects.requireNonNull(field.apply(a, session)), session);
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
