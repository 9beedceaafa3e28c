package io.halcyon.sql.aggregate;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.aggregate.Aggregates.Call;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.kernel.JsonBuild;
import io.halcyon.sql.text.scalar.XmlText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Json;
import io.halcyon.sql.value.Multirange;
import io.halcyon.sql.value.Ranges;
import io.halcyon.sql.value.SqlArray;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Aggregates that collect their input rows, such as `array_agg` and `string_agg`.
final class Collections {
  static final Set<String> NAMES =
      Set.of(
          "array_agg",
          "range_agg",
          "string_agg",
          "xmlagg",
          "json_agg",
          "jsonb_agg",
          "json_object_agg",
          "jsonb_object_agg");

  private Collections() {}

  static @Nullable Accumulator of(String name, Call call) {
    return switch (name) {
      case "array_agg" -> collected(call, rows -> arrayOf(rows, call));
      case "range_agg" -> collected(call, Collections::union);
      case "string_agg" -> collected(call, Collections::joined);
      case "xmlagg" -> collected(call, Collections::xml);
      case "json_agg" -> collected(call, rows -> jsonArray(rows, call));
      case "jsonb_agg" -> collected(call, rows -> jsonbArray(rows, call));
      case "json_object_agg" -> collected(call, rows -> jsonObject(rows, call));
      case "jsonb_object_agg" -> collected(call, rows -> jsonbObject(rows, call));
      default -> null;
    };
  }

  private static Accumulator collected(Call call, BufferingAccumulator.Finisher finish) {
    return new BufferingAccumulator(call.types(), finish);
  }

  private static @Nullable Object arrayOf(List<@Nullable Object[]> rows, Call call) {
    if (rows.isEmpty()) {
      return null;
    }
    SqlType element = Types.elementOf(call.result());
    List<@Nullable Object> values = new ArrayList<>();
    for (@Nullable Object[] row : rows) {
      values.add(row[0]);
    }
    return call.types().getFirst().isArray()
        ? SqlArray.ofArrays(element, values)
        : SqlArray.of(element, values);
  }

  private static @Nullable Object union(List<@Nullable Object[]> rows) {
    List<Ranges> given =
        rows.stream().map(row -> (Ranges) row[0]).filter(Objects::nonNull).toList();
    return given.isEmpty()
        ? null
        : Multirange.of(given.stream().flatMap(each -> each.parts().stream()).toList());
  }

  private static @Nullable Object xml(List<@Nullable Object[]> rows) {
    List<String> given =
        rows.stream().map(row -> (String) row[0]).filter(Objects::nonNull).toList();
    return given.isEmpty() ? null : XmlText.concatenated(given);
  }

  private static @Nullable Object joined(List<@Nullable Object[]> rows) {
    @Nullable StringBuilder text = null;
    @Nullable ByteArrayOutputStream bytes = null;
    for (@Nullable Object[] row : rows) {
      if (row[0] instanceof String value) {
        if (text == null) {
          text = new StringBuilder();
        } else if (row[1] != null) {
          text.append(row[1]);
        }
        ValueLimit.require((long) text.length() + value.length());
        text.append(value);
      } else if (row[0] instanceof Bytes value) {
        if (bytes == null) {
          bytes = new ByteArrayOutputStream();
        } else if (row[1] instanceof Bytes delimiter) {
          bytes.writeBytes(delimiter.array());
        }
        ValueLimit.require((long) bytes.size() + value.array().length);
        bytes.writeBytes(value.array());
      }
    }
    if (bytes != null) {
      return new Bytes(bytes.toByteArray());
    }
    return text == null ? null : text.toString();
  }

  private static @Nullable Object jsonArray(List<@Nullable Object[]> rows, Call call) {
    if (rows.isEmpty()) {
      return null;
    }
    SqlType type = call.types().getFirst();
    StringBuilder json = new StringBuilder("[");
    for (@Nullable Object[] row : rows) {
      if (json.length() > 1) {
        json.append(row[0] != null && JsonBuild.isStructured(type) ? ", \n " : ", ");
      }
      JsonBuild.append(json, type, row[0], call.session());
      ValueLimit.require(json.length());
    }
    return json.append(']').toString();
  }

  private static @Nullable Object jsonbArray(List<@Nullable Object[]> rows, Call call) {
    if (rows.isEmpty()) {
      return null;
    }
    List<Json> elements = new ArrayList<>();
    for (@Nullable Object[] row : rows) {
      elements.add(JsonBuild.toJson(call.types().getFirst(), row[0], call.session()));
    }
    return new Json.Array(elements);
  }

  private static @Nullable Object jsonObject(List<@Nullable Object[]> rows, Call call) {
    if (rows.isEmpty()) {
      return null;
    }
    StringBuilder json = new StringBuilder("{ ");
    String separator = "";
    for (@Nullable Object[] row : rows) {
      json.append(separator);
      if (row[0] == null) {
        throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "field name must not be null");
      }
      io.halcyon.sql.text.scalar.JsonText.quote(
          json, JsonBuild.key(call.types().getFirst(), row[0], call.session()));
      json.append(" : ");
      JsonBuild.append(json, call.types().get(1), row[1], call.session());
      ValueLimit.require(json.length());
      separator = ", ";
    }
    return json.append(" }").toString();
  }

  private static @Nullable Object jsonbObject(List<@Nullable Object[]> rows, Call call) {
    if (rows.isEmpty()) {
      return null;
    }
    SortedMap<String, Json> members = new TreeMap<>(Json.KEY_ORDER);
    for (@Nullable Object[] row : rows) {
      if (row[0] == null) {
        throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "field name must not be null");
      }
      members.put(
          JsonBuild.key(call.types().getFirst(), row[0], call.session()),
          JsonBuild.toJson(call.types().get(1), row[1], call.session()));
    }
    return new Json.Members(members);
  }
}
