package io.halcyon.sql.ddl.index;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.IndexElement;
import io.halcyon.sql.ddl.storage.StorageParameter;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Casts;
import io.halcyon.sql.type.CatalogResource;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Validates the operator class of an index column as PostgreSQL does for the access method that a
/// statement names. An ordered index stores only a pattern class.
record OperatorClassRules(AccessMethod method) {
  private static final String BTREE_OID = "403";
  private static final Pattern OF_BRIN =
      Pattern.compile("(\\w+?)_(minmax|minmax_multi|bloom|inclusion)_ops");

  /// The OID of the input type of each B-tree class.
  private static final Map<String, Integer> INPUT_TYPES = inputTypes();

  private static final Set<String> WITHOUT_HASH =
      Set.of("money", "bit", "varbit", "tsvector", "tsquery");
  private static final Set<String> WITHOUT_BRIN =
      Set.of(
          "money", "bool", "jsonb", "array", "enum", "record", "multirange", "tsvector", "tsquery");

  private static Map<String, Integer> inputTypes() {
    Map<String, Integer> types = new HashMap<>();
    for (String[] row : CatalogResource.rows("pg_opclass")) {
      if (row[1].equals(BTREE_OID)) {
        types.put(row[2], Integer.valueOf(row[4]));
      }
    }
    types.put("citext_ops", Types.CITEXT.oid());
    types.put("citext_pattern_ops", Types.CITEXT.oid());
    types.put("btree_hstore_ops", Types.HSTORE.oid());
    types.put("ltree_ops", Types.LTREE.oid());
    types.put("cube_ops", Types.CUBE.oid());
    types.put("vector_ops", Types.VECTOR_OID);
    return Map.copyOf(types);
  }

  /// Validates the operator class of a column of an index that is stored as a B-tree.
  ///
  /// @param unique whether the index enforces a constraint
  void requireOrdered(IndexElement element, SqlType type, boolean unique) {
    if (type.equals(Types.POINT) && isOfPoints(element)) {
      return;
    }
    if (element.operatorClass() == null) {
      if (type.equals(Types.POINT) || lacks(family(type))) {
        throw new SqlError(
                SqlState.UNDEFINED_OBJECT,
                "data type %s has no default operator class for access method \"%s\""
                    .formatted(type.displayName(), method.sqlName()))
            .withHint(
                "You must specify an operator class for the index or define a default operator"
                    + " class for the data type.");
      }
      return;
    }
    String name = element.operatorClass().last();
    String ordered = asBtreeClass(name);
    Integer input = INPUT_TYPES.get(ordered);
    if (input == null || lacks(stem(ordered))) {
      throw method.noClass(name);
    }
    if (!accepts(ordered, type)) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "operator class \"%s\" does not accept data type %s".formatted(name, type.displayName()));
    }
    // The index uses its column's comparison, regardless of the operator class.
    boolean otherEquality =
        type.is(Types.CITEXT) != (input == Types.CITEXT.oid())
            || type.is(Types.BPCHAR) != (input == Types.BPCHAR.oid());
    if (unique && otherEquality) {
      throw SqlError.unsupported(
          "operator class \"%s\" in a unique index on type %s".formatted(name, type.displayName()),
          element.at());
    }
  }

  /// Returns whether an existing B-tree class accepts a type.
  static boolean accepts(String className, SqlType type) {
    SqlType accepted = Types.find(Objects.requireNonNull(INPUT_TYPES.get(className)));
    return stem(className).equals(family(type))
        || (accepted != null && Casts.binaryCoercible(type, accepted));
  }

  /// Returns whether the method has a class for points, and the element names it or none.
  private boolean isOfPoints(IndexElement element) {
    String name = element.operatorClass() == null ? "" : element.operatorClass().last();
    return (method == AccessMethod.GIST && name.matches("(point_ops)?"))
        || (method == AccessMethod.SPGIST && name.matches("((quad|kd)_point_ops)?"));
  }

  /// Validates the options of a class, which tune signatures and summaries and have no effect here.
  void requireOptions(IndexElement element) {
    if (element.classOptions().isEmpty() || element.operatorClass() == null) {
      return;
    }
    String name = element.operatorClass().last();
    List<StorageParameter> known = List.of();
    if (method == AccessMethod.GIST
        && name.matches("(tsvector|gist_(trgm|hstore|_?ltree|_intbig))_ops")) {
      known =
          List.of(StorageParameter.integer("siglen", name.equals("gist_ltree_ops") ? 4 : 1, 2024));
    } else if (name.equals("gist__int_ops")) {
      known = List.of(StorageParameter.integer("numranges", 1, 252));
    } else if (name.endsWith("_minmax_multi_ops")) {
      known = List.of(StorageParameter.integer("values_per_range", 8, 256));
    } else if (name.endsWith("_bloom_ops")) {
      known =
          List.of(
              StorageParameter.real("n_distinct_per_range", -1, Integer.MAX_VALUE),
              StorageParameter.real("false_positive_rate", 0.0001, 0.25));
    }
    if (known.isEmpty()) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "operator class %s has no options".formatted(name));
    }
    StorageParameter.require(element.classOptions(), known);
  }

  /// Returns the B-tree class with the same input type; an empty name if the method has no such
  /// class.
  private String asBtreeClass(String name) {
    return switch (method) {
      case BTREE -> name;
      case HASH -> name.equals("hash_hstore_ops") ? "btree_hstore_ops" : name;
      case BRIN -> {
        Matcher parts = OF_BRIN.matcher(name);
        yield parts.matches() ? parts.group(1) + "_ops" : "";
      }
      case GIST ->
          switch (name) {
            case "range_ops", "multirange_ops", "inet_ops" -> name;
            case "gist_vbit_ops" -> "varbit_ops";
            default -> name.startsWith("gist_") ? name.substring("gist_".length()) : "";
          };
      case SPGIST -> name.matches("(range|inet|text)_ops") ? name : "";
      case GIN, HNSW, IVFFLAT -> "";
    };
  }

  private boolean lacks(String family) {
    return (method == AccessMethod.HASH && WITHOUT_HASH.contains(family))
        || (method == AccessMethod.BRIN && WITHOUT_BRIN.contains(family));
  }

  private static String stem(String className) {
    return className.replaceFirst("(_image)?_ops$", "");
  }

  /// Returns the stem of the name of a type's default class.
  private static String family(SqlType type) {
    if (type.isArray()) {
      return "array";
    }
    if (type.isRow()) {
      return "record";
    }
    return switch (type.kind()) {
      case ENUM -> "enum";
      case RANGE -> "range";
      case MULTIRANGE -> "multirange";
      default -> type.name();
    };
  }
}
