package io.halcyon.client;

import java.io.ByteArrayOutputStream;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Converts the text of a SQL value to a Java class.
final class SqlConversions {
  private static final Map<Class<?>, Function<String, Object>> SCALARS = scalars();

  private SqlConversions() {}

  private static Map<Class<?>, Function<String, Object>> scalars() {
    Map<Class<?>, Function<String, Object>> all = new HashMap<>();
    all.put(String.class, text -> text);
    all.put(Boolean.class, SqlConversions::truth);
    all.put(Short.class, text -> new BigDecimal(text).shortValueExact());
    all.put(Integer.class, text -> new BigDecimal(text).intValueExact());
    all.put(Long.class, text -> new BigDecimal(text).longValueExact());
    all.put(Float.class, text -> finite(Float.valueOf(text), text));
    all.put(Double.class, text -> finite(Double.valueOf(text), text));
    all.put(BigInteger.class, text -> new BigDecimal(text).toBigIntegerExact());
    all.put(BigDecimal.class, BigDecimal::new);
    all.put(byte[].class, SqlConversions::bytes);
    all.put(UUID.class, UUID::fromString);
    all.put(LocalDate.class, text -> SqlDates.DATE.parse(text, LocalDate::from));
    all.put(LocalTime.class, LocalTime::parse);
    all.put(LocalDateTime.class, text -> SqlDates.TIMESTAMP.parse(text, LocalDateTime::from));
    all.put(OffsetDateTime.class, text -> SqlDates.TIMESTAMPTZ.parse(text, OffsetDateTime::from));
    all.put(Instant.class, text -> SqlDates.TIMESTAMPTZ.parse(text, Instant::from));
    return Map.copyOf(all);
  }

  /// Refuses a finite number that has overflowed.
  private static Number finite(Number value, String text) {
    if (Double.isInfinite(value.doubleValue()) && !text.endsWith("Infinity")) {
      throw new ArithmeticException("Overflow");
    }
    return value;
  }

  /// @throws IllegalArgumentException if no value converts to the class
  static void requireSupported(Class<?> type) {
    if (isSqlArray(type)) {
      requireSupported(type.getComponentType());
    } else if (!type.isEnum() && !SCALARS.containsKey(boxed(type))) {
      throw new IllegalArgumentException(
          "no SQL value converts to "
              + type.getName()
              + "; read it as a String, or an array with getList");
    }
  }

  /// Returns the wrapper of a primitive class, and any other class itself.
  @SuppressWarnings("unchecked") // int.class is a Class<Integer>
  static <T> Class<T> boxed(Class<T> type) {
    return type.isPrimitive() ? (Class<T>) MethodType.methodType(type).wrap().returnType() : type;
  }

  /// Converts to a supported class. Throws `IllegalArgumentException`, `ArithmeticException` or
  /// `DateTimeException` if the class cannot hold the value.
  static Object convert(String text, Class<?> type) {
    if (isSqlArray(type)) {
      return array(SqlArrayText.parse(text), type.getComponentType());
    }
    Function<String, Object> scalar = SCALARS.get(boxed(type));
    return scalar == null ? constant(text, type) : scalar.apply(text);
  }

  static String label(Enum<?> constant) {
    return constant instanceof SqlEnum labeled ? labeled.label() : constant.name();
  }

  private static boolean isSqlArray(Class<?> type) {
    return type.isArray() && type != byte[].class;
  }

  private static Object array(List<?> elements, Class<?> component) {
    Object array = Array.newInstance(component, elements.size());
    for (int i = 0; i < elements.size(); i++) {
      Array.set(array, i, element(elements.get(i), component));
    }
    return array;
  }

  private static @Nullable Object element(@Nullable Object parsed, Class<?> type) {
    if (parsed == null) {
      if (type.isPrimitive()) {
        throw new IllegalArgumentException("an element is NULL");
      }
      return null;
    }
    if ((parsed instanceof List) != isSqlArray(type)) {
      throw new IllegalArgumentException("it has another number of dimensions");
    }
    return parsed instanceof List<?> nested
        ? array(nested, type.getComponentType())
        : convert((String) parsed, type);
  }

  private static Object constant(String label, Class<?> type) {
    for (Object constant : type.getEnumConstants()) {
      if (label((Enum<?>) constant).equals(label)) {
        return constant;
      }
    }
    throw new IllegalArgumentException(
        "no constant has the label \"%s\"; an enum that implements SqlEnum chooses its labels"
            .formatted(label));
  }

  private static Boolean truth(String text) {
    return switch (text) {
      case "t", "true" -> true;
      case "f", "false" -> false;
      default -> throw new IllegalArgumentException("it is not a truth value");
    };
  }

  /// Decodes either format of the setting `bytea_output`.
  private static byte[] bytes(String text) {
    if (text.startsWith("\\x")) {
      return HexFormat.of().parseHex(text, 2, text.length());
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int at = 0;
    while (at < text.length()) {
      char next = text.charAt(at);
      if (next != '\\' && next < 0x80) {
        bytes.write(next);
        at++;
      } else if (text.startsWith("\\\\", at)) {
        bytes.write('\\');
        at += 2;
      } else if (next == '\\' && at + 4 <= text.length()) {
        bytes.write(Integer.parseInt(text, at + 1, at + 4, 8));
        at += 4;
      } else {
        throw new IllegalArgumentException("it is not a bytea");
      }
    }
    return bytes.toByteArray();
  }
}
