package io.halcyon.sql.ddl.index;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.IndexElement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The structure in which an index is stored, regardless of the PostgreSQL access method that the
/// statement names.
enum IndexMethod {
  BTREE,
  GIN,
  HNSW,
  IVFFLAT;

  /// Returns the corresponding vector index method, or null if this is not one.
  VectorIndexOptions.@Nullable Method vectorMethod() {
    return switch (this) {
      case HNSW -> VectorIndexOptions.Method.HNSW;
      case IVFFLAT -> VectorIndexOptions.Method.IVFFLAT;
      case BTREE, GIN -> null;
    };
  }

  /// Returns the method that supports every lookup of the requested access method.
  ///
  /// @throws SqlError 0A000 if there is none, or it lacks a feature that the statement uses
  static IndexMethod of(TableStatement.CreateIndex create, CatalogEditor editor) {
    AccessMethod requested = AccessMethod.named(create.method());
    requested.requireSupportedFeatures(create);
    requested.requireParameters(create.parameters());
    List<SqlType> types =
        requested == AccessMethod.GIST
            ? Lists.map(create.elements(), each -> typeOf(each, create, editor))
            : List.of();
    if (DeclaredClasses.isGist(create, types)) {
      IndexMethod stored = DeclaredClasses.areOrdered(create, types) ? BTREE : GIN;
      stored.accessMethod().requireSupportedFeatures(create);
      return stored;
    }
    IndexMethod method =
        switch (requested) {
          case BTREE, BRIN -> BTREE;
          case HASH ->
              mayExceedKey(bind(create.elements().getFirst(), create, editor)) ? GIN : BTREE;
          case GIN -> GIN;
          case HNSW -> HNSW;
          case IVFFLAT -> IVFFLAT;
          case GIST, SPGIST -> {
            if (create.elements().stream()
                .map(each -> typeOf(each, create, editor))
                .anyMatch(type -> type.isRanges() || type.equals(Types.POINT))) {
              yield BTREE;
            }
            if (requested != AccessMethod.GIST
                || !create.elements().stream()
                    .allMatch(each ->
                        isOfTrigrams(each)
                            || Set.of(Types.TSVECTOR, Types.HSTORE)
                                .contains(typeOf(each, create, editor)))) {
              throw SqlError.unsupported(
                      "index method \"" + requested.sqlName() + "\"", create.at())
                  .withHint(
                      "Supported access methods are btree, gin, hnsw, ivfflat, and gist for most"
                          + " scalars, ranges and the types of extensions.");
            }
            yield GIN;
          }
        };
    AccessMethod used = method.accessMethod();
    if (used != requested) {
      editor.notice(
          "an index by method \"%s\" is made as a %s"
              .formatted(requested.sqlName(), used.sqlName()));
      used.requireSupportedFeatures(create);
    }
    return method;
  }

  /// A hash index takes values of any length. So does an inverted index, whose terms are hashes.
  private static boolean mayExceedKey(BoundExpression value) {
    // A character has up to four bytes.
    boolean bounded = value.modifier() >= 0 && value.modifier() <= StoredKey.KEY_BYTES_MAX / 4;
    return Set.of(Types.TEXT, Types.VARCHAR, Types.BYTEA).contains(value.type())
        && !bounded
        && !value.type().isNondeterministic();
  }

  private AccessMethod accessMethod() {
    return AccessMethod.valueOf(name());
  }

  private static boolean isOfTrigrams(IndexElement element) {
    return element.operatorClass() != null
        && element.operatorClass().last().equals("gist_trgm_ops");
  }

  private static SqlType typeOf(
      IndexElement element, TableStatement.CreateIndex create, CatalogEditor editor) {
    return bind(element, create, editor).type();
  }

  private static BoundExpression bind(
      IndexElement element, TableStatement.CreateIndex create, CatalogEditor editor) {
    RelationDescriptor table =
        editor
            .snapshot()
            .described(ObjectLookup.tableOrMaterializedView(editor.view(), create.table().name()));
    return RowExpressions.over(editor.view(), editor.session(), table).bind(element.expression());
  }

  /// Returns the key part with its operator class. For vectors, {@link VectorIndexDefinition} sets
  /// the class.
  IndexDescriptor.Part withOperatorClass(
      IndexDescriptor.Part part,
      IndexElement element,
      TableStatement.CreateIndex create,
      TableDescriptor table) {
    SqlType type = part.typeIn(table);
    OperatorClassRules rules = new OperatorClassRules(AccessMethod.named(create.method()));
    if (this == BTREE || rules.method() == AccessMethod.HASH) {
      rules.requireOrdered(element, type, create.unique());
      rules.requireOptions(element);
      return this == BTREE ? part : part.inverted(OperatorClass.SCALAR);
    }
    accessMethod().refuseIf(type.isNondeterministic(), "nondeterministic collations");
    rules.requireOptions(element);
    String name = element.operatorClass() == null ? null : element.operatorClass().last();
    if (vectorMethod() != null) {
      return part;
    }
    if (name == null) {
      return part.inverted(OperatorClass.usual(type));
    }
    OperatorClass named =
        isOfTrigrams(element) ? OperatorClass.GIN_TRGM_OPS : OperatorClass.named(name, type);
    if (named == null) {
      throw rules.method().noClass(name);
    }
    return part.inverted(named);
  }
}
