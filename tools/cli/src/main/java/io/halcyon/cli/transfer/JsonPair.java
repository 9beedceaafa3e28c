package io.halcyon.cli.transfer;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.halcyon.cli.input.InvalidInputException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// Converts one JSON object to a key-value pair. The object is either `{"key": …, "value": …}` as
/// an export writes it (with `keyBase64` and `valueBase64` for binary data, and `expiresAt`), or
/// any object with one field as the key.
final class JsonPair {
  private static final JsonFactory JSON = new JsonFactory();

  private final KeyColumn keys;
  private final long line;
  private byte @Nullable [] key;
  private byte @Nullable [] value;
  private @Nullable Instant expiresAt;
  private @Nullable String unknownField;

  /// @param line on which the object begins
  JsonPair(KeyColumn keys, long line) {
    this.keys = keys;
    this.line = line;
  }

  static String problem(JacksonException failure) {
    return "not JSON: "
        + (failure instanceof JsonEOFException
            ? "it ends too early; write one object a line, or one array of objects"
            : failure.getOriginalMessage());
  }

  Pair parse(String text) throws IOException {
    value = keys.pairs() ? null : bytes(text);
    try (JsonParser parser = JSON.createParser(text)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw invalid("not a JSON object");
      }
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        field(parser, text);
      }
      if (parser.nextToken() != null) {
        throw invalid("more than one JSON object");
      }
    } catch (JacksonException e) {
      throw invalid(problem(e));
    }
    if (key == null) {
      throw invalid("no field \"" + keys.field() + "\"");
    }
    if (value == null) {
      throw invalid("no field \"value\"");
    }
    if (unknownField != null) {
      throw invalid(
          "field \"%s\" would be lost; remove it, or store whole records with --key"
              .formatted(unknownField));
    }
    return new Pair(key, value, expiresAt);
  }

  private void field(JsonParser parser, String text) throws IOException {
    String field = parser.currentName();
    JsonToken token = parser.nextToken();
    if (field.equals(keys.field())) {
      key(bytes(scalar(parser, field)), keys.isMissing(parser.getText()), field);
    } else if (keys.pairs() && field.equals("keyBase64")) {
      key(binary(parser, field), parser.getText().isEmpty(), field);
    } else if (keys.pairs() && (field.equals("value") || field.equals("valueBase64"))) {
      if (value != null) {
        throw invalid("more than one value");
      }
      value = field.equals("value") ? bytes(valueText(parser, token, text)) : binary(parser, field);
    } else if (keys.pairs() && field.equals(Pair.EXPIRES_AT) && expiresAt == null) {
      expiresAt = token == JsonToken.VALUE_NULL ? null : Pair.expiry(scalar(parser, field), line);
    } else {
      if (keys.pairs() && unknownField == null) {
        unknownField = field;
      }
      parser.skipChildren();
    }
  }

  private void key(byte[] found, boolean missing, String field) throws InvalidInputException {
    if (missing) {
      throw invalid("the key, field \"" + field + "\", is empty");
    }
    if (key != null) {
      throw invalid("more than one key");
    }
    byte[] prefix = bytes(keys.prefix());
    key = ByteBuffer.allocate(prefix.length + found.length).put(prefix).put(found).array();
  }

  private String scalar(JsonParser parser, String field) throws IOException {
    JsonToken token = parser.currentToken();
    if (!token.isScalarValue() || token == JsonToken.VALUE_NULL) {
      throw invalid("field \"" + field + "\" is not a text or number");
    }
    return parser.getText();
  }

  /// Returns the content of a string, or the source JSON of any other value.
  private static String valueText(JsonParser parser, JsonToken token, String object)
      throws IOException {
    if (!token.isStructStart()) {
      return parser.getText();
    }
    int start = (int) parser.currentTokenLocation().getCharOffset();
    parser.skipChildren();
    return object.substring(start, (int) parser.currentTokenLocation().getCharOffset() + 1);
  }

  private byte[] binary(JsonParser parser, String field) throws IOException {
    try {
      return Base64.getDecoder().decode(scalar(parser, field));
    } catch (IllegalArgumentException e) {
      throw invalid("field \"" + field + "\" is not base 64");
    }
  }

  private byte[] bytes(String text) throws InvalidInputException {
    // Encoding would turn an unpaired surrogate into a question mark.
    if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw invalid("an escape is half of a surrogate pair, which UTF-8 cannot hold");
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private InvalidInputException invalid(String problem) {
    return new InvalidInputException(line, problem);
  }
}
