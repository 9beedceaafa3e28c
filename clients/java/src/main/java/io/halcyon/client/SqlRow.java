package io.halcyon.client;

import io.halcyon.proto.v1.SqlRows;
import io.halcyon.proto.v1.SqlValues;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// One row of a result. A column is identified by its zero-based index or by its name. Names are
/// case-sensitive, and a duplicate name refers to the first such column.
///
/// `get`, `getString` and `getList` return null for NULL, and `getOptional` an empty result. The
/// getters that name a type, such as `getLong`, throw `IllegalStateException` for NULL. All throw
/// it for a value that cannot be converted. Immutable.
public final class SqlRow {
  private final List<SqlColumn> columns;
  private final SqlRows batch;
  private final int row;

  SqlRow(List<SqlColumn> columns, SqlRows batch, int row) {
    this.columns = columns;
    this.batch = batch;
    this.row = row;
  }

  public List<SqlColumn> columns() {
    return columns;
  }

  public boolean isNull(int column) {
    var nulls = batch.getColumns(column).getNulls();
    int at = row >> 3;
    return at < nulls.size() && (nulls.byteAt(at) >> (row & 7) & 1) == 1;
  }

  public boolean isNull(String column) {
    return isNull(index(column));
  }

  /// Returns a value: a `Long` for smallint, integer, bigint and oid, a `Double` for real and
  /// double precision, a `Boolean`, a `byte[]` for bytea, and PostgreSQL's text for any other type.
  public @Nullable Object get(int column) {
    if (isNull(column)) {
      return null;
    }
    SqlValues values = batch.getColumns(column);
    return switch (values.getValuesCase()) {
      case INTEGERS -> values.getIntegers().getValues(row);
      case DOUBLES -> values.getDoubles().getValues(row);
      case BOOLEANS -> values.getBooleans().getValues(row);
      case BLOBS -> values.getBlobs().getValues(row).toByteArray();
      case TEXTS -> values.getTexts().getValues(row);
      case VALUES_NOT_SET -> throw new IllegalStateException("a column without values");
    };
  }

  public @Nullable Object get(String column) {
    return get(index(column));
  }

  /// Returns a value as an instance of a class; null for NULL.
  ///
  /// @param type `String`, `Boolean`, `Short`, `Integer`, `Long`, `Float`, `Double`, `BigInteger`,
  ///   `BigDecimal`, `byte[]`, `UUID`, `LocalDate`, `LocalTime`, `LocalDateTime`, `OffsetDateTime`,
  ///   `Instant`, an enum (see [SqlEnum]), or an array class such as `long[]` or `String[][]`
  /// @throws IllegalArgumentException for any other class
  public <T> @Nullable T get(int column, Class<T> type) {
    SqlConversions.requireSupported(type);
    Class<T> boxed = SqlConversions.boxed(type);
    Object value = get(column);
    if (value == null || boxed.isInstance(value)) {
      return boxed.cast(value);
    }
    if (boxed.equals(byte[].class) && !columns.get(column).typeName().equals("bytea")) {
      throw wrong(column, "bytes");
    }
    return converted(column, boxed, "of class " + type.getSimpleName());
  }

  public <T> @Nullable T get(String column, Class<T> type) {
    return get(index(column), type);
  }

  /// Like [#get(int, Class)], with an empty result for NULL.
  public <T> Optional<T> getOptional(int column, Class<T> type) {
    return Optional.ofNullable(get(column, type));
  }

  public <T> Optional<T> getOptional(String column, Class<T> type) {
    return getOptional(index(column), type);
  }

  /// Returns an array as an unmodifiable list, in which a NULL element is null; null for NULL.
  ///
  /// @param element a class that [#get(int, Class)] takes; an array class for further dimensions
  @SuppressWarnings("unchecked") // the array's component type is E
  public <E> @Nullable List<@Nullable E> getList(int column, Class<E> element) {
    var array = (E[]) get(column, SqlConversions.boxed(element).arrayType());
    return array == null
        ? null
        : Collections.<@Nullable E>unmodifiableList(Arrays.<@Nullable E>asList(array));
  }

  public <E> @Nullable List<@Nullable E> getList(String column, Class<E> element) {
    return getList(index(column), element);
  }

  /// Returns the row as a record. Each component takes the column of its name or, if there is none,
  /// the one that differs only in case and underscores, as `created_at` does from `createdAt`.
  /// Other columns are ignored.
  ///
  /// @param type a record whose components have classes that [#get(int, Class)] takes, a `List` of
  ///   such a class for an array, or an `Optional` of either. NULL becomes null or empty
  /// @throws IllegalArgumentException for any other class, or if a component matches no column or
  ///   several
  /// @throws IllegalStateException if a value cannot be converted, or a primitive would be NULL
  public <T extends Record> T as(Class<T> type) {
    return RecordMapper.of(type).map(this);
  }

