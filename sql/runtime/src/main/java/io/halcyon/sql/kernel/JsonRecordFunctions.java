package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.context.FieldCoercion;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.text.scalar.JsonNode;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Converts JSON objects to rows: `json_populate_record`, `json_to_record` and related functions.
final class JsonRecordFunctions {
  private JsonRecordFunctions() {}

  static void define(KernelTable table) {
    for (SqlType json : List.of(Types.JSON, Types.JSONB)) {
      for (String verb : List.of("populate", "to")) {
        String name = "%s_%s_record".formatted(json.name(), verb);
        boolean based = verb.equals("populate");
        table.typed(name, types -> new Call(name, json, based, types.result())::one);
        table.typedRows(name + "set", type -> new Call(name + "set", json, based, type)::all);
      }
    }
  }

  /// @param based whether the first argument is a row that supplies the fields missing from an
  ///   object
  /// @param result has no fields if only that row defines them
  private record Call(String name, SqlType json, boolean based, SqlType result) {
    @Nullable Row one(@Nullable Object[] arguments, SessionContext session) {
      Row base = based && arguments[0] instanceof Row row ? row : null;
      SqlType type = type(base);
      Document document = document(arguments, session);
      return document == null
          ? base
          : checked(document.row(type, JsonFunctions.parse(document.text()), base), session);
    }

    Iterable<Row> all(@Nullable Object[] arguments, SessionContext session) {
      Row base = based && arguments[0] instanceof Row row ? row : null;
      SqlType type = type(base);
      Document document = document(arguments, session);
      if (document == null) {
        return List.of();
      }
      JsonNode array = JsonFunctions.parse(document.text());
      if (array.kind() != JsonNode.Kind.ARRAY) {
        String given = array.kind() == JsonNode.Kind.OBJECT ? "an object" : "a scalar";
        throw JsonFunctions.cannot(
            "call %s on %s".formatted(name, json.equals(Types.JSONB) ? "a non-array" : given));
      }
      if (Lists.any(array.members(), each -> each.value().kind() != JsonNode.Kind.OBJECT)) {
        throw Failures.invalidParameter(
            "argument of %s must be an array of objects".formatted(name));
      }
      return () ->
          array.members().stream()
              .map(each -> checked(document.row(type, each.value(), base), session))
              .iterator();
    }

    private Row checked(Row row, SessionContext session) {
      FieldCoercion.get().requireDomain(result, row, session);
      return row;
    }

    private @Nullable Document document(@Nullable Object[] arguments, SessionContext session) {
      Object given = arguments[based ? 1 : 0];
      return given == null ? null : new Document(TextFormats.write(json, given, session), session);
    }

    private SqlType type(@Nullable Row base) {
      if (!result.isRow()) {
        throw new SqlError(
            SqlState.DATATYPE_MISMATCH, "first argument of %s must be a row type".formatted(name));
      }
      if (base != null && !result.isComposite()) {
        return Types.RECORD.withFields(
            IntStream.range(0, base.names().size())
                .mapToObj(i -> new TypeDetails.Field(base.names().get(i), base.types().get(i)))
                .toList());
      }
      if (result.details() == null) {
        throw new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED,
                "could not determine row type for result of " + name)
            .withHint(
                "Provide a non-null record argument, or call the function in the FROM clause using a column definition list.");
      }
      return result;
    }
  }

  /// Reads the parts of a JSON text as values.
  private record Document(String text, SessionContext session) {
    Row row(SqlType type, JsonNode object, @Nullable Row base) {
      if (object.kind() != JsonNode.Kind.OBJECT) {
        throw JsonFunctions.cannot(
            "call populate_composite on "
                + (object.kind() == JsonNode.Kind.ARRAY ? "an array" : "a scalar"));
      }
      Map<String, JsonNode> members = new HashMap<>();
      object.members().forEach(member -> members.put(member.key(), member.value()));
      @Nullable Object[] values = new @Nullable Object[type.fields().size()];
      for (int i = 0; i < values.length; i++) {
        TypeDetails.Field field = type.fields().get(i);
        Object before = base == null || i >= base.values().length ? null : base.values()[i];
        JsonNode member = members.get(field.name());
        values[i] =
            FieldCoercion.get()
                .toField(field, member == null ? before : value(field, member, before), session);
      }
      return Row.of(type, values);
    }

    private @Nullable Object value(
        TypeDetails.Field field, JsonNode node, @Nullable Object before) {
      SqlType type = field.type();
      if (node.kind() == JsonNode.Kind.NULL) {
        return null;
      }
      if (node.kind() != JsonNode.Kind.STRING && type.isArray()) {
        return array(field, node);
      }
      if (node.kind() != JsonNode.Kind.STRING && type.isComposite()) {
        return row(type, node, before instanceof Row row ? row : null);
      }
      boolean json = type.equals(Types.JSON) || type.equals(Types.JSONB);
      String written = json ? JsonFunctions.raw(text, node) : JsonFunctions.text(text, node);
      return TextFormats.read(type, field.modifier(), Objects.requireNonNull(written), session);
    }

    /// The first elements determine the dimensions, and all others must match them.
    private SqlArray array(TypeDetails.Field field, JsonNode root) {
      List<Integer> lengths = new ArrayList<>();
      List<JsonNode> level = List.of(root);
      do {
        if (Lists.any(level, node -> node.kind() != JsonNode.Kind.ARRAY)) {
          throw new SqlError(SqlState.INVALID_TEXT_REPRESENTATION, "expected JSON array")
              .withHint("See the value of key \"%s\".".formatted(field.name()));
        }
        int length = level.getFirst().members().size();
        if (Lists.any(level, node -> node.members().size() != length)) {
          throw new SqlError(SqlState.INVALID_TEXT_REPRESENTATION, "malformed JSON array")
              .withDetail("Multidimensional arrays must have sub-arrays with matching dimensions.");
        }
        lengths.add(length);
        SqlArray.requireDimensions(lengths.size());
        level =
            level.stream()
                .flatMap(node -> node.members().stream())
                .map(JsonNode.Member::value)
                .toList();
      } while (!level.isEmpty() && level.getFirst().kind() == JsonNode.Kind.ARRAY);
      var element =
          new TypeDetails.Field(field.name(), Types.elementOf(field.type()), field.modifier());
      ValueLimit.requireParts((long) level.size() * element.type().fields().size());
      return new SqlArray(
          element.type(),
          lengths.stream().mapToInt(Integer::intValue).toArray(),
          lengths.stream().mapToInt(_ -> 1).toArray(),
          level.stream().<@Nullable Object>map(node -> value(element, node, null)).toArray());
    }
  }
}
