package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.StoredText.Kind;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// An index, a partition key or a generated column: a part of a table that stores the results of
/// expressions.
///
/// @param id the id of the index or partitioned table, or the negated id of the column
/// @param described a description for messages
/// @param references those of its expressions
record StoredResult(int id, String described, List<String> sql, List<Reference> references) {
  /// @param catalog has the recorded references of the table
  static List<StoredResult> of(TableDescriptor table, CatalogSnapshot catalog) {
    Map<Integer, List<StoredText>> byPart = new LinkedHashMap<>();
    for (StoredText text : StoredTexts.of(table)) {
      int id = text.slot().id();
      int part =
          switch (text.kind()) {
            case PARTITION_KEY -> table.id();
            case INDEX_EXPRESSION, INDEX_PREDICATE -> id;
            case COLUMN_DEFAULT ->
                table.columnById(id).generated() == ColumnDescriptor.Generated.STORED ? -id : 0;
            default -> 0;
          };
      if (part != 0) {
        byPart.computeIfAbsent(part, _ -> new ArrayList<>()).add(text);
      }
    }
    List<StoredResult> all = new ArrayList<>();
    byPart.forEach((part, texts) ->
        all.add(
            new StoredResult(
                part,
                described(table, texts.getFirst().slot()),
                Lists.map(texts, StoredText::sql),
                texts.stream().flatMap(each -> catalog.references().of(each).stream()).toList())));
    all.sort(Comparator.comparing(StoredResult::isColumn));
    return all;
  }

  private static String described(TableDescriptor table, StoredText.Slot slot) {
    if (slot.kind() == Kind.PARTITION_KEY) {
      return "the partition key of table " + table.name();
    }
    return slot.kind() == Kind.COLUMN_DEFAULT
        ? "column %s of table %s".formatted(table.columnById(slot.id()).name(), table.name())
        : "index "
            + Lists.filter(table.indexes(), each -> each.id() == slot.id()).getFirst().name();
  }

  boolean isColumn() {
    return id < 0;
  }

  boolean refersTo(Descriptor object) {
    return Lists.any(references, each -> each.id() == object.id());
  }

  /// Returns the types of the columns that it reads or is.
  List<SqlType> columnTypes(TableDescriptor table) {
    return table.columns().stream()
        .filter(column ->
            (isColumn() && column.id() == -id)
                || Lists.any(references, each -> each.isColumn(table.id(), column.id())))
        .map(ColumnDescriptor::sqlType)
        .toList();
  }

  /// Returns the text search objects that it may use directly. A generated column has none that
  /// matter: as in PostgreSQL, it keeps its values until their rows are updated.
  List<CustomObject> searchObjects(
      TableDescriptor table, CatalogSnapshot catalog, Predicate<CustomObject> named) {
    if (isColumn() || !catalog.customObjects().hasSearchObjects()) {
      return List.of();
    }
    boolean computed = new UnboundNames(sql).computesConfiguration();
    List<SqlType> columns = columnTypes(table);
    return Lists.filter(
        catalog.customObjects().searchObjects(),
        each ->
            (computed && each instanceof SearchConfigurationDescriptor)
                || named.test(each)
                || Lists.any(columns, type -> each.getClass().equals(SearchObjects.kindOf(type))));
  }
}
