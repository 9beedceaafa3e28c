package io.halcyon.cli.transfer;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import java.io.IOException;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;

/// Reads the objects of a JSON array, one at a time. Each object is serialized again without
/// whitespace, and numbers keep their original spelling.
final class JsonArray implements Records {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(TextInput.LINE_CHARS_MAX).build())
          .build();

  private final JsonParser parser;
  private final ImportOptions options;
  private final long linesBefore;
  private long line;

  /// @param input whose next character is the array's `[`
  JsonArray(TextInput input, ImportOptions options) throws IOException {
    this.options = options;
    this.line = input.line();
    this.linesBefore = line - 1;
    this.parser = JSON.createParser(input);
    parser.nextToken();
  }

  @Override
  public @Nullable Pair next() throws IOException {
    try {
      while (advance() != JsonToken.END_ARRAY) {
        if (line >= options.fromLine()) {
          return new JsonPair(options.keys(), line).parse(element());
        }
        parser.skipChildren();
      }
      if (advance() != null) {
        throw new InvalidInputException(line, "text after the JSON array");
      }
      return null;
    } catch (JacksonException e) {
      throw new InvalidInputException(
          linesBefore + parser.currentLocation().getLineNr(), JsonPair.problem(e));
    }
  }

  private @Nullable JsonToken advance() throws IOException {
    JsonToken token = parser.nextToken();
    if (token != null) {
      line = linesBefore + parser.currentTokenLocation().getLineNr();
    }
    return token;
  }

  private String element() throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator generator = JSON.createGenerator(text)) {
      do {
        if (parser.currentToken().isNumeric()) {
          generator.writeNumber(parser.getText());
        } else {
          generator.copyCurrentEvent(parser);
        }
        if (text.getBuffer().length() > TextInput.LINE_CHARS_MAX) {
          throw new InvalidInputException(
              line, "longer than " + TextInput.LINE_CHARS_MAX + " characters");
        }
      } while (!generator.getOutputContext().inRoot() && parser.nextToken() != null);
    }
    return text.toString();
  }

  @Override
  public long line() {
    return line;
  }
}
