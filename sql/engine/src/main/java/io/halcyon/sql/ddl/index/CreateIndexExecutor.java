package io.halcyon.sql.ddl.index;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.IndexElement;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.SortItem;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.ColumnNames;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.InvalidIndexes;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.catalog.RecordedSetting;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.DdlReadSet;
import io.halcyon.sql.ddl.edit.DefaultObjectNames;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.expression.ImmutableExpressions;
import io.halcyon.sql.ddl.expression.StoredCollations;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.storage.LocalOption;
import io.halcyon.sql.ddl.storage.TablePlacement;
import io.halcyon.sql.encoding.KeyTypes;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.table.key.SettingAnalyzer;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes the catalog change of `CREATE INDEX`. A {@link
/// io.halcyon.sql.table.backfill.BackfillPlan} backfills the entries.
public final class CreateIndexExecutor {
  private final CatalogEditor editor;

  public CreateIndexExecutor(CatalogEditor editor) {
    this.editor = editor;
  }

  /// @param autocommit whether the statement runs in autocommit mode
  public String create(TableStatement.CreateIndex create, boolean autocommit) {
    if (create.concurrently() && !autocommit) {
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "CREATE INDEX CONCURRENTLY cannot run inside a transaction block");
    }
    if (create.concurrently()
        && ObjectLookup.tableOrMaterializedView(editor.view(), create.table().name())
            .partitioned()) {
      throw SqlError.unsupported("CREATE INDEX CONCURRENTLY on a partitioned table")
          .withHint(
              "Create it ON ONLY the table, then index each partition and attach those indexes.");
    }
    var _ =
        editor.rewritePlanFor(
            ObjectLookup.tableOrMaterializedView(editor.view(), create.table().name()));
    return add(create);
  }

  /// Adds an index to the catalog without planning a backfill.
  public String add(TableStatement.CreateIndex create) {
    IndexMethod method = IndexMethod.of(create, editor);
    TableDescriptor table =
        ObjectLookup.tableOrMaterializedView(editor.view(), create.table().name());
    new TablePlacement(editor).requireOfTable(table, create.parameters(), create.at());
    IndexDescriptor index = buildDescriptor(create, method, table, false);
    if (editor.snapshot().isNameTaken(table.schema(), index.name())) {
      editor.skipOrThrow(create.ifNotExists(), DdlErrors.duplicateRelation(index.name()));
      return "CREATE INDEX";
    }
    List<IndexDescriptor> indexes = new ArrayList<>(table.indexes());
    indexes.add(index);
    TableDescriptor changed = table.withIndexes(indexes, table.nextIndex() + 1);
    editor.put(changed);
    return "CREATE INDEX";
  }

  /// Executes `REINDEX`. Rows are stored in the primary index, so the whole table is rewritten.
  /// Only a vector index and an invalid one are rebuilt separately.
  public String rebuild(MaintenanceStatement.Reindex reindex) {
    if (!reindex.kind().matches("INDEX|TABLE") || !reindex.options().isEmpty()) {
      throw SqlError.unsupported("REINDEX with options, or of more than a table,", reindex.at());
    }
    TableDescriptor table = DdlReadSet.targetTable(reindex, editor.view());
    if (table == null
        && editor.view().find(reindex.name().parts()) == null
        && editor.view().tableOfIndex(reindex.name().parts()) == null) {
      throw DdlErrors.undefinedRelation(reindex.name());
    }
    if (table == null) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "\"%s\" is not %s"
              .formatted(
                  reindex.name().last(),
                  reindex.kind().equals("INDEX") ? "an index" : "a table or materialized view"));
    }
    IndexDescriptor named =
        reindex.kind().equals("INDEX") ? table.index(reindex.name().last()) : null;
    if (named != null
        && table.partitioned()
        && InvalidIndexes.rebuildable(table, editor.snapshot()).contains(named)) {
      editor.put(table.changingIndex(named.number(), CreateIndexExecutor::valid));
      return "REINDEX";
    }
    List<TableDescriptor> partitions = editor.snapshot().partitions().descendants(table);
    partitions.reversed().forEach(this::rewrite);
    if (named != null && (named.vector() != null || (!named.isPublic() && !table.partitioned()))) {
      renumber(table, named);
    } else {
      rewrite(table);
    }
    return "REINDEX";
  }

  /// The indexes of a partitioned table become valid only if its partitions come first.
  private void rewrite(TableDescriptor table) {
    editor.rewritePlanFor(table).markForRebuild();
    for (IndexDescriptor index : InvalidIndexes.rebuildable(table, editor.snapshot())) {
      editor.put(
          editor
              .snapshot()
              .table(table.id())
              .changingIndex(index.number(), CreateIndexExecutor::valid));
    }
  }

  private static IndexDescriptor valid(IndexDescriptor index) {
    return index.inState(IndexDescriptor.State.PUBLIC);
  }

  private void renumber(TableDescriptor table, IndexDescriptor index) {
    var _ = editor.rewritePlanFor(table);
    List<IndexDescriptor> indexes = new ArrayList<>(table.indexes());
    indexes.remove(index);
    IndexDescriptor next = index.renumbered(table.nextIndex());
    indexes.add(table.partitioned() ? next : valid(next));
    editor.put(table.withIndexes(indexes, table.nextIndex() + 1));
    editor.transaction().storages().drop(table, index);
  }

  /// Returns the part that an element contributes to a generated index name.
  public static String nameOf(IndexElement element) {
    String name = ColumnNames.of(element.expression());
    return name.equals("?column?") ? "expr" : name;
  }

  /// Returns the descriptor of the new index, numbered as the table's next index.
  ///
  /// @param excludes whether it is for an exclusion constraint, which implies its access method
  IndexDescriptor buildDescriptor(
      TableStatement.CreateIndex create,
      IndexMethod method,
      TableDescriptor table,
      boolean excludes) {
    RelationDescriptor relation = table.relation(editor.snapshot().schemaName(table.schema()));
    RowExpressions expressions = RowExpressions.over(editor.view(), editor.session(), relation);
    List<IndexDescriptor.Part> parts = new ArrayList<>();
    List<String> names = new ArrayList<>();
    List<BoundExpression> computed = new ArrayList<>();
    for (IndexElement element : create.elements()) {
      parts.add(collatedPart(element, table, expressions));
      names.add(nameOf(element));
      if (parts.getLast().expression() != null) {
        computed.add(expressions.bind(element.expression()));
      }
    }
    List<SqlType> types = Lists.map(parts, part -> part.typeIn(table));
    boolean gist = !excludes && DeclaredClasses.isGist(create, types);
    for (int i = 0; i < parts.size(); i++) {
      IndexDescriptor.Part part = parts.get(i);
      IndexElement element = create.elements().get(i);
      parts.set(
          i,
          gist
              ? DeclaredClasses.ofGist(part, element, i, types.get(i), method)
              : method.withOperatorClass(part, element, create, table));
    }
    if (gist && method == IndexMethod.BTREE) {
      // Ranges cannot bound a scan, so they must not precede the parts that can.
      parts.sort(Comparator.comparing(part -> part.typeIn(table).isRanges()));
    } else if (method == IndexMethod.GIN && !gist) {
      DeclaredClasses.declareIntArrays(parts, create);
    } else if (method == IndexMethod.BTREE && !excludes && editor.storage().isFinalized()) {
      DeclaredClasses.declarePatterns(parts, create);
    }
    VectorIndexOptions.Method ofVectors = method.vectorMethod();
    if (ofVectors != null) {
      parts.replaceAll(
          part -> new VectorIndexDefinition(create, ofVectors).part(part, table, expressions));
    }
    List<Integer> include = new ArrayList<>();
    for (String name : create.parameters().include()) {
      ColumnDescriptor column = table.column(name);
      if (column == null) {
        throw new SqlError(
            SqlState.UNDEFINED_COLUMN, "column \"%s\" does not exist".formatted(name));
      }
      include.add(column.id());
      names.add(name);
    }
    Expression where = create.where();
    String predicate = null;
    if (where != null) {
      computed.add(expressions.condition(where));
      requireImmutable(computed.getLast(), "predicate");
      predicate = StoredSql.ofCondition(where, table, editor.view(), editor.session());
    }
    String given = create.name();
    IndexDescriptor index =
        withShardKey(
            table,
            new IndexDescriptor(
                editor.newId(),
                table.nextIndex(),
                given == null
                    ? DefaultObjectNames.relation(
                        editor.snapshot(), table.schema(), List.of(), table.name(), names, "idx")
                    : given,
                create.unique(),
                false,
                create.nullsNotDistinct(),
                parts,
                include,
                predicate,
                0,
                1,
                IndexDescriptor.State.PUBLIC,
                null,
                0,
                false,
                false,
                List.of(),
                // An inverted index is always local.
                LocalOption.of(create) && method == IndexMethod.BTREE,
                settingsFor(editor, computed)));
    requireKeyTypes(table, index);
    return index;
  }

  /// Returns the settings that a new index or partition key records for its expressions.
  public static @Nullable List<RecordedSetting> settingsFor(
      CatalogEditor editor, List<BoundExpression> expressions) {
    return expressions.isEmpty()
        ? null
        : SettingAnalyzer.of(expressions, editor.snapshot()).valuesIn(editor.session());
  }

  private IndexDescriptor.Part collatedPart(
      IndexElement element, TableDescriptor table, RowExpressions expressions) {
    IndexDescriptor.Part part = part(element, table, expressions);
    SqlType type = expressions.bind(element.collated()).type();
    String operators = element.operatorClass() == null ? "" : element.operatorClass().last();
    if (operators.endsWith("_pattern_ops") && type.hasLinguisticOrder()) {
      if (type.isNondeterministic()) {
        throw new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED,
            "nondeterministic collations are not supported for operator class \"%s\""
                .formatted(operators));
      }
      type = type.collated(Collation.C.withExplicit(true));
    }
    return new StoredCollations(editor.view()).ofPart(part, type, table);
  }

  private IndexDescriptor.Part part(
      IndexElement element, TableDescriptor table, RowExpressions expressions) {
    Expression key =
        element.expression() instanceof Expression.Collate collate
            ? collate.operand()
            : element.expression();
    boolean descending = element.direction() == SortItem.Direction.DESC;
    boolean nullsFirst =
        switch (element.nulls()) {
          case FIRST -> true;
          case LAST -> false;
          case DEFAULT -> descending;
        };
    if (key instanceof Expression.ColumnRef reference && reference.parts().size() == 1) {
      ColumnDescriptor column = table.column(reference.parts().getFirst());
      if (column == null) {
        throw new SqlError(
            SqlState.UNDEFINED_COLUMN,
            "column \"%s\" does not exist".formatted(reference.parts().getFirst()),
            element.at());
      }
      return new IndexDescriptor.Part(column.id(), null, 0, descending, nullsFirst);
    }
    BoundExpression bound = expressions.bind(key);
    requireImmutable(bound, "expression");
    String text = StoredSql.ofKey(key, table, editor.view(), editor.session());
    return new IndexDescriptor.Part(0, text, 0, descending, nullsFirst)
        .typed(editor.snapshot().current(bound.type()));
  }

  /// Entries are found by recomputing an index's expressions.
  private static void requireImmutable(BoundExpression bound, String what) {
    if (!ImmutableExpressions.isImmutable(bound)) {
      throw new SqlError(SqlState.INVALID_OBJECT_DEFINITION, notImmutable(what));
    }
  }

  /// @param what `expression` or `predicate`
  public static String notImmutable(String what) {
    return "functions in index %s must be marked IMMUTABLE".formatted(what);
  }

  public static void requireKeyTypes(TableDescriptor table, IndexDescriptor index) {
    for (IndexDescriptor.Part part : index.parts()) {
      SqlType type = part.typeIn(table);
      OperatorClass terms = part.terms();
      DeclaredClasses.requireAccepted(part, type);
      if (terms != null && !terms.accepts(type)) {
        throw new SqlError(
            SqlState.DATATYPE_MISMATCH,
            "operator class \"%s\" does not accept data type %s".formatted(terms.sqlName(), type));
      }
      if (part.vector() != null && part.column() != 0) {
        VectorIndexDefinition.requireDimensions(table.columnById(part.column()).modifier());
      }
      if (part.exclusion() != null && part.operator().isOfRanges() && !type.isRanges()) {
        throw new SqlError(
            SqlState.UNDEFINED_FUNCTION,
            "operator does not exist: %s %s %s".formatted(type, part.operator().symbol(), type));
      }
      if (type.equals(Types.POINT) && terms == null && !index.unique() && !index.excludes()) {
        continue; // a `gist` index; `OperatorClassRules` has refused the other methods
      }
      if (terms == null || !(type.equals(Types.JSONB) || type.equals(Types.TSVECTOR))) {
        KeyTypes.require(type);
      }
    }
  }

  /// Returns the index with its shard key chosen. Entries are colocated with their rows if the
  /// index key contains the table's shard key columns consecutively, as the keys of inverted and
  /// local indexes always do. Otherwise, and for every exclusion constraint, entries are
  /// distributed by the first key part.
  public static IndexDescriptor withShardKey(TableDescriptor table, IndexDescriptor index) {
    IndexDescriptor primary = table.primary();
    int count = primary.partCount();
    List<IndexDescriptor.Part> wanted =
        primary.parts().subList(primary.partFrom(), primary.partFrom() + count);
    int from = index.inverted() ? 1 + primary.partFrom() : index.local() ? index.parts().size() : 0;
    int length = index.inverted() || index.local() ? count : 1;
    for (int at = 0;
        !index.inverted() && !index.excludes() && at + count <= index.parts().size();
        at++) {
      if (index.parts().subList(at, at + count).equals(wanted)) {
        from = at;
        length = count;
        break;
      }
    }
    return new IndexDescriptor(
        index.id(),
        index.number(),
        index.name(),
        index.unique(),
        index.constraint(),
        index.nullsNotDistinct(),
        index.parts(),
        index.include(),
        index.predicate(),
        from,
        length,
        index.state(),
        index.comment(),
        index.storage(),
        index.deferrable(),
        index.initiallyDeferred(),
        List.of(),
        index.local(),
        index.settings());
  }
}
