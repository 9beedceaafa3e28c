package io.halcyon.cli.transfer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts the rows of a CSV file to key-value pairs. Either the columns `key` and `value` are
/// used, or one column is the key and the others become a JSON object. Empty rows are skipped.
final class CsvRecords implements Records {
  private static final JsonFactory JSON = new JsonFactory();
  private static final Pattern TOTAL = Pattern.compile("(?i)(grand |sub)?totals?:?|sum:?");

  private final ImportOptions options;
  private final CsvHeader header;
  private final CsvRows rows;

  CsvRecords(TextInput input, ImportOptions options) throws IOException {
    CsvLayout.Found found = CsvLayout.find(input, options);
    this.options = options;
    this.header = CsvHeader.of(found.cells(), found.line(), options.keys());
    this.rows = new CsvRows(input, input.line(), found.dialect());
    if (found.dialect().padded()) {
      options
          .notes()
          .accept(
              "the header has a blank after each delimiter, so blanks around unquoted values are removed");
    }
  }

  @Override
  public @Nullable Pair next() throws IOException {
    for (List<String> fields = rows.next(); fields != null; fields = rows.next()) {
      if (rows.line() >= options.fromLine() && !isEmpty(fields)) {
        return pair(fields);
      }
    }
    return null;
  }

  private boolean isEmpty(List<String> fields) {
    // An exported key and value may both consist of blanks.
    boolean blanksCount = options.keys().pairs() && fields.size() > 1;
    return fields.stream().allMatch(blanksCount ? String::isEmpty : String::isBlank);
  }

  private Pair pair(List<String> fields) throws IOException {
    int columns = header.names().size();
    if (fields.size() > columns || fields.size() < header.fieldsMin()) {
      throw invalid(fields.size() + " fields, but the header has " + columns);
    }
    String key = fields.get(header.keyIndex());
    if (options.keys().isMissing(key)) {
      throw invalid("the key, column \"" + header.names().get(header.keyIndex()) + "\", is empty");
    }
    if (!options.keys().pairs() && TOTAL.matcher(key).matches()) {
      options
          .notes()
          .accept(
              "line %d looks like a row of totals; it is imported with the key \"%s\""
                  .formatted(rows.line(), options.keys().prefix() + key));
    }
    for (int i = 0; i < fields.size(); i++) {
      if (header.names().get(i).isEmpty() && i != header.keyIndex() && !fields.get(i).isBlank()) {
        throw invalid("column " + (i + 1) + " has a value but no name; name it in the header");
      }
    }
    String value = options.keys().pairs() ? fields.get(header.valueIndex()) : json(fields);
    return new Pair(
        (options.keys().prefix() + key).getBytes(StandardCharsets.UTF_8),
        value.getBytes(StandardCharsets.UTF_8),
        header.expiryIndex() < 0
            ? null
            : Pair.expiry(fields.get(header.expiryIndex()), rows.line()));
  }

  private String json(List<String> fields) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator generator = JSON.createGenerator(text)) {
      generator.writeStartObject();
      for (int i = 0; i < fields.size(); i++) {
        String name = header.names().get(i);
        if (i != header.keyIndex() && !name.isEmpty()) {
          generator.writeStringField(name, fields.get(i));
        }
      }
      generator.writeEndObject();
    }
    return text.toString();
  }

  private InvalidInputException invalid(String problem) {
    return new InvalidInputException(rows.line(), problem);
  }

  @Override
  public long line() {
    return rows.line();
  }
}
