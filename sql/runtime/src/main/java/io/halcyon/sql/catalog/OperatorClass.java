package io.halcyon.sql.catalog;

import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.VectorDistance;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An operator class: the terms that an inverted index extracts from a column's values, and so the
/// predicates that it serves (docs/adr/0073). The names are stored.
public enum OperatorClass {
  /// Scalars of `jsonb` or `hstore` with their paths, and the top-level keys: `@>`, `?`, `?|`,
  /// `?&`.
  JSONB_OPS,
  /// Scalars of `jsonb` with their paths: `@>`.
  JSONB_PATH_OPS,
  /// Elements: `@>`, `<@`, `&&`, `= ANY`.
  ARRAY_OPS,
  /// Trigrams of a text: `LIKE`, `ILIKE`, `=`, `%`.
  GIN_TRGM_OPS,
  /// Lexemes and their prefixes: `@@`.
  TSVECTOR_OPS,
  /// The value itself, as with PostgreSQL's `btree_gin`: `=`.
  SCALAR,
  /// An `ltree`, or each of an array, and its ancestors: `@>`, `<@`, and `~` with a fixed prefix.
  LTREE_OPS,
  /// The grid cells of a `cube`: `&&`, `@>`, `<@`.
  CUBE_OPS,
  /// The nearest centroid of a vector, for `ORDER BY … <->`.
  VECTOR_L2_OPS,
  /// The same for `<#>`.
  VECTOR_IP_OPS,
  /// The same for `<=>`.
  VECTOR_COSINE_OPS,
  /// The same for `<+>`.
  VECTOR_L1_OPS;

  /// Returns the distance that it orders by; null unless it is for vectors.
  public @Nullable VectorDistance distance() {
    return switch (this) {
      case VECTOR_L2_OPS -> VectorDistance.L2;
      case VECTOR_IP_OPS -> VectorDistance.NEGATIVE_INNER_PRODUCT;
      case VECTOR_COSINE_OPS -> VectorDistance.COSINE;
      case VECTOR_L1_OPS -> VectorDistance.L1;
      default -> null;
    };
  }

  /// Returns the default operator class of a type.
  public static OperatorClass usual(SqlType type) {
    if (type.equals(Types.TSVECTOR)) {
      return TSVECTOR_OPS;
    }
    if (type.equals(Types.CUBE)) {
      return CUBE_OPS;
    }
    return type.isArray()
        ? ARRAY_OPS
        : type.equals(Types.JSONB) || type.equals(Types.HSTORE) ? JSONB_OPS : SCALAR;
  }

  /// Returns the operator class with a name; null if there is none.
  public static @Nullable OperatorClass named(String name, SqlType type) {
    return switch (name) {
      case "jsonb_ops" -> type.equals(Types.HSTORE) ? null : JSONB_OPS;
      case "gin_hstore_ops", "gist_hstore_ops" -> type.equals(Types.HSTORE) ? JSONB_OPS : null;
      case "jsonb_path_ops" -> JSONB_PATH_OPS;
      case "tsvector_ops" -> TSVECTOR_OPS;
      case "array_ops" -> ARRAY_OPS;
      case "gin__int_ops" -> type.elementOid() == Types.INT4_OID ? ARRAY_OPS : null;
      case "gin_trgm_ops" -> GIN_TRGM_OPS;
      default -> name.equals(type.name() + "_ops") ? SCALAR : null;
    };
  }

  public boolean accepts(SqlType type) {
    return switch (this) {
      case JSONB_PATH_OPS -> type.equals(Types.JSONB);
      case GIN_TRGM_OPS -> type.equals(Types.TEXT) || type.equals(Types.VARCHAR);
      case LTREE_OPS -> type.equals(Types.LTREE) || type.elementOid() == Types.LTREE.oid();
      case JSONB_OPS, ARRAY_OPS, TSVECTOR_OPS, CUBE_OPS, SCALAR -> usual(type) == this;
      case VECTOR_L2_OPS, VECTOR_IP_OPS, VECTOR_COSINE_OPS, VECTOR_L1_OPS ->
          type.equals(Types.VECTOR);
    };
  }

  /// Returns whether this is a default operator class.
  public boolean isUsual() {
    return this != JSONB_PATH_OPS && this != GIN_TRGM_OPS && distance() == null;
  }

  public String sqlName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
