package io.halcyon.sql.type;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Loads PostgreSQL's built-in catalogs from TSV resources, with one object per line.
///
/// `sql/runtime/src/test/recording/catalog.sql` generated the files and defines their columns.
public final class CatalogResource {
  private CatalogResource() {}

  /// Returns the rows of a table, followed by those of the built-in extensions, which are not
  /// generated.
  public static List<String[]> withExtensions(String table) {
    return Stream.concat(rows(table).stream(), rows("extension-" + table).stream()).toList();
  }

  /// Returns the rows of a table.
  public static List<String[]> rows(String table) {
    String path = "/io/halcyon/sql/catalog/" + table + ".tsv";
    try (InputStream in = CatalogResource.class.getResourceAsStream(path)) {
      byte[] bytes = Objects.requireNonNull(in, path).readAllBytes();
      return new String(bytes, StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.split("\t", -1))
          .toList();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
