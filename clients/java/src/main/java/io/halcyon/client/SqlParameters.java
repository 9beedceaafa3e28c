package io.halcyon.client;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.SqlParameter;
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
import java.util.StringJoiner;
import java.util.UUID;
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

  private SqlParameters() {}

  /// @throws IllegalArgumentException if the value's class has no SQL type
  static SqlParameter of(@Nullable Object value) {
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
    if (value instanceof Collection<?> elements) {
      return text(ANY, array(elements));
    }
    throw new IllegalArgumentException(
        "no SQL type for a parameter of "
            + value.getClass().getName()
            + "; pass it as a String, and its type is inferred from the context");
  }

  private static SqlParameter time(Temporal time) {
    if (time instanceof LocalDate date) {
      return text(DATE, date.toString());
    }
    if (time instanceof LocalTime ofDay) {
      return text(TIME, ofDay.toString());
    }
    if (time instanceof LocalDateTime local) {
      return text(TIMESTAMP, local.toString());
    }
    if (time instanceof OffsetDateTime moment) {
      return text(TIMESTAMPTZ, moment.toString());
    }
    if (time instanceof ZonedDateTime moment) {
      return text(TIMESTAMPTZ, moment.toOffsetDateTime().toString());
    }
    if (time instanceof Instant moment) {
      return text(TIMESTAMPTZ, moment.atOffset(ZoneOffset.UTC).toString());
    }
    throw new IllegalArgumentException(
        "no SQL type for a parameter of " + time.getClass().getName());
  }

  /// Returns an array literal in PostgreSQL's text format. The router infers its type from the
  /// context.
  private static String array(Collection<?> elements) {
    StringJoiner text = new StringJoiner(",", "{", "}");
    for (Object element : elements) {
      if (element == null) {
        text.add("NULL");
      } else if (element instanceof Collection<?> nested) {
        text.add(array(nested));
      } else if (element instanceof byte[]) {
        throw new IllegalArgumentException("an array of bytea is not supported");
      } else {
        String value = of(element).getText();
        text.add('"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"');
      }
    }
    return text.toString();
  }

  private static SqlParameter text(int type, String text) {
    return SqlParameter.newBuilder()
        .setType(type)
        .setText(Text.forSql(text, "a parameter"))
        .build();
  }
}
