package io.halcyon.cli.migrate.verify;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.core.runtime.Lists;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// How a table's rows are read and compared: as one 64-bit digest for each column's text.
///
/// @param key the positions of the columns that identify a row; in a table without a key, all that
///   the stream carries
record Layout(Table table, List<Integer> key) {
  /// Stands for a value that the stream does not carry: a generated column's.
  static final long UNKNOWN = 0;

  /// Stands for an out-of-line value that an update has left alone.
  static final long UNCHANGED = 1;

  private static final long NULL = 2;
  private static final int SHOWN_CHARS_MAX = 100;

  static Layout of(Table table) {
    List<Table.Column> columns = table.columns();
    return new Layout(
        table,
        IntStream.range(0, columns.size())
            .filter(i ->
                table.key().isEmpty()
                    ? !columns.get(i).generated()
                    : table.key().contains(columns.get(i).name()))
            .boxed()
            .toList());
  }

  boolean hasKey() {
    return !table.key().isEmpty();
  }

  int width() {
    return table.columns().size();
  }

  List<String> columnNames() {
    return Lists.map(table.columns(), Table.Column::name);
  }

  static long digest(@Nullable String value) {
    return value == null ? NULL : Hashing.murmur3_128().hashUnencodedChars(value).asLong() | 4;
  }

  /// Ignores the padding of `char(n)`, which a source in SQL_ASCII counts in bytes.
  long digest(int column, @Nullable String value) {
    String type = table.columns().get(column).type();
    if (value == null || !type.startsWith("character(") || !type.endsWith(")")) {
      return digest(value);
    }
    return digest(CharMatcher.is(' ').trimTrailingFrom(value));
  }

  long[] digests(List<@Nullable String> values) {
    long[] digests = new long[values.size()];
    for (int i = 0; i < digests.length; i++) {
      digests[i] = digest(i, values.get(i));
    }
    return digests;
  }

  long keyOf(long[] row) {
    Hasher hasher = Hashing.murmur3_128().newHasher();
    key.forEach(column -> hasher.putLong(row[column]));
    return hasher.hash().asLong();
  }

  static long digestOfRow(long[] row) {
    Hasher hasher = Hashing.murmur3_128().newHasher();
    for (long column : row) {
      hasher.putLong(column);
    }
    return hasher.hash().asLong();
  }

  /// Returns a row's name, such as `(id)=(7)`.
  String describe(List<@Nullable String> values) {
    List<String> names = Lists.map(key, column -> table.columns().get(column).name());
    List<String> shown = Lists.map(key, column -> shorten(values.get(column)));
    return "(%s)=(%s)".formatted(String.join(", ", names), String.join(", ", shown));
  }

  private static String shorten(@Nullable String value) {
    if (value == null) {
      return "null";
    }
    return value.length() <= SHOWN_CHARS_MAX ? value : value.substring(0, SHOWN_CHARS_MAX) + "…";
  }
}
