package io.halcyon.sql.ddl.alter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.ddl.database.SchemaDdlExecutor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.DefaultObjectNames;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.routine.CustomObjectEditor;
import io.halcyon.sql.ddl.routine.FunctionEditor;
import io.halcyon.sql.ddl.type.CollationDdlExecutor;
import io.halcyon.sql.ddl.type.CompositeTypeDdlExecutor;
import io.halcyon.sql.ddl.type.TypeEditor;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes `ALTER … RENAME`, `SET SCHEMA` and `COMMENT`.
public final class Renamer {
  private static final Set<ObjectKind> RELATIONS =
      Set.of(ObjectKind.TABLE, ObjectKind.VIEW, ObjectKind.MATERIALIZED_VIEW, ObjectKind.SEQUENCE);

  private final CatalogEditor editor;

  public Renamer(CatalogEditor editor) {
    this.editor = editor;
  }

  public String rename(ObjectStatement.Rename rename) {
    if (rename.part() != null && rename.part().kind() == ObjectKind.ATTRIBUTE) {
      return new CompositeTypeDdlExecutor(editor)
          .rename(rename.object(), rename.part().name(), rename.newName());
    }
    if (TypeEditor.edits(rename.object().kind())) {
      return new TypeEditor(editor).rename(rename);
    }
    if (!(rename.object() instanceof ObjectRef.Named(_, ObjectKind kind, QualifiedName name))) {
      throw SqlError.unsupported("RENAME of this kind of object", rename.at());
    }
    String tag = "ALTER " + kind.words();
    if (kind == ObjectKind.SCHEMA) {
      renameSchema(name, rename);
      return tag;
    }
    if (kind != ObjectKind.INDEX && !RELATIONS.contains(kind)) {
      throw SqlError.unsupported(tag + " … RENAME", rename.at());
    }
    Relation found = editor.view().find(name.parts());
    TableDescriptor indexed = editor.view().tableOfIndex(name.parts());
    if (indexed != null && (kind == ObjectKind.INDEX || found == null)) {
      renameIndex(indexed, name, kind, rename);
      return tag;
    }
    if (found == null) {
      editor.skipOrThrow(rename.ifExists(), DdlErrors.undefinedRelation(name));
      return tag;
    }
    // As in PostgreSQL, ALTER INDEX renames any relation.
    requireKind(found, kind == ObjectKind.INDEX ? ObjectKind.TABLE : kind);
    if (rename.part() != null) {
      renamePart(found, rename.part(), rename);
      return tag;
    }
    requireFree(found.schema(), rename.newName());
    put(renamed(found, found.schema(), rename.newName()));
    return tag;
  }

  private static Descriptor renamed(Relation relation, int place, String name) {
    return switch (relation) {
      case TableDescriptor table -> table.named(place, name).next();
      case SequenceDescriptor sequence -> sequence.named(place, name);
      case ViewDescriptor view -> view.named(place, name);
    };
  }

  private void put(Descriptor descriptor) {
    editor.transaction().edit().put(descriptor);
  }

  private void requireFree(int place, String name) {
    if (editor.snapshot().isNameTaken(place, name)) {
      throw new SqlError(
          SqlState.DUPLICATE_TABLE, "relation \"%s\" already exists".formatted(name));
    }
  }