  /// Returns a value as text; null for NULL.
  public @Nullable String getString(int column) {
    Object value = get(column);
    if (value == null) {
      return null;
    }
    if (value instanceof byte[] bytes) {
      return "\\x" + java.util.HexFormat.of().formatHex(bytes);
    }
    if (value instanceof Double number && columns.get(column).typeName().equals("real")) {
      return Float.toString(number.floatValue());
    }
    return value.toString();
  }

  public @Nullable String getString(String column) {
    return getString(index(column));
  }

  public long getLong(int column) {
    SqlValues values = batch.getColumns(column);
    if (values.hasIntegers() && !isNull(column)) {
      return values.getIntegers().getValues(row);
    }
    if (required(column) instanceof String text) {
      return parsed(column, text, "a long", () -> new BigDecimal(text).longValueExact());
    }
    throw wrong(column, "a long");
  }

  public long getLong(String column) {
    return getLong(index(column));
  }

  public int getInt(int column) {
    long value = getLong(column);
    return value == (int) value
        ? (int) value
        : parsed(column, Long.toString(value), "an int", () -> Math.toIntExact(value));
  }

  public int getInt(String column) {
    return getInt(index(column));
  }

  public double getDouble(int column) {
    Object value = required(column);
    if (value instanceof Double number) {
      return number;
    }
    if (value instanceof Long number) {
      return number;
    }
    if (value instanceof String text) {
      return parsed(column, text, "a double", () -> Double.parseDouble(text));
    }
    throw wrong(column, "a double");
  }

  public double getDouble(String column) {
    return getDouble(index(column));
  }

  public BigDecimal getBigDecimal(int column) {
    return converted(column, BigDecimal.class, "a number");
  }

  public BigDecimal getBigDecimal(String column) {
    return getBigDecimal(index(column));
  }

  public boolean getBoolean(int column) {
    Object value = required(column);
    if (value instanceof Boolean flag) {
      return flag;
    }
    throw wrong(column, "a truth value");
  }

  public boolean getBoolean(String column) {
    return getBoolean(index(column));
  }

  public byte[] getBytes(int column) {
    Object value = required(column);
    if (value instanceof byte[] bytes) {
      return bytes;
    }
    throw wrong(column, "bytes");
  }

  public byte[] getBytes(String column) {
    return getBytes(index(column));
  }

  public UUID getUuid(String column) {
    return converted(index(column), UUID.class, "a UUID");
  }

  public LocalDate getLocalDate(String column) {
    return converted(index(column), LocalDate.class, "a date");
  }

  public LocalTime getLocalTime(String column) {
    return converted(index(column), LocalTime.class, "a time of day");
  }

  /// Returns a `timestamp`.
  public LocalDateTime getLocalDateTime(String column) {
    return converted(index(column), LocalDateTime.class, "a timestamp");
  }

  /// Returns a `timestamp with time zone`.
  public Instant getInstant(String column) {
    return converted(index(column), Instant.class, "a timestamp with time zone");
  }

  private <T> T converted(int column, Class<T> type, String wanted) {
    String text = text(column);
    return parsed(column, text, wanted, () -> type.cast(SqlConversions.convert(text, type)));
  }

  private String text(int column) {
    required(column);
    return String.valueOf(getString(column));
  }

  private Object required(int column) {
    Object value = get(column);
    if (value == null) {
      throw new IllegalStateException(
          "column \"%s\" is NULL; ask isNull() first, or use get(column, class)"
              .formatted(columns.get(column).name()));
    }
    return value;
  }

  private interface Parsing<T> {
    T parse();
  }

  private <T> T parsed(int column, String text, String wanted, Parsing<T> parsing) {
    try {
      return parsing.parse();
    } catch (ArithmeticException | IllegalArgumentException | java.time.DateTimeException e) {
      throw new IllegalStateException(
          "column \"%s\" (%s) is not %s here: %s (%s)"
              .formatted(
                  columns.get(column).name(),
                  columns.get(column).typeName(),
                  wanted,
                  text,
                  e.getMessage()),
          e);
    }
  }

  private IllegalStateException wrong(int column, String wanted) {
    return new IllegalStateException(
        "column \"%s\" is of type %s, not %s"
            .formatted(columns.get(column).name(), columns.get(column).typeName(), wanted));
  }

  private int index(String name) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).name().equals(name)) {
        return i;
      }
    }
    throw new IllegalArgumentException(
        "there is no column \"%s\"; there are %s"
            .formatted(name, columns.stream().map(SqlColumn::name).toList()));
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{");
    for (int i = 0; i < columns.size(); i++) {
      text.append(i == 0 ? "" : ", ")
          .append(columns.get(i).name())
          .append('=')
          .append(getString(i));
    }
    return text.append('}').toString();
  }
}
