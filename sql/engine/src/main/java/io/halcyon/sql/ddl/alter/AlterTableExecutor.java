package io.halcyon.sql.ddl.alter;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor.Generated;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SkipNotices;
import io.halcyon.sql.ddl.drop.DropExecutor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.expression.ReferencedColumnFinder;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.index.IndexHints;
import io.halcyon.sql.ddl.publication.ReplicaIdentityChanger;
import io.halcyon.sql.ddl.publication.UnloggedTables;
import io.halcyon.sql.ddl.relation.ConstraintBuilder;
import io.halcyon.sql.ddl.relation.CreateTableExecutor;
import io.halcyon.sql.ddl.relation.CreateViewExecutor;
import io.halcyon.sql.ddl.relation.KeyChanger;
import io.halcyon.sql.ddl.relation.Materializer;
import io.halcyon.sql.ddl.relation.PartitionDdlExecutor;
import io.halcyon.sql.ddl.relation.PartitionIndexes;
import io.halcyon.sql.ddl.relation.PartitionRecursion;
import io.halcyon.sql.ddl.routine.EnableTriggerExecutor;
import io.halcyon.sql.ddl.routine.PolicyDdlExecutor;
import io.halcyon.sql.ddl.storage.StorageHints;
import io.halcyon.sql.ddl.storage.TableCaching;
import io.halcyon.sql.ddl.storage.TableColocation;
import io.halcyon.sql.ddl.storage.TableDistribution;
import io.halcyon.sql.ddl.storage.TableKeyBlocks;
import io.halcyon.sql.ddl.storage.TablePlacement;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.printer.Printer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// Executes `ALTER TABLE`.
public final class AlterTableExecutor {
  private final CatalogEditor editor;

  public AlterTableExecutor(CatalogEditor editor) {
    this.editor = editor;
  }

