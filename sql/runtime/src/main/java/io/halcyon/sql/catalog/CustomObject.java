package io.halcyon.sql.catalog;

import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// A user-defined operator, cast, text search configuration or dictionary
/// (docs/internals/stored-sql.md#format).
public sealed interface CustomObject extends Descriptor
    permits OperatorDescriptor,
        CastDescriptor,
        SearchConfigurationDescriptor,
        SearchDictionaryDescriptor {
  /// Returns the id of its schema, or that of a cast's database.
  int namespace();

  /// Returns the ids of the functions and dictionaries that it needs, including built-in ones.
  List<Integer> needs();

  /// Returns the OIDs of its operand types.
  default List<Integer> types() {
    return List.of();
  }

  /// Returns its kind and name for messages.
  String described(CatalogSnapshot catalog);

  CustomObject commented(@Nullable String text);

  /// Returns a copy in another schema or under another name. A cast has neither.
  CustomObject named(int schema, String newName);

  CustomObject renumbered(IntUnaryOperator ids);

  /// Returns the name of the system table that lists it.
  default String systemTable() {
    return switch (this) {
      case OperatorDescriptor _ -> "pg_operator";
      case CastDescriptor _ -> "pg_cast";
      case SearchConfigurationDescriptor _ -> "pg_ts_config";
      case SearchDictionaryDescriptor _ -> "pg_ts_dict";
    };
  }
}
