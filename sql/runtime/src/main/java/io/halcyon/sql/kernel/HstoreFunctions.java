package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.FieldCoercion;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.text.scalar.JsonText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Json.Members;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The functions of `hstore`. Its values are represented as JSON objects, so functions that `jsonb`
/// also has reuse the `jsonb` kernels.
final class HstoreFunctions {
  private static final Pattern JSON_NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*+)(\\.\\d++)?([eE][-+]?\\d++)?");

  private HstoreFunctions() {}

  static void define(KernelTable table) {
    table.any("hstore_from_text", (a, _) -> a[0] == null ? null : alternating(a));
    table.one("hstore_from_array", HstoreFunctions::fromArray);
    table.any(
        "hstore_from_arrays",
        (a, _) -> a[0] instanceof SqlArray keys ? zipped(keys, (SqlArray) a[1]) : null);
    table.typed(
        "hstore_from_record",
        types -> (a, session) -> fromRow(row(types.arguments().getFirst(), a[0]), session));
    table.typed(
        "hstore_populate_record",
        types ->
            (a, session) ->
                a[1] instanceof Members pairs
                    ? populated(types.result(), row(types.result(), a[0]), pairs, session)
                    : a[0]);
    table.any("hstore_assign", (a, _) -> assigned(a));
    table.two(
        "hstore_defined",
        (Members pairs, String key) -> pairs.members().get(key) instanceof Json.Text);
    table.two(
        "hstore_slice_to_array",
        (Members pairs, SqlArray keys) ->
            new SqlArray(
                Types.TEXT,
                keys.lengths(),
                keys.lowerBounds(),
                keys.list().stream()
                    .<@Nullable Object>map(
                        key -> key == null ? null : text(pairs.members().get((String) key)))
                    .toArray()));
    table.two(
        "hstore_slice_to_hstore", (Members pairs, SqlArray keys) -> filtered(pairs, among(keys)));
    table.two(
        "hstore_delete_array",
        (Members pairs, SqlArray keys) -> filtered(pairs, among(keys).negate()));
    table.two(
        "hstore_delete_hstore",
        (Members pairs, Members gone) ->
            filtered(pairs, (key, value) -> !value.equals(gone.members().get(key))));
    table.one(
        "hstore_akeys",
        (Members pairs) -> SqlArray.of(Types.TEXT, pairs.members().keySet().toArray()));
    table.one("hstore_avals", (Members pairs) -> SqlArray.of(Types.TEXT, values(pairs)));
    table.rows("hstore_svals", (a, _) -> values((Members) Objects.requireNonNull(a[0])));
    table.one("hstore_to_array", (Members pairs) -> SqlArray.of(Types.TEXT, flat(pairs)));
    table.one(
        "hstore_to_matrix",
        (Members pairs) ->
            new SqlArray(
                Types.TEXT,
                new int[] {pairs.members().size(), 2},
                new int[] {1, 1},
                flat(pairs).toArray()));
    table.one("hstore_to_json", (Members pairs) -> JsonText.write(pairs));
    table.one("hstore_to_jsonb", (Members pairs) -> pairs);
    table.one("hstore_to_json_loose", HstoreFunctions::looseJson);
    table.one("hstore_to_jsonb_loose", (Members pairs) -> JsonText.read(looseJson(pairs)));
  }

  private static @Nullable String text(@Nullable Json value) {
    return value instanceof Json.Text(String text) ? text : null;
  }

  /// For duplicate keys, the first wins.
  private static void add(
      SortedMap<String, Json> pairs, @Nullable Object key, @Nullable Object value) {
    if (key == null) {
      throw new SqlError(SqlState.NULL_VALUE_NOT_ALLOWED, "null value not allowed for hstore key");
    }
    pairs.putIfAbsent(
        (String) key, value == null ? new Json.Null() : new Json.Text((String) value));
  }

  private static Members alternating(@Nullable Object[] words) {
    SortedMap<String, Json> pairs = new TreeMap<>();
    for (int i = 0; i < words.length; i += 2) {
      add(pairs, words[i], words[i + 1]);
    }
    return new Members(pairs);
  }

  private static Members fromArray(SqlArray array) {
    requireShape(array.dimensions() <= 2, "wrong number of array subscripts");
    requireShape(array.dimensions() < 2 || array.lengths()[1] == 2, "array must have two columns");
    requireShape(array.size() % 2 == 0, "array must have even number of elements");
    return alternating(array.elements());
  }

  private static Members zipped(SqlArray keys, @Nullable SqlArray values) {
    requireShape(
        keys.dimensions() <= 1 && (values == null || values.dimensions() <= 1),
        "wrong number of array subscripts");
    requireShape(values == null || keys.sameShape(values), "arrays must have same bounds");
    SortedMap<String, Json> pairs = new TreeMap<>();
    for (int i = 0; i < keys.size(); i++) {
      add(pairs, keys.elements()[i], values == null ? null : values.elements()[i]);
    }
    return new Members(pairs);
  }

  private static void requireShape(boolean fits, String message) {
    if (!fits) {
      throw new SqlError(SqlState.ARRAY_SUBSCRIPT_ERROR, message);
    }
  }

  /// A NULL row has NULL in each field.
  private static Row row(SqlType type, @Nullable Object value) {
    if (!type.isRow()) {
      throw new SqlError(SqlState.DATATYPE_MISMATCH, "first argument must be a rowtype");
    }
    return value instanceof Row row
        ? row
        : Row.of(type, new @Nullable Object[type.fields().size()]);
  }

  private static Members fromRow(Row row, SessionContext session) {
    SortedMap<String, Json> pairs = new TreeMap<>();
    for (int i = 0; i < row.values().length; i++) {
      Object value = row.values()[i];
      add(
          pairs,
          row.names().get(i),
          value == null ? null : TextFormats.write(row.types().get(i), value, session));
    }
    return new Members(pairs);
  }

  private static Row populated(SqlType type, Row row, Members pairs, SessionContext session) {
    @Nullable Object[] values = row.values().clone();
    for (int i = 0; i < values.length; i++) {
      TypeDetails.Field field =
          new TypeDetails.Field(
              row.names().get(i),
              row.types().get(i),
              i < type.fields().size() ? type.fields().get(i).modifier() : -1);
      if (pairs.members().containsKey(field.name())) {
        String text = text(pairs.members().get(field.name()));
        values[i] =
            text == null ? null : TextFormats.read(field.type(), field.modifier(), text, session);
      }
      values[i] = FieldCoercion.get().toField(field, values[i], session);
    }
    Row populated = new Row(row.names(), row.types(), values);
    FieldCoercion.get().requireDomain(type, populated, session);
    return populated;
  }

  /// @param a the hstore, the new value, and the subscripts
  static Members assigned(@Nullable Object[] a) {
    if (a.length != 3) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "hstore allows only one subscript");
    }
    if (a[2] == null) {
      throw new SqlError(
          SqlState.NULL_VALUE_NOT_ALLOWED, "hstore subscript in assignment must not be null");
    }
    SortedMap<String, Json> pairs = new TreeMap<>();
    add(pairs, a[2], a[1]);
    if (a[0] instanceof Members old) {
      old.members().forEach((key, value) -> add(pairs, key, text(value)));
    }
    return new Members(pairs);
  }

  private static BiPredicate<String, Json> among(SqlArray keys) {
    Set<@Nullable Object> wanted = new HashSet<>(keys.list());
    return (key, _) -> wanted.contains(key);
  }

  private static Members filtered(Members pairs, BiPredicate<String, Json> kept) {
    SortedMap<String, Json> copy = new TreeMap<>(pairs.members());
    copy.entrySet().removeIf(pair -> !kept.test(pair.getKey(), pair.getValue()));
    return new Members(copy);
  }

  private static List<@Nullable Object> values(Members pairs) {
    List<@Nullable Object> values = new ArrayList<>();
    pairs.members().values().forEach(value -> values.add(text(value)));
    return values;
  }

  private static List<@Nullable Object> flat(Members pairs) {
    List<@Nullable Object> words = new ArrayList<>();
    pairs
        .members()
        .forEach((key, value) -> {
          words.add(key);
          words.add(text(value));
        });
    return words;
  }

  /// Values that look like numbers or booleans are written unquoted.
  private static String looseJson(Members pairs) {
    return pairs.members().entrySet().stream()
        .map(pair -> JsonText.write(new Json.Text(pair.getKey())) + ": " + loose(pair.getValue()))
        .collect(Collectors.joining(", ", "{", "}"));
  }

  private static String loose(Json value) {
    return switch (text(value)) {
      case "t" -> "true";
      case "f" -> "false";
      case String number when JSON_NUMBER.matcher(number).matches() -> number;
      case null, default -> JsonText.write(value);
    };
  }
}