  static SqlError noConstraint(TableDescriptor table, String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT,
        "constraint \"%s\" of relation \"%s\" does not exist".formatted(name, table.name()));
  }

  public String alter(TableStatement.AlterTable alter) {
    String tag = "ALTER " + alter.kind().words();
    if (alter.actions().getFirst() instanceof AlterAction.AttachPartition attach
        && attach.bound() == null) {
      new PartitionIndexes(editor).attach(alter.name(), attach.partition());
      return tag;
    }
    if (new IndexHints(editor).accept(alter)) {
      return tag;
    }
    boolean missing = editor.view().find(alter.name().parts()) == null;
    if (missing && editor.view().tableOfIndex(alter.name().parts()) != null) {
      throw SqlError.unsupported("this form of %s on an index".formatted(tag), alter.at());
    }
    if (missing && alter.ifExists()) {
      SkipNotices.skip(DdlErrors.undefinedRelation(alter.name()), editor.session());
      return tag;
    }
    Map<Integer, Set<String>> retyped = new HashMap<>();
    AlterTablePass.ActionQueue actionQueue = new AlterTablePass.ActionQueue(alter.actions());
    for (AlterAction action = actionQueue.next(); action != null; action = actionQueue.next()) {
      if (action instanceof AlterAction.SetOwner set) {
        new OwnerChanger(editor).changeOwner(alter.name(), set.owner());
        continue;
      }
      if (action instanceof AlterAction.Options options
          && editor.view().find(alter.name().parts()) instanceof ViewDescriptor view) {
        new CreateViewExecutor(editor).alter(view, options);
        continue;
      }
      if (alter.kind() != ObjectKind.TABLE && alter.kind() != ObjectKind.MATERIALIZED_VIEW) {
        throw SqlError.unsupported(tag, alter.at());
      }
      TableDescriptor table = ObjectLookup.tableOrMaterializedView(editor.view(), alter.name());
      Materializer.requireAlterable(table, action);
      for (TableDescriptor each :
          new PartitionRecursion(editor, table, alter.only()).targets(action)) {
        applyAction(
            editor.snapshot().table(each.id()),
            action,
            alter,
            actionQueue,
            retyped.computeIfAbsent(each.id(), _ -> new HashSet<>()));
      }
    }
    return tag;
  }

  private void applyAction(
      TableDescriptor table,
      AlterAction action,
      TableStatement.AlterTable alter,
      AlterTablePass.ActionQueue actionQueue,
      Set<String> retyped) {
    var _ = editor.rewritePlanFor(table);
    switch (action) {
      case AlterAction.AttachPartition(_, var name, var bound) ->
          new PartitionDdlExecutor(editor, table)
              .attach(ObjectLookup.table(editor.view(), name), Objects.requireNonNull(bound));
      case AlterAction.Simple simple when simple.action().equals("DETACH PARTITION") ->
          new PartitionDdlExecutor(editor, table).detach(simple);
      case AlterAction.Simple simple when simple.action().equals("SET TABLESPACE") ->
          new TablePlacement(editor)
              .move(table, Objects.requireNonNull(simple.name()).last(), alter.only());
      case AlterAction.Simple simple
          when simple.action().startsWith(ReplicaIdentityChanger.ACTION) ->
          new ReplicaIdentityChanger(editor, table).change(simple);
      case AlterAction.Simple simple when simple.action().matches("SET (UN)?LOGGED") ->
          new UnloggedTables(editor).set(table, simple.action().equals("SET UNLOGGED"));
      case AlterAction.Simple simple when simple.action().equals("SET WITHOUT OIDS") -> {
        // No table has OIDs.
      }
      case AlterAction.AddColumn add ->
          actionQueue.addConstraintsOf(add, new ColumnAdder(editor, table).add(add));
      case AlterAction.DropColumn drop ->
          editor.cascadeEffects().runAlter(table.id(), () -> dropColumn(table, drop));
      case AlterAction.SetDefault set -> setDefault(table, set);
      case AlterAction.SetType set -> setType(table, set, alter, retyped);
      case AlterAction hint when StorageHints.isHint(hint) -> {
        if (hint instanceof AlterAction.ColumnChange change) {
          var _ = ObjectLookup.requireColumn(table, change.column());
        }
        new StorageHints(editor).validate(hint, table);
        if (hint instanceof AlterAction.Options options) {
          new TableColocation(editor).alter(table, options, alter.only());
          new TableKeyBlocks(editor).alter(table, options, alter.only());
          new TableCaching(editor).alter(table.id(), options);
          new TableDistribution(editor).alter(table.id(), options);
        }
      }
      case AlterAction.ColumnChange change -> change(table, change);
      case AlterAction.AlterConstraint(_, String name, var attributes) ->
          editor.put(deferring(table, name, attributes));
      case AlterAction.AddConstraint(_, Constraint constraint) -> addConstraint(table, constraint);
      case AlterAction.DropConstraint drop -> dropConstraint(table, drop);
      case AlterAction.Simple(_, String what, QualifiedName name, _)
          when what.equals("VALIDATE CONSTRAINT") ->
          editor.put(validated(table, Objects.requireNonNull(name).last()));
      case AlterAction.Simple simple when simple.action().contains(" TRIGGER") ->
          new EnableTriggerExecutor(editor).execute(table, simple);
      case AlterAction.Simple simple when simple.action().endsWith(" ROW LEVEL SECURITY") ->
          new PolicyDdlExecutor(editor).setRowSecurity(table, simple.action());
      case AlterAction.Simple simple when simple.action().contains("CLUSTER") -> {
        QualifiedName index = simple.name();
        if (index != null) {
          var _ = ObjectLookup.requireIndex(editor.snapshot(), table, index.last());
        }
        editor.notice(simple.action() + " has no effect: rows are stored in primary key order");
      }
      case AlterAction.AddIdentity add ->
          editor.put(
              new IdentityColumns(editor)
                  .add(table, ObjectLookup.requireColumn(table, add.column()), add));
      case AlterAction.AlterIdentity(_, String column, var changes) ->
          editor.put(
              new IdentityColumns(editor)
                  .alter(table, ObjectLookup.requireColumn(table, column), changes));
      default -> throw SqlError.unsupported("ALTER TABLE with " + words(action), alter.at());
    }
    editor.transaction().catalogChanged();
  }

  private static String words(AlterAction action) {
    return action instanceof AlterAction.Simple simple
        ? simple.action()
        : action
            .getClass()
            .getSimpleName()
            .replaceAll("(?<!^)([A-Z])", " $1")
            .toUpperCase(Locale.ROOT);
  }

  /// Applies `ALTER CONSTRAINT`: returns the table with the foreign key's new deferrability.
  private static TableDescriptor deferring(
      TableDescriptor table, String name, Constraint.Attributes attributes) {
    if (Lists.any(table.foreignKeys(), key -> key.name().equals(name))) {
      return table.withForeignKeys(
          Lists.map(
              table.foreignKeys(),
              key ->
                  key.name().equals(name)
                      ? key.deferring(attributes.mayWait(), attributes.waits())
                      : key));
    }
    throw table.constraint(name) == null
        ? noConstraint(table, name)
        : new SqlError(
            SqlState.WRONG_OBJECT_TYPE,
            "constraint \"%s\" of relation \"%s\" is not a foreign key constraint"
                .formatted(name, table.name()));
  }

  /// Applies `VALIDATE CONSTRAINT`: returns the table with the constraint marked as valid.
  private static TableDescriptor validated(TableDescriptor table, String name) {
    if (table.checks().stream().anyMatch(check -> check.name().equals(name))) {
      return table.withChecks(
          table.checks().stream()
              .map(check -> check.name().equals(name) ? check.valid() : check)
              .toList());
    }
    if (table.foreignKeys().stream().anyMatch(key -> key.name().equals(name))) {
      return table.withForeignKeys(
          table.foreignKeys().stream()
              .map(key -> key.name().equals(name) ? key.valid() : key)
              .toList());
    }
    IndexDescriptor index = table.index(name);
    if (index == null || !index.constraint()) {
      throw noConstraint(table, name);
    }
    throw new SqlError(
        SqlState.WRONG_OBJECT_TYPE,
        "constraint \"%s\" of relation \"%s\" is not a foreign key or check constraint"
            .formatted(name, table.name()));
  }

  /// @param retyped the columns whose type the statement has changed so far
  private void setType(
      TableDescriptor table,
      AlterAction.SetType set,
      TableStatement.AlterTable alter,
      Set<String> retyped) {
    if (!retyped.add(set.column())) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot alter type of column \"%s\" twice".formatted(set.column()));
    }
    TypeChanger changer = new TypeChanger(editor, table, set);
    changer.change();
    if (retyped.size()
        == Lists.filter(alter.actions(), AlterAction.SetType.class::isInstance).size()) {
      changer.finish();
    }
  }

  private QualifiedName nameOf(TableDescriptor table) {
    return new QualifiedName(
        new io.halcyon.sql.error.Position(0),
        List.of(editor.snapshot().schemaName(table.schema()), table.name()));
  }

  private boolean uses(TableDescriptor table, String expression, ColumnDescriptor column) {
    return new ReferencedColumnFinder(table, SystemTables.viewForStoredSql(editor.snapshot()))
        .find(StoredSql.parse(expression))
        .contains(column.name());
  }

  private boolean uses(TableDescriptor table, IndexDescriptor index, ColumnDescriptor column) {
    return Stream.concat(
            Stream.ofNullable(index.predicate()),
            index.parts().stream().flatMap(part -> Stream.ofNullable(part.expression())))
        .anyMatch(text -> uses(table, text, column));
  }

  private void dropColumn(TableDescriptor table, AlterAction.DropColumn drop) {
    ColumnDescriptor column = table.column(drop.name());
    if (column == null) {
      editor.skipOrThrow(drop.ifExists(), DdlErrors.noColumn(table, drop.name()));
      return;
    }
    new DropExecutor(editor).removeDependentsOf(table, column, drop.cascade());
    String part = editor.names().column(table, column.name());
    if (table.primary().columns().contains(column.id())
        || table.primary().include().contains(column.id())) {
      dropKey(editor.snapshot().table(table.id()), table.primary(), part, drop.cascade());
    }
    TableDescriptor changed = editor.snapshot().table(table.id());
    for (IndexDescriptor index : changed.indexes()) {
      if (index.columns().contains(column.id())
          || index.include().contains(column.id())
          || uses(table, index, column)) {
        new DropExecutor(editor).removeForeignKeysTo(changed, index, part, drop.cascade());
        new DropExecutor(editor).remove(editor.snapshot().table(table.id()), index);
        changed = ObjectLookup.table(editor.view(), nameOf(table));
      }
    }
    List<CheckDescriptor> checks = new ArrayList<>();
    for (CheckDescriptor check : changed.checks()) {
      if (!uses(table, check.condition(), column)) {
        checks.add(check);
      }
    }
    changed = changed.withChecks(checks);

    List<ForeignKeyDescriptor> keys =
        changed.foreignKeys().stream().filter(key -> !key.columns().contains(column.id())).toList();
    List<ColumnDescriptor> columns = new ArrayList<>(changed.columns());
    columns.removeIf(known -> known.id() == column.id());
    editor.put(changed.withForeignKeys(keys).withColumns(columns, changed.nextColumn()));
    new DropExecutor(editor).removeSequences(table.id(), column.id(), drop.cascade());
  }

  private void setDefault(TableDescriptor table, AlterAction.SetDefault set) {
    ColumnDescriptor column = ObjectLookup.requireColumn(table, set.column());
    requirePlain(table, column);
    String text = Printer.print(set.value());
    TableDescriptor changed =
        table.changing(column.id(), known -> known.withDefault(text, Generated.NO));
    editor.put(
        new CreateTableExecutor(editor)
            .resolveExpressions(changed, each -> each.id() == column.id()));
  }

  /// Rejects a generated or identity column, which is defined by its default expression.
  private static void requirePlain(TableDescriptor table, ColumnDescriptor column) {
    if (column.generated() != Generated.NO) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "column \"%s\" of relation \"%s\" is %s column"
              .formatted(
                  column.name(), table.name(), column.identity() ? "an identity" : "a generated"));
    }
  }

  private void change(TableDescriptor table, AlterAction.ColumnChange change) {
    ColumnDescriptor column = ObjectLookup.requireColumn(table, change.column());
    switch (change.action()) {
      case "DROP DEFAULT" -> {
        requirePlain(table, column);
        editor.put(table.changing(column.id(), known -> known.withDefault(null, Generated.NO)));
      }
      case "SET NOT NULL" ->
          editor.put(table.changing(column.id(), known -> known.withNotNull(true)));
      case "DROP NOT NULL" -> {
        if (column.identity()) {
          requirePlain(table, column);
        }
        if (table.primary().columns().contains(column.id()) && table.hasPrimaryKey()) {
          throw new SqlError(
              SqlState.INVALID_TABLE_DEFINITION,
              "column \"%s\" is in a primary key".formatted(column.name()));
        }
        new ReplicaIdentityChanger(editor, table).requireNullable(column);
        editor.put(table.changing(column.id(), known -> known.withNotNull(false)));
      }
      case "DROP IDENTITY", "DROP IDENTITY IF EXISTS" -> {
        if (column.identity() || !change.action().endsWith("IF EXISTS")) {
          new IdentityColumns(editor).drop(table, column);
        }
      }
      case "DROP EXPRESSION", "DROP EXPRESSION IF EXISTS" -> {
        if (column.generated() == Generated.STORED) {
          editor.put(table.changing(column.id(), known -> known.withDefault(null, Generated.NO)));
        } else if (!change.action().endsWith("IF EXISTS")) {
          throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "column \"%s\" of relation \"%s\" is not a stored generated column"
                  .formatted(column.name(), table.name()));
        }
      }
      default -> throw SqlError.unsupported("ALTER COLUMN " + change.action(), change.at());
    }
  }

  private void addConstraint(TableDescriptor table, Constraint constraint) {
    ConstraintBuilder builder = new ConstraintBuilder(editor, table);
    boolean validated = !constraint.attributes().notValid();
    switch (constraint.body()) {
      case Constraint.Check(Expression condition) -> {
        builder.addCheck(constraint, condition, validated);
        editor.put(builder.table());
      }
      case Constraint.Key key when key.index() != null ->
          new KeyChanger(editor).adopt(table, constraint, key);
      case Constraint.Key key when key.primary() ->
          new KeyChanger(editor).add(table, constraint, List.of());
      case Constraint.Key _ -> {
        builder.addKey(constraint);
        editor.put(builder.table());
      }
      case Constraint.Exclusion _ -> {
        builder.addExclusion(constraint);
        editor.put(builder.table());
      }
      case Constraint.ForeignKey _ -> {
        builder.addForeignKey(constraint, validated);
        editor.put(builder.table());
      }
      default -> throw SqlError.unsupported("this kind of constraint", constraint.at());
    }
  }

  private void dropConstraint(TableDescriptor table, AlterAction.DropConstraint drop) {
    IndexDescriptor index = table.index(drop.name());
    if (index != null && index.constraint()) {
      String part = editor.names().part("constraint", index.name(), table);
      editor
          .cascadeEffects()
          .runAlter(table.id(), () -> dropKey(table, index, part, drop.cascade()));
      return;
    }
    List<CheckDescriptor> checks =
        table.checks().stream().filter(check -> !check.name().equals(drop.name())).toList();
    List<ForeignKeyDescriptor> keys =
        table.foreignKeys().stream().filter(key -> !key.name().equals(drop.name())).toList();
    if (checks.size() == table.checks().size() && keys.size() == table.foreignKeys().size()) {
      editor.skipOrThrow(drop.ifExists(), noConstraint(table, drop.name()));
      return;
    }
    editor.put(table.withChecks(checks).withForeignKeys(keys));
  }

  /// @param dropped names what the statement drops
  private void dropKey(
      TableDescriptor table, IndexDescriptor index, String dropped, boolean cascade) {
    new DropExecutor(editor).removeForeignKeysTo(table, index, dropped, cascade);
    // Without CASCADE they are checked last, because the statement may add another key.
    if (index.primary() && cascade) {
      new DropExecutor(editor).removeGroupingsBy(table);
    }
    TableDescriptor free = editor.snapshot().table(table.id());
    if (index.primary()) {
      new KeyChanger(editor).drop(free);
    } else {
      new DropExecutor(editor).remove(free, index);
    }
  }
}