  /// `ALTER TABLE` accepts every kind of relation. The other statements accept only their own kind.
  private static void requireKind(Relation found, ObjectKind kind) {
    if (kind != ObjectKind.TABLE && kind != found.statedAs()) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "\"%s\" is not a %s".formatted(found.name(), kind.words().toLowerCase(Locale.ROOT)));
    }
  }

  private void renameSchema(QualifiedName name, ObjectStatement.Rename rename) {
    SchemaDescriptor found = editor.snapshot().schema(name.last());
    if (found == null || SchemaDescriptor.isTemporary(found)) {
      throw DdlErrors.noSchema(name.last());
    }
    if (!new SchemaDdlExecutor(editor).isNameUnused(rename.newName())) {
      throw new SqlError(
          SqlState.DUPLICATE_SCHEMA, "schema \"%s\" already exists".formatted(rename.newName()));
    }
    put(
        new SchemaDescriptor(
            found.id(), found.database(), rename.newName(), found.comment(), found.extensions()));
  }

  private static void requireNamesIndex(QualifiedName index, ObjectKind kind) {
    if (kind != ObjectKind.INDEX && kind != ObjectKind.TABLE) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "\"%s\" is not a %s".formatted(index.last(), kind.words().toLowerCase(Locale.ROOT)));
    }
  }

  private void renameIndex(
      TableDescriptor table, QualifiedName name, ObjectKind kind, ObjectStatement.Rename rename) {
    requireNamesIndex(name, kind);
    if (rename.part() != null) {
      throw SqlError.unsupported(
          "RENAME of a %s of an index".formatted(rename.part().kind().words()), rename.at());
    }
    requireFree(table.schema(), rename.newName());
    IndexDescriptor index = Objects.requireNonNull(table.index(name.last()));
    put(table.changingIndex(index.number(), known -> known.named(rename.newName())).next());
  }

  private void renamePart(
      Relation relation, ObjectStatement.Part part, ObjectStatement.Rename rename) {
    if (part.kind() == ObjectKind.COLUMN) {
      renameColumn(relation, part.name(), rename.newName());
      if (relation instanceof TableDescriptor table) {
        for (TableDescriptor each : editor.snapshot().partitions().descendants(table)) {
          renameColumn(editor.snapshot().table(each.id()), part.name(), rename.newName());
        }
      }
    } else if (part.kind() == ObjectKind.CONSTRAINT && relation instanceof TableDescriptor table) {
      put(renamedConstraint(table, part.name(), rename.newName()));
    } else {
      throw SqlError.unsupported(
          "RENAME of a %s of %s".formatted(part.kind().words(), relation.described()), rename.at());
    }
  }

  private void renameColumn(Relation relation, String name, String newName) {
    Relation renamed =
        switch (relation) {
          case TableDescriptor table -> {
            ColumnDescriptor column = table.column(name);
            if (column == null) {
              throw DdlErrors.noColumn(table, name);
            }
            yield (Relation)
                StoredTexts.rewritten(
                    table.changing(column.id(), known -> known.named(newName)),
                    text -> StoredSql.withColumnRenamed(text, name, newName));
          }
          case ViewDescriptor view when view.columns().contains(name) ->
              view.spelled(
                  Lists.map(view.columns(), each -> each.equals(name) ? newName : each),
                  view.query());
          case ViewDescriptor _ ->
              throw new SqlError(
                  SqlState.UNDEFINED_COLUMN, "column \"%s\" does not exist".formatted(name));
          case SequenceDescriptor _ ->
              throw new SqlError(
                      SqlState.WRONG_OBJECT_TYPE,
                      "cannot rename columns of relation \"%s\"".formatted(relation.name()))
                  .withDetail("This operation is not supported for sequences.");
        };
    if (Lists.any(
        editor.snapshot().described(relation).outputs(), each -> each.name().equals(newName))) {
      throw new SqlError(
          SqlState.DUPLICATE_COLUMN,
          "column \"%s\" of relation \"%s\" already exists".formatted(newName, relation.name()));
    }
    editor.put((Descriptor) renamed);
  }

  private static TableDescriptor renamedConstraint(
      TableDescriptor table, String name, String newName) {
    List<CheckDescriptor> checks =
        table.checks().stream()
            .map(check -> check.name().equals(name) ? check.named(newName) : check)
            .toList();
    List<ForeignKeyDescriptor> keys =
        table.foreignKeys().stream()
            .map(key -> key.name().equals(name) ? key.named(newName) : key)
            .toList();
    List<IndexDescriptor> indexes =
        table.indexes().stream()
            .map(index ->
                index.constraint() && index.name().equals(name) ? index.named(newName) : index)
            .toList();
    if (checks.equals(table.checks())
        && keys.equals(table.foreignKeys())
        && indexes.equals(table.indexes())) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT,
          "constraint \"%s\" for table \"%s\" does not exist".formatted(name, table.name()));
    }
    return table
        .withChecks(checks)
        .withForeignKeys(keys)
        .withIndexes(indexes, table.nextIndex())
        .next();
  }

  public String move(ObjectStatement.SetSchema move) {
    SchemaDescriptor place = editor.snapshot().schema(move.schema());
    if (place == null) {
      throw DdlErrors.noSchema(move.schema());
    }
    requirePermanent(place.id());
    if (FunctionEditor.edits(move.object().kind())) {
      requirePermanent(new FunctionEditor(editor).find(move.object()).schema());
      return new FunctionEditor(editor).move(move.object(), place, null);
    }
    if (CustomObjectEditor.edits(move.object().kind())) {
      return new CustomObjectEditor(editor).move(move.object(), place, null);
    }
    if (move.object().kind() == ObjectKind.COLLATION) {
      return new CollationDdlExecutor(editor).move(move.object(), place, null);
    }
    if (TypeEditor.edits(move.object().kind())) {
      return new TypeEditor(editor).move(move, place);
    }
    if (!(move.object() instanceof ObjectRef.Named(_, ObjectKind kind, QualifiedName name))) {
      throw SqlError.unsupported("SET SCHEMA of this kind of object", move.at());
    }
    Relation found = editor.view().find(name.parts());
    if (found == null && editor.view().tableOfIndex(name.parts()) != null) {
      requireNamesIndex(name, kind);
      throw new SqlError(
              SqlState.WRONG_OBJECT_TYPE,
              "cannot change schema of index \"%s\"".formatted(name.last()))
          .withHint("Change the schema of the table instead.");
    }
    if (found == null) {
      editor.skipOrThrow(move.ifExists(), DdlErrors.undefinedRelation(name));
      return "ALTER " + kind.words();
    }
    requireKind(found, kind);
    requirePermanent(found.schema());
    if (found.schema() != place.id()) {
      Relation relation =
          found instanceof TableDescriptor table ? withFreeRowIndexName(table, place.id()) : found;
      List<Relation> moved = new ArrayList<>(List.of(relation));
      moved.addAll(editor.snapshot().sequencesOf(found.id()));
      List<String> names = new ArrayList<>(moved.stream().map(Relation::name).toList());
      if (relation instanceof TableDescriptor table) {
        table.indexes().forEach(index -> names.add(index.name()));
      }
      for (String taken : names) {
        if (editor.snapshot().isNameTaken(place.id(), taken)) {
          throw new SqlError(
              SqlState.DUPLICATE_TABLE,
              "relation \"%s\" already exists in schema \"%s\"".formatted(taken, place.name()));
        }
      }
      moved.forEach(each -> put(renamed(each, place.id(), each.name())));
    }
    return "ALTER " + kind.words();
  }

  /// A table without a primary key has a hidden index, whose name must not block a move.
  private TableDescriptor withFreeRowIndexName(TableDescriptor table, int schema) {
    IndexDescriptor rows = table.primary();
    if (table.hasPrimaryKey() || !editor.snapshot().isNameTaken(schema, rows.name())) {
      return table;
    }
    String name =
        DefaultObjectNames.relation(
            editor.snapshot(),
            schema,
            Lists.map(table.indexes(), IndexDescriptor::name),
            table.name(),
            List.of(),
            "$rows");
    return table.changingIndex(rows.number(), known -> known.named(name));
  }

  /// Rejects the temporary schema. A table's schema determines where its rows are stored, and the
  /// rows would not move.
  private static void requirePermanent(int schema) {
    if (schema == SchemaDescriptor.TEMPORARY.id()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "cannot move objects into or out of temporary schemas");
    }
  }

  public String comment(ObjectStatement.Comment comment) {
    String text = comment.text();
    if (TypeEditor.edits(comment.target().kind())) {
      return new TypeEditor(editor).comment(comment.target(), text);
    }
    if (comment.target() instanceof ObjectRef.OnTable named
        && named.kind() == ObjectKind.CONSTRAINT
        && !named.onDomain()) {
      TableDescriptor table = ObjectLookup.table(editor.view(), named.table());
      Integer id = table.constraint(named.name());
      if (id == null) {
        throw new SqlError(
            SqlState.UNDEFINED_OBJECT,
            "constraint \"%s\" for table \"%s\" does not exist"
                .formatted(named.name(), table.name()));
      }
      put(table.commenting(id, text).next());
      return "COMMENT";
    }
    if (!(comment.target() instanceof ObjectRef.Named(_, ObjectKind kind, QualifiedName name))) {
      throw SqlError.unsupported("COMMENT ON this kind of object", comment.at());
    }
    switch (kind) {
      case TABLE -> put(ObjectLookup.table(editor.view(), name).commented(text).next());
      case MATERIALIZED_VIEW -> {
        TableDescriptor view = ObjectLookup.tableOrMaterializedView(editor.view(), name);
        requireKind(view, kind);
        put(view.commented(text).next());
      }
      case VIEW -> {
        Relation view = editor.view().find(name.parts());
        if (view == null) {
          throw DdlErrors.undefinedRelation(name);
        }
        requireKind(view, kind);
        put(((ViewDescriptor) view).commented(text));
      }
      case SEQUENCE -> {
        Relation sequence = editor.view().find(name.parts());
        if (sequence == null) {
          throw new SqlError(
              SqlState.UNDEFINED_TABLE,
              "relation \"%s\" does not exist".formatted(String.join(".", name.parts())));
        }
        requireKind(sequence, kind);
        put(((SequenceDescriptor) sequence).commented(text));
      }
      case COLUMN -> commentColumn(name, text);
      case INDEX -> {
        TableDescriptor table = editor.view().tableOfIndex(name.parts());
        if (table == null) {
          throw DdlErrors.undefinedRelation(name);
        }
        IndexDescriptor index = Objects.requireNonNull(table.index(name.last()));
        put(table.changingIndex(index.number(), known -> known.commented(text)).next());
      }
      case SCHEMA -> {
        SchemaDescriptor found = editor.snapshot().schema(name.last());
        if (found == null) {
          throw DdlErrors.noSchema(name.last());
        }
        put(
            new SchemaDescriptor(
                found.id(), found.database(), found.name(), text, found.extensions()));
      }
      default ->
          throw SqlError.unsupported(
              "COMMENT ON " + comment.target().kind().words().toUpperCase(Locale.ROOT),
              comment.at());
    }
    return "COMMENT";
  }

  private void commentColumn(QualifiedName name, @Nullable String text) {
    List<String> parts = name.parts();
    QualifiedName of = new QualifiedName(name.at(), parts.subList(0, parts.size() - 1));
    if (editor.view().find(of.parts()) == null
        && editor.view().userType(of.parts()) instanceof CompositeDescriptor type) {
      new CompositeTypeDdlExecutor(editor).comment(type, name.last(), text);
      return;
    }
    if (editor.view().find(of.parts()) instanceof ViewDescriptor view) {
      int place = view.columnNumber(name.last()) - 1;
      put(view.commenting(place, text));
      return;
    }
    TableDescriptor table = ObjectLookup.tableOrMaterializedView(editor.view(), of);
    ColumnDescriptor column = table.column(name.last());
    if (column == null) {
      throw DdlErrors.noColumn(table, name.last());
    }
    put(table.changing(column.id(), known -> known.commented(text)).next());
  }
}
