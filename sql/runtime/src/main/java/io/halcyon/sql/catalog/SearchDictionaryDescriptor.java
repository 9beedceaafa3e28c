package io.halcyon.sql.catalog;

import io.halcyon.sql.search.Dictionary;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A text search dictionary.
public record SearchDictionaryDescriptor(
    int id,
    int schema,
    String name,
    Dictionary.Template template,
    List<Dictionary.Parameter> parameters,
    @Nullable String comment)
    implements CustomObject {

  public SearchDictionaryDescriptor {
    parameters = List.copyOf(parameters);
  }

  /// @throws SqlError as {@link Dictionary#of(Dictionary.Template, List)}
  public Dictionary compiled() {
    return Dictionary.of(template, parameters);
  }

  @Override
  public List<Integer> needs() {
    return List.of();
  }

  @Override
  public String described(CatalogSnapshot catalog) {
    return "text search dictionary " + name;
  }

  @Override
  public int namespace() {
    return schema;
  }

  @Override
  public SearchDictionaryDescriptor commented(@Nullable String text) {
    return new SearchDictionaryDescriptor(id, schema, name, template, parameters, text);
  }

  @Override
  public SearchDictionaryDescriptor named(int newSchema, String newName) {
    return new SearchDictionaryDescriptor(id, newSchema, newName, template, parameters, comment);
  }

  @Override
  public SearchDictionaryDescriptor renumbered(IntUnaryOperator ids) {
    return new SearchDictionaryDescriptor(
        ids.applyAsInt(id), ids.applyAsInt(schema), name, template, parameters, comment);
  }
}
