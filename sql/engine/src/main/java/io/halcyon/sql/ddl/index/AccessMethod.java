package io.halcyon.sql.ddl.index;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.IndexElement;
import io.halcyon.sql.ast.SortItem;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ddl.storage.LocalOption;
import io.halcyon.sql.ddl.storage.StorageParameter;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An index access method that a statement can name, with the features that PostgreSQL allows for
/// it. Index definitions are validated against the access method; {@link IndexMethod} determines
/// how the index is stored.
public enum AccessMethod {
  BTREE,
  HASH,
  BRIN,
  GIST,
  SPGIST,
  GIN,
  HNSW,
  IVFFLAT;

  /// @param name null for the default, `btree`
  /// @throws SqlError 42704 if no access method has that name
  static AccessMethod named(@Nullable String name) {
    for (AccessMethod method : values()) {
      if (method.sqlName().equals(Objects.requireNonNullElse(name, "btree"))) {
        return method;
      }
    }
    throw new SqlError(
        SqlState.UNDEFINED_OBJECT, "access method \"%s\" does not exist".formatted(name));
  }

  String sqlName() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// @throws SqlError 0A000 if the index definition uses a feature that this method does not
  ///   support
  void requireSupportedFeatures(TableStatement.CreateIndex create) {
    refuseIf(create.unique() && this != BTREE, "unique indexes");
    refuseIf(
        !create.parameters().include().isEmpty() && !Set.of(BTREE, GIST, SPGIST).contains(this),
        "included columns");
    refuseIf(
        create.elements().size() > 1 && !Set.of(BTREE, BRIN, GIST, GIN).contains(this),
        "multicolumn indexes");
    for (IndexElement element : create.elements()) {
      refuseIf(
          this != BTREE && element.direction() != SortItem.Direction.DEFAULT, "ASC/DESC options");
      refuseIf(
          this != BTREE && element.nulls() != SortItem.NullsOrder.DEFAULT,
          "NULLS FIRST/LAST options");
    }
  }

  void refuseIf(boolean requested, String what) {
    if (requested) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "access method \"%s\" does not support %s".formatted(sqlName(), what));
    }
  }

  /// Validates the storage parameters of an index. {@link LocalOption} and {@link
  /// VectorIndexDefinition} validate those that have an effect.
  public void requireParameters(Constraint.IndexParameters given) {
    if (this != HNSW && this != IVFFLAT) {
      StorageParameter.require(
          Lists.filter(given.options(), option -> !LocalOption.is(option)), parameters());
    }
  }

  /// Returns the parameters that tune pages and buffers, and so have no effect here.
  List<StorageParameter> parameters() {
    return switch (this) {
      case BTREE ->
          List.of(
              StorageParameter.FILLFACTOR,
              StorageParameter.bool("deduplicate_items"),
              StorageParameter.real("vacuum_cleanup_index_scale_factor", 0, 1e10));
      case HASH, SPGIST -> List.of(StorageParameter.FILLFACTOR);
      case BRIN ->
          List.of(
              StorageParameter.integer("pages_per_range", 1, 131_072),
              StorageParameter.bool("autosummarize"));
      case GIST ->
          List.of(
              StorageParameter.FILLFACTOR,
              StorageParameter.choice("buffering", "on", "off", "auto"));
      case GIN ->
          List.of(
              StorageParameter.bool("fastupdate"),
              StorageParameter.integer("gin_pending_list_limit", 64, Integer.MAX_VALUE));
      case HNSW, IVFFLAT -> List.of();
    };
  }

  SqlError noClass(String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT,
        "operator class \"%s\" does not exist for access method \"%s\"".formatted(name, sqlName()));
  }
}
