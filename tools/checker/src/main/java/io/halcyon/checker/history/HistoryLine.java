package io.halcyon.checker.history;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One line of a history file: a JSON object whose values are strings, integers, booleans or null.
public final class HistoryLine {
  private static final JsonFactory JSON =
      new JsonFactoryBuilder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .characterEscapes(new NumericEscapes())
          .build();

  private final Map<String, @Nullable Object> fields = new HashMap<>();

  private HistoryLine() {}

  /// Returns the line of these fields, without line end.
  public static String write(Map<String, @Nullable Object> fields) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      out.writeStartObject();
      for (Map.Entry<String, @Nullable Object> field : fields.entrySet()) {
        out.writePOJOField(field.getKey(), field.getValue());
      }
      out.writeEndObject();
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
    return text.toString();
  }

  /// @throws IllegalArgumentException if the line is not such an object
  public static HistoryLine read(String line) {
    HistoryLine read = new HistoryLine();
    try (JsonParser in = JSON.createParser(line)) {
      if (in.nextToken() != JsonToken.START_OBJECT) {
        throw new IllegalArgumentException("not a JSON object");
      }
      for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
        read.fields.put(name, value(name, in));
      }
      if (in.nextToken() != null) {
        throw new IllegalArgumentException("text after the object");
      }
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e.getOriginalMessage(), e);
    } catch (IOException e) {
      throw new UncheckedIOException("reading from memory failed", e);
    }
    return read;
  }

  private static @Nullable Object value(String name, JsonParser in) throws IOException {
    return switch (in.nextToken()) {
      case VALUE_STRING -> in.getText();
      case VALUE_NUMBER_INT -> in.getLongValue();
      case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
      case VALUE_NULL -> null;
      default -> throw wrong(name, "an integer, string, boolean or null");
    };
  }

  /// Returns whether there is such a field, null or not.
  public boolean has(String name) {
    return fields.containsKey(name);
  }

  /// @throws IllegalArgumentException if the field is missing or not a string; the other accessors
  ///   fail likewise
  public String text(String name) {
    if (fields.get(name) instanceof String text) {
      return text;
    }
    throw wrong(name, "a string");
  }

  public String textOr(String name, String otherwise) {
    return fields.get(name) instanceof String text ? text : otherwise;
  }

  public @Nullable String nullableText(String name) {
    return has(name) && fields.get(name) == null ? null : text(name);
  }

  public long number(String name) {
    if (fields.get(name) instanceof Long number) {
      return number;
    }
    throw wrong(name, "an integer");
  }

  public @Nullable Long nullableNumber(String name) {
    return has(name) && fields.get(name) == null ? null : number(name);
  }

  public boolean flag(String name) {
    if (fields.get(name) instanceof Boolean flag) {
      return flag;
    }
    throw wrong(name, "true or false");
  }

  private static IllegalArgumentException wrong(String name, String expected) {
    return new IllegalArgumentException("field " + name + " must be " + expected);
  }

  /// History files escape every control character numerically, including line feeds and tabs.
  private static final class NumericEscapes extends CharacterEscapes {
    private static final long serialVersionUID = 1L;

    private final int[] codes = standardAsciiEscapesForJSON();

    NumericEscapes() {
      Arrays.fill(codes, 0, ' ', ESCAPE_STANDARD);
    }

    @Override
    public int[] getEscapeCodesForAscii() {
      return codes;
    }

    @Override
    public @Nullable SerializableString getEscapeSequence(int character) {
      return null;
    }
  }
}
