package io.halcyon.sql.schema;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.IndexElement;
import io.halcyon.sql.ast.SortItem;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// How an index is kept, whichever of PostgreSQL's access methods was asked for.
enum IndexMethod {
  BTREE,
  GIN,
  HNSW,
  IVFFLAT;

  /// Returns it as the method of a vector index; null if it is none.
  VectorIndexOptions.@Nullable Method ofVectors() {
    return switch (this) {
      case HNSW -> VectorIndexOptions.Method.HNSW;
      case IVFFLAT -> VectorIndexOptions.Method.IVFFLAT;
      case BTREE, GIN -> null;
    };
  }

  /// Returns the one that finds all that a statement's would.
  ///
  /// @throws SqlError 0A000 if there is none, or it cannot do what else is said
  static IndexMethod of(TableStatement.CreateIndex create, Schema schema) {
    String asked = Objects.requireNonNullElse(create.method(), "btree");
    IndexMethod method =
        switch (asked) {
          case "btree", "hash", "brin" -> BTREE;
          case "gin" -> GIN;
          case "hnsw" -> HNSW;
          case "ivfflat" -> IVFFLAT;
          default -> {
            if (asked.matches("(sp)?gist")
                && Lists.any(create.elements(), each -> typeOf(each, create, schema).isRanges())) {
              yield BTREE;
            }
            if (!asked.equals("gist")
                || !create.elements().stream()
                    .allMatch(each ->
                        isOfTrigrams(each)
                            || Set.of(Types.TSVECTOR, Types.HSTORE)
                                .contains(typeOf(each, create, schema)))) {
              throw SqlError.unsupported("index method \"" + asked + "\"", create.at())
                  .withHint("Supported access methods are btree, gin, hnsw and ivfflat.");
            }
            yield GIN;
          }
        };
    String name = method.name().toLowerCase(Locale.ROOT);
    if (!name.equals(asked)) {
      schema.remark("an index by method \"%s\" is made as a %s".formatted(asked, name));
    }
    method.requireIdle(create.parameters(), create.at());
    method.refuseIf(create.unique(), "unique indexes");
    method.refuseIf(!create.parameters().include().isEmpty(), "included columns");
    method.refuseIf(method != GIN && create.elements().size() > 1, "multicolumn indexes");
    return method;
  }

  /// Requires that the parameters of an index ask for nothing that would matter, except `local`.
  void requireIdle(Constraint.IndexParameters parameters, Position at) {
    for (var option : parameters.options()) {
      if (ofVectors() == null
          && !idleParameters().contains(option.name())
          && !LocalOption.is(option)) {
        throw SqlError.unsupported("index parameter \"" + option.name() + "\"", at);
      }
    }
  }

  /// Returns those about pages and buffers, of which there are none.
  Set<String> idleParameters() {
    return this == GIN
        ? Set.of("fastupdate", "gin_pending_list_limit")
        : Set.of("fillfactor", "deduplicate_items", "pages_per_range", "autosummarize");
  }

  private static boolean isOfTrigrams(IndexElement element) {
    return element.operatorClass() != null
        && element.operatorClass().last().equals("gist_trgm_ops");
  }

  private static SqlType typeOf(
      IndexElement element, TableStatement.CreateIndex create, Schema schema) {
    RelationDescriptor table = schema.snapshot().described(schema.stored(create.table().name()));
    return RowExpressions.over(schema.view(), schema.session(), table)
        .bind(element.expression())
        .type();
  }

  private void refuseIf(boolean asked, String what) {
    if (asked && this != BTREE) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "access method \"%s\" does not support %s"
              .formatted(name().toLowerCase(Locale.ROOT), what));
    }
  }

  /// Returns a part with its operator class; {@link VectorIndexDefinition} gives that of vectors.
  IndexDescriptor.Part classed(
      IndexDescriptor.Part part, IndexElement element, TableDescriptor table) {
    SqlType type = part.typeIn(table);
    refuseIf(type.isNondeterministic(), "nondeterministic collations");
    // The length of signatures is about pages, too.
    if (Lists.any(element.classOptions(), option -> !option.name().equals("siglen"))) {
      throw SqlError.unsupported("an option of an operator class", element.at());
    }
    String name = element.operatorClass() == null ? null : element.operatorClass().last();
    if (this == BTREE) {

      if (name != null && (!name.endsWith("_ops") || name.endsWith("_trgm_ops"))) {
        throw noClass(name);
      }
      return part;
    }
    refuseIf(element.direction() != SortItem.Direction.DEFAULT, "ASC/DESC options");
    refuseIf(element.nulls() != SortItem.NullsOrder.DEFAULT, "NULLS FIRST/LAST options");
    if (ofVectors() != null) {
      return part;
    }
    if (name == null) {
      return part.inverted(OperatorClass.usual(type));
    }
    OperatorClass named =
        isOfTrigrams(element) ? OperatorClass.GIN_TRGM_OPS : OperatorClass.named(name, type);
    if (named == null) {
      throw noClass(name);
    }
    return part.inverted(named);
  }

  private SqlError noClass(String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT,
        "operator class \"%s\" does not exist for access method \"%s\""
            .formatted(name, name().toLowerCase(Locale.ROOT)));
  }
}
