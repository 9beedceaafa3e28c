package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.search.TokenType;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A text search configuration.
///
/// @param mappings the ids of each token type's dictionaries, in order
public record SearchConfigurationDescriptor(
    int id,
    int schema,
    String name,
    Map<TokenType, List<Integer>> mappings,
    @Nullable String comment)
    implements CustomObject {

  public SearchConfigurationDescriptor {
    mappings = Collections.unmodifiableMap(new TreeMap<>(mappings));
  }

  public SearchConfigurationDescriptor mapped(Map<TokenType, List<Integer>> newMappings) {
    return new SearchConfigurationDescriptor(id, schema, name, newMappings, comment);
  }

  @Override
  public List<Integer> needs() {
    return mappings.values().stream().flatMap(List::stream).distinct().toList();
  }

  @Override
  public String described(CatalogSnapshot catalog) {
    return "text search configuration " + name;
  }

  @Override
  public int namespace() {
    return schema;
  }

  @Override
  public SearchConfigurationDescriptor commented(@Nullable String text) {
    return new SearchConfigurationDescriptor(id, schema, name, mappings, text);
  }

  @Override
  public SearchConfigurationDescriptor named(int newSchema, String newName) {
    return new SearchConfigurationDescriptor(id, newSchema, newName, mappings, comment);
  }

  @Override
  public SearchConfigurationDescriptor renumbered(IntUnaryOperator ids) {
    Map<TokenType, List<Integer>> changed = new TreeMap<>(mappings);
    changed.replaceAll((_, each) -> Lists.map(each, ids::applyAsInt));
    return new SearchConfigurationDescriptor(
        ids.applyAsInt(id), ids.applyAsInt(schema), name, changed, comment);
  }
}
