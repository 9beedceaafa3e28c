package io.halcyon.sql.catalog;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A view.
///
/// @param columns names of its columns
/// @param types their types, by OID
/// @param modifiers of their types
/// @param query its definition, as text
/// @param uses which relations it reads, by id
/// @param names the same by what the text calls them, whatever they are called by now
public record ViewDescriptor(
    int id,
    int schema,
    String name,
    List<String> columns,
    List<Integer> types,
    List<Integer> modifiers,
    String query,
    List<Integer> uses,
    Map<String, Relation.Found> names,
    @Nullable String comment)
    implements Descriptor, Relation {
  public ViewDescriptor {
    // Absent in what earlier versions have stored.
    names = Map.copyOf(Objects.requireNonNullElse(names, Map.of()));
  }

  ViewDescriptor naming(Map<String, Relation.Found> others) {
    return new ViewDescriptor(
        id, schema, name, columns, types, modifiers, query, uses, others, comment);
  }
}
