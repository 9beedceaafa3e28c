package io.halcyon.sql.text;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.Multirange;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A text of values that outlasts renamed enum labels, and added and dropped fields. It has the
/// sort positions of labels and the numbers of fields. A container is a `text[]` literal of its
/// parts. The format is stored. Stateless.
public final class StableText {
  private static final SqlType TEXTS = Objects.requireNonNull(Types.arrayOf(Types.TEXT));

  private StableText() {}

  public static String write(SqlType type, Object value) {
    if (!type.isAlterable()) {
      return TextFormats.write(type, value, SessionContext.FOR_TEXTS);
    }
    List<@Nullable String> parts = new ArrayList<>();
    switch (value) {
      case SqlArray(_, int[] lengths, int[] lowerBounds, var elements) -> {
        @Nullable Object[] texts = elements.clone();
        Arrays.setAll(texts, i -> writeOrNull(Types.elementOf(type), elements[i]));
        return write(TEXTS, new SqlArray(Types.TEXT, lengths, lowerBounds, texts));
      }
      case Row row -> {
        for (int i = 0; i < type.fields().size(); i++) {
          TypeDetails.Field field = type.fields().get(i);
          parts.add(Integer.toString(field.number()));
          parts.add(writeOrNull(field.type(), row.values()[i]));
        }
      }
      case Range range -> addBounds(range, type, parts);
      case Multirange(var ranges) -> ranges.forEach(range -> addBounds(range, type, parts));
      default -> {
        return write(Types.FLOAT8, value);
      }
    }
    @Nullable Object[] all = parts.toArray();
    return write(
        TEXTS,
        parts.isEmpty()
            ? SqlArray.empty(Types.TEXT)
            : new SqlArray(Types.TEXT, new int[] {all.length}, new int[] {1}, all));
  }

  private static void addBounds(Range range, SqlType type, List<@Nullable String> parts) {
    for (Cut cut : List.of(range.lower(), range.upper())) {
      parts.add(writeOrNull(RangeType.of(type).subtype(), cut.value()));
      parts.add(Boolean.toString(cut.above()));
    }
  }

  private static @Nullable String writeOrNull(SqlType type, @Nullable Object value) {
    return value == null ? null : write(type, value);
  }

  /// @param type may be a later version of the one that the text was written for
  public static Object read(SqlType type, String text) {
    if (!type.isAlterable()) {
      return TextFormats.read(type, -1, text, SessionContext.FOR_TEXTS);
    }
    if (type.kind() == SqlType.Kind.ENUM) {
      return read(Types.FLOAT8, text);
    }
    SqlArray array = (SqlArray) read(TEXTS, text);
    @Nullable Object[] parts = array.elements();
    if (type.isArray()) {
      SqlType element = Types.elementOf(type);
      @Nullable Object[] values = parts.clone();
      Arrays.setAll(values, i -> readOrNull(element, parts[i]));
      return new SqlArray(element, array.lengths(), array.lowerBounds(), values);
    }
    if (type.isComposite()) {
      List<String> numbers = Lists.map(type.fields(), each -> Integer.toString(each.number()));
      @Nullable Object[] values = new @Nullable Object[numbers.size()];
      for (int i = 0; i < parts.length; i += 2) {
        int place = numbers.indexOf(String.valueOf(parts[i]));
        if (place >= 0) {
          values[place] = readOrNull(type.fields().get(place).type(), parts[i + 1]);
        }
      }
      return Row.of(type, values);
    }
    List<Range> ranges = new ArrayList<>();
    for (int i = 0; i < parts.length; i += 4) {
      ranges.add(new Range(cut(type, parts, i), cut(type, parts, i + 2)));
    }
    return type.kind() == SqlType.Kind.RANGE ? ranges.getFirst() : new Multirange(ranges);
  }

  private static Cut cut(SqlType type, @Nullable Object[] parts, int at) {
    return new Cut(
        readOrNull(RangeType.of(type).subtype(), parts[at]), "true".equals(parts[at + 1]));
  }

  private static @Nullable Object readOrNull(SqlType type, @Nullable Object text) {
    return text == null ? null : read(type, (String) text);
  }
}
