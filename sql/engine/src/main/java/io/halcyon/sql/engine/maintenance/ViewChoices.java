package io.halcyon.sql.engine.maintenance;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.lexer.QuotedName;
import java.util.List;

/// The materialized views that an erasure may overwrite, and those that it must leave. A pattern is
/// `database`, `database.schema`, `database.schema.view` or `*`.
///
/// @param kept takes precedence over `refreshed`
public record ViewChoices(List<String> refreshed, List<String> kept) {
  public static final ViewChoices NONE = new ViewChoices(List.of(), List.of());

  private static final String ALL = "*";

  public ViewChoices {
    refreshed = List.copyOf(refreshed);
    kept = List.copyOf(kept);
  }

  /// Returns the patterns of `kept` that match no view. With a misspelled one, the view that was
  /// meant could be overwritten.
  List<String> unmatched(CatalogSnapshot catalog) {
    List<String> names =
        catalog.all().stream()
            .filter(each -> each instanceof TableDescriptor view && view.materialized() != null)
            .map(view -> name((TableDescriptor) view, catalog))
            .toList();
    return kept.stream()
        .filter(pattern ->
            !pattern.equals(ALL) && names.stream().noneMatch(name -> matches(pattern, name)))
        .toList();
  }

  boolean keeps(String name) {
    return kept.stream().anyMatch(pattern -> matches(pattern, name));
  }

  boolean refreshes(String name) {
    return refreshed.stream().anyMatch(pattern -> matches(pattern, name));
  }

  private static boolean matches(String pattern, String name) {
    return pattern.equals(ALL) || name.equals(pattern) || name.startsWith(pattern + ".");
  }

  static String name(TableDescriptor view, CatalogSnapshot catalog) {
    return QuotedName.joined(
        List.of(
            catalog.in(catalog.databaseOf(view)).database().name(),
            catalog.schemaName(view.schema()),
            view.name()));
  }
}
