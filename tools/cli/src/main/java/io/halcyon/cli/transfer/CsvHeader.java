package io.halcyon.cli.transfer;

import io.halcyon.cli.input.InvalidInputException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The columns of a CSV file.
///
/// @param names the trimmed column names; empty for an unnamed column
/// @param valueIndex the value column; -1 if all non-key columns together form the value
/// @param expiryIndex the column of a pair's expiry; -1 if there is none
record CsvHeader(List<String> names, int keyIndex, int valueIndex, int expiryIndex) {
  private static final Pattern OUTER_BLANKS =
      Pattern.compile("^[\\s\\h]++|(?<![\\s\\h])[\\s\\h]++$");

  /// @throws InvalidInputException if a column is missing or has no use, or a name is ambiguous
  static CsvHeader of(List<String> cells, long line, KeyColumn keys) throws InvalidInputException {
    List<String> names = cells.stream().map(CsvHeader::name).toList();
    int key = column(names, keys.field(), line);
    if (keys.pairs()) {
      int expiry =
          matches(names, Pair.EXPIRES_AT).isEmpty() ? -1 : column(names, Pair.EXPIRES_AT, line);
      CsvHeader header = new CsvHeader(names, key, column(names, "value", line), expiry);
      if (!header.unused().isEmpty()) {
        throw new InvalidInputException(
            line,
            "the columns %s would be lost; remove them, or store whole rows with --key"
                .formatted(header.unused()));
      }
      return header;
    }
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      if (!name.isEmpty() && !seen.add(name)) {
        throw repeated(name, line);
      }
    }
    return new CsvHeader(names, key, -1, -1);
  }

  /// Returns the columns with exactly this name or, if there are none, with it in another case.
  static List<Integer> matches(List<String> cells, String wanted) {
    String name = name(wanted);
    List<Integer> alike =
        IntStream.range(0, cells.size())
            .filter(i -> name(cells.get(i)).equalsIgnoreCase(name))
            .boxed()
            .toList();
    List<Integer> exact = alike.stream().filter(i -> name(cells.get(i)).equals(name)).toList();
    return exact.isEmpty() ? alike : exact;
  }

  /// Returns how many fields a row needs: unnamed columns at the end may be left out.
  int fieldsMin() {
    int count = names.size();
    while (count > keyIndex + 1 && names.get(count - 1).isEmpty()) {
      count--;
    }
    return count;
  }

  /// Returns the named columns that are no part of a pair.
  private List<String> unused() {
    return IntStream.range(0, names.size())
        .filter(i -> i != keyIndex && i != valueIndex && i != expiryIndex)
        .mapToObj(names::get)
        .filter(name -> !name.isEmpty())
        .toList();
  }

  private static String name(String cell) {
    return OUTER_BLANKS.matcher(cell).replaceAll("");
  }

  private static int column(List<String> names, String name, long line)
      throws InvalidInputException {
    List<Integer> found = matches(names, name);
    if (found.isEmpty()) {
      throw new InvalidInputException(
          line,
          "no column \"" + name + "\" in the header " + names + "; name the key's with --key");
    }
    if (found.size() > 1) {
      throw repeated(name, line);
    }
    return found.getFirst();
  }

  private static InvalidInputException repeated(String name, long line) {
    return new InvalidInputException(
        line, "more than one column is named \"" + name + "\"; give each its own name");
  }
}
