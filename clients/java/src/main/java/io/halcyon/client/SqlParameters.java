package io.halcyon.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.halcyon.core.failure.SqlState;
import io.halcyon.proto.v1.SqlParameter;
import io.halcyon.rpc.FrameMethods;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.Temporal;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Converts Java values to statement parameters.
final class SqlParameters {
  private static final int BOOL = 16;
  private static final int BYTEA = 17;
  private static final int INT8 = 20;
  private static final int INT2 = 21;
  private static final int INT4 = 23;
  private static final int FLOAT4 = 700;
  private static final int FLOAT8 = 701;
  private static final int DATE = 1082;
  private static final int TIME = 1083;
  private static final int TIMESTAMP = 1114;
  private static final int TIMESTAMPTZ = 1184;
  private static final int INTERVAL = 1186;
  private static final int NUMERIC = 1700;
  private static final int UUID_OID = 2950;

  /// The router infers the type from the parameter's context.
  private static final int ANY = 0;

  /// The OIDs of array types, by the class of the elements.
  private static final Map<Class<?>, Integer> ARRAY_TYPES =
      Map.ofEntries(
          Map.entry(Boolean.class, 1000),
          Map.entry(byte[].class, 1001),
          Map.entry(Short.class, 1005),
          Map.entry(Integer.class, 1007),
          Map.entry(Long.class, 1016),
          Map.entry(Float.class, 1021),
          Map.entry(Double.class, 1022),
          Map.entry(LocalDateTime.class, 1115),
          Map.entry(LocalDate.class, 1182),
          Map.entry(LocalTime.class, 1183),
          Map.entry(Instant.class, 1185),
          Map.entry(OffsetDateTime.class, 1185),
          Map.entry(ZonedDateTime.class, 1185),
          Map.entry(Duration.class, 1187),
          Map.entry(BigDecimal.class, 1231),
          Map.entry(BigInteger.class, 1231),
          Map.entry(UUID.class, 2951));

  private SqlParameters() {}

  /// @throws SqlException 54000 if a request is too large for the router
  static void requireSendable(MessageLite request) {
    if (request.getSerializedSize() > FrameMethods.FRAME_BYTES_MAX) {
      throw SqlException.of(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "a statement of %d bytes with its parameters exceeds the gRPC limit of %d bytes; use COPY or the PostgreSQL protocol"
              .formatted(request.getSerializedSize(), FrameMethods.FRAME_BYTES_MAX));
    }
  }

  /// Returns immutable values that [#of] converts as it would the given ones now.
  static Object[] encoded(@Nullable Object[] values) {
    Object[] encoded = new Object[values.length];
    for (int i = 0; i < values.length; i++) {
      encoded[i] = of(values[i]);
    }
    return encoded;
  }

  /// @throws IllegalArgumentException if the value's class has no SQL type
  static SqlParameter of(@Nullable Object value) {
    if (value instanceof SqlParameter encoded) {
      return encoded;
    }
    if (value == null) {
      return SqlParameter.getDefaultInstance();
    }
    if (value instanceof Boolean flag) {
      return text(BOOL, flag.toString());
    }
    if (value instanceof Short number) {
      return text(INT2, number.toString());
    }
    if (value instanceof Integer number) {
      return text(INT4, number.toString());
    }
    if (value instanceof Long number) {
      return text(INT8, number.toString());
    }
    if (value instanceof Float number) {
      return text(FLOAT4, number.toString());
    }
    if (value instanceof Double number) {
      return text(FLOAT8, number.toString());
    }
    if (value instanceof BigDecimal number) {
      return text(NUMERIC, number.toPlainString());
    }
    if (value instanceof BigInteger number) {
      return text(NUMERIC, number.toString());
    }
    if (value instanceof String string) {
      return text(ANY, string);
    }
    if (value instanceof Character character) {
      return text(ANY, character.toString());
    }
    if (value instanceof byte[] bytes) {
      return SqlParameter.newBuilder().setType(BYTEA).setBytes(ByteString.copyFrom(bytes)).build();
    }
    if (value instanceof UUID uuid) {
      return text(UUID_OID, uuid.toString());
    }
    if (value instanceof Duration duration) {
      return text(INTERVAL, duration.toString());
    }
    if (value instanceof Temporal time) {
      return time(time);
    }
    if (value instanceof Enum<?> constant) {
      return text(ANY, SqlConversions.label(constant));
    }
    Collection<?> elements = elementsOf(value);
    if (elements != null) {
      return text(arrayType(value.getClass()), array(elements, 1));
    }
    throw new IllegalArgumentException(
        "no SQL type for a parameter of "
            + value.getClass().getName()
            + "; pass it as a String, and its type is inferred from the context");
  }

  private static SqlParameter time(Temporal time) {
    if (time instanceof LocalDate date) {
      return text(DATE, SqlDates.DATE.format(date));
    }
    if (time instanceof LocalTime ofDay) {
      return text(TIME, ofDay.toString());
    }
    if (time instanceof LocalDateTime local) {
      return text(TIMESTAMP, SqlDates.TIMESTAMP.format(local));
    }
    if (time instanceof OffsetDateTime moment) {
      return text(TIMESTAMPTZ, SqlDates.TIMESTAMPTZ.format(moment));
    }
    if (time instanceof ZonedDateTime moment) {
      return text(TIMESTAMPTZ, SqlDates.TIMESTAMPTZ.format(moment));
    }
    if (time instanceof Instant moment) {
      return text(TIMESTAMPTZ, SqlDates.TIMESTAMPTZ.format(moment.atOffset(ZoneOffset.UTC)));
    }
    throw new IllegalArgumentException(
        "no SQL type for a parameter of " + time.getClass().getName());
  }

  /// Returns the array type of a Java array's elements, or `ANY` if only the context can tell.
  private static int arrayType(Class<?> type) {
    Class<?> element = type;
    while (element.isArray() && element != byte[].class) {
      element = element.getComponentType();
    }
    return ARRAY_TYPES.getOrDefault(SqlConversions.boxed(element), ANY);
  }

  /// Returns the elements of a collection or a Java array; null for a scalar.
  private static @Nullable Collection<?> elementsOf(Object value) {
    if (value instanceof Collection<?> elements) {
      return elements;
    }
    if (!value.getClass().isArray() || value instanceof byte[]) {
      return null;
    }
    return IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)).toList();
  }

  /// Returns an array literal in PostgreSQL's text format.
  private static String array(Collection<?> elements, int dimension) {
    if (dimension > SqlArrayText.DIMENSIONS_MAX) {
      throw SqlException.of(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "an array parameter has more than " + SqlArrayText.DIMENSIONS_MAX + " dimensions");
    }
    StringJoiner text = new StringJoiner(",", "{", "}");
    for (Object element : elements) {
      text.add(element == null ? "NULL" : element(element, dimension));
    }
    return text.toString();
  }

  private static String element(Object element, int dimension) {
    Collection<?> nested = elementsOf(element);
    if (nested != null) {
      return array(nested, dimension + 1);
    }
    String value =
        element instanceof byte[] bytes
            ? "\\x" + HexFormat.of().formatHex(bytes)
            : of(element).getText();
    return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  private static SqlParameter text(int type, String text) {
    return SqlParameter.newBuilder()
        .setType(type)
        .setText(Text.forSql(text, "a parameter"))
        .build();
  }
}
