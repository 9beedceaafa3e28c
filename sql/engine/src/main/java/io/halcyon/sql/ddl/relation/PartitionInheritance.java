package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DefaultObjectNames;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.routine.TriggerDdlExecutor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemTables;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives a partition its parent's indexes, checks, foreign keys and row triggers, and keeps them in
/// sync. A statement changes only the table that it names; {@link #propagate} derives the
/// partitions' changes from the result.
///
/// @param id the id of the partition
public record PartitionInheritance(CatalogEditor editor, TableDescriptor parent, int id) {
  /// Propagates a statement's changes from partitioned tables to their partitions.
  public static void propagate(CatalogEditor editor, Statement statement, CatalogSnapshot before) {
    boolean only =
        switch (statement) {
          case TableStatement.AlterTable alter ->
              alter.only() && !(alter.actions().getFirst() instanceof AlterAction.AttachPartition);
          case TableStatement.CreateIndex create -> create.table().only();
          default -> false;
        };
    for (DescriptorDiff change : DescriptorDiff.between(before, editor.snapshot())) {
      if (change.oldDescriptor() instanceof TableDescriptor was
          && was.partitioned()
          && change.newDescriptor() != null) {
        editor.transaction().catalogChanged();
        // Privileges on the parent are checked with the statement's own change.
        editor.cascadeEffects().run(_ -> {}, () -> propagate(editor, was, before, only));
      }
    }
  }

  private static void propagate(
      CatalogEditor editor, TableDescriptor was, CatalogSnapshot before, boolean only) {
    TableDescriptor table = editor.snapshot().table(was.id());
    if (parts(was).equals(parts(table))) {
      return;
    }
    List<TableDescriptor> children = editor.snapshot().partitions().children(table);
    if (only && !children.isEmpty()) {
      new PartitionIndexes(editor).invalidateNew(was);
    }
    for (TableDescriptor child : children) {
      PartitionInheritance inheritance = new PartitionInheritance(editor, table, child.id());
      inheritance.follow(was, only);
      if (!only) {
        inheritance.inherit(index -> !Lists.any(was.indexes(), old -> old.id() == index.id()));
      }
      if (before.find(child.id()) instanceof TableDescriptor old && old.partitioned()) {
        propagate(editor, old, before, only);
      }
    }
  }

  static List<Object> parts(TableDescriptor table) {
    return List.of(table.indexes(), table.checks(), table.foreignKeys(), table.triggers());
  }

  private TableDescriptor child() {
    return editor.snapshot().table(id);
  }

  private int counterpart(int ofParent) {
    return Objects.requireNonNull(child().partition()).counterpart(ofParent);
  }

  /// Maps the id of a column from the parent to the partition.
  int column(int ofParent) {
    return ObjectLookup.requireColumn(child(), parent.columnById(ofParent).name()).id();
  }

  /// Returns a normalized form that is equal for expressions that differ only in spelling.
  BoundExpression meaning(String text) {
    return Comparison.subject(
        RowExpressions.over(
                SystemTables.viewForStoredSql(editor.snapshot()),
                SessionContext.FOR_TEXTS,
                child().relation(""))
            .bind(StoredSql.parse(text)));
  }

  /// Adds the parent's objects that the partition lacks, or links equivalent objects that it
  /// already has.
  ///
  /// @param indexes selects the parent's indexes to inherit; one created `ON ONLY` the parent is
  ///   not inherited
  void inherit(Predicate<IndexDescriptor> indexes) {
    for (IndexDescriptor index : Lists.filter(parent.indexes(), indexes)) {
      if ((!index.primary() || parent.hasPrimaryKey()) && counterpart(index.id()) == 0) {
        new PartitionIndexes(editor).inherit(this, index);
      }
    }
    Lists.filter(parent.checks(), each -> counterpart(each.id()) == 0).forEach(this::inheritCheck);
    Lists.filter(parent.foreignKeys(), each -> counterpart(each.id()) == 0)
        .forEach(this::inheritKey);
    for (TriggerDescriptor trigger : parent.triggers()) {
      if (trigger.eachRow() && counterpart(trigger.id()) == 0) {
        putTrigger(null, trigger.copy(editor.newId(), this::column), trigger);
      }
    }
  }

  /// @throws SqlError 42804 unless the table has the parent's checks already
  void requireChecks() {
    for (CheckDescriptor check : parent.checks()) {
      if (equalCheck(check) == null) {
        throw new SqlError(
            SqlState.DATATYPE_MISMATCH,
            "child table is missing constraint \"%s\", or defines it differently"
                .formatted(check.name()));
      }
    }
  }

  private @Nullable CheckDescriptor equalCheck(CheckDescriptor check) {
    return child().checks().stream()
        .filter(own ->
            own.name().equals(check.name())
                && (own.validated() || !check.validated())
                && meaning(own.condition()).equals(meaning(check.condition())))
        .findAny()
        .orElse(null);
  }

  private void inheritCheck(CheckDescriptor check) {
    CheckDescriptor own = equalCheck(check);
    TableDescriptor table = child();
    if (own == null) {
      own =
          new CheckDescriptor(
              editor.newId(),
              check.name(),
              check.condition(),
              check.validated(),
              check.columns() == null ? null : Lists.map(check.columns(), this::column));
      table = table.withChecks(appended(table.checks(), own));
    }
    editor.put(table.inheriting(own.id(), check.id()));
  }

  private void inheritKey(ForeignKeyDescriptor key) {
    TableDescriptor table = child();
    for (ForeignKeyDescriptor own : table.foreignKeys()) {
      if (table.inheritedFrom(own.id()) == 0
          && own.equals(key.copy(own.id(), this::column).named(own.name()))) {
        editor.put(table.inheriting(own.id(), key.id()));
        return;
      }
    }
    String name =
        table.constraint(key.name()) == null
            ? key.name()
            : DefaultObjectNames.constraint(
                Lists.map(table.foreignKeys(), ForeignKeyDescriptor::name),
                table.name(),
                Lists.map(key.columns(), each -> parent.columnById(each).name()),
                "fkey");
    ForeignKeyDescriptor own = key.copy(editor.newId(), this::column).named(name);
    editor.put(
        table.withForeignKeys(appended(table.foreignKeys(), own)).inheriting(own.id(), key.id()));
  }

  private void putTrigger(
      @Nullable TriggerDescriptor old, TriggerDescriptor own, TriggerDescriptor ofParent) {
    if (Lists.any(
        child().triggers(), each -> each.name().equals(own.name()) && each.id() != own.id())) {
      throw TriggerDdlExecutor.duplicateTrigger(own.name(), child());
    }
    editor.put(child().replacing(old, own).inheriting(own.id(), ofParent.id()));
  }

  public static <T> List<T> appended(List<T> list, T last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }

  /// Drops or changes the partition's inherited objects to match the parent's.
  private void follow(TableDescriptor was, boolean only) {
    TableDescriptor table = child();
    var _ = editor.rewritePlanFor(table);
    TableDescriptor changed =
        table
            .withChecks(
                followed(
                    table.checks(),
                    parent.checks(),
                    CheckDescriptor::id,
                    (own, source) -> (source.validated() ? own.valid() : own).named(source.name())))
            .withForeignKeys(
                followed(
                    table.foreignKeys(),
                    parent.foreignKeys(),
                    ForeignKeyDescriptor::id,
                    (own, source) ->
                        was.foreignKeys().contains(source)
                            ? own
                            : source.copy(own.id(), this::column).named(own.name())));
    if (!changed.equals(table)) {
      editor.put(changed);
    }
    for (TriggerDescriptor old :
        Lists.filter(was.triggers(), each -> !parent.triggers().contains(each))) {
      Lists.filter(table.triggers(), own -> table.inheritedFrom(own.id()) == old.id())
          .forEach(own -> followTrigger(own, old, only));
    }
    for (IndexDescriptor own : table.indexes()) {
      int source = table.inheritedFrom(own.id());
      if (source != 0 && !Lists.any(parent.indexes(), each -> each.id() == source)) {
        new PartitionIndexes(editor).drop(id, own.number());
      }
    }
  }

  private <T> List<T> followed(
      List<T> objects, List<T> ofParent, ToIntFunction<T> ids, BiFunction<T, T, T> change) {
    return objects.stream()
        .flatMap(own -> {
          int source = child().inheritedFrom(ids.applyAsInt(own));
          return source == 0
              ? Stream.of(own)
              : ofParent.stream()
                  .filter(each -> ids.applyAsInt(each) == source)
                  .map(each -> change.apply(own, each));
        })
        .toList();
  }

  private void followTrigger(TriggerDescriptor own, TriggerDescriptor old, boolean only) {
    TriggerDescriptor source =
        parent.triggers().stream()
            .filter(each -> each.id() == old.id() && each.eachRow())
            .findAny()
            .orElse(null);
    if (source == null) {
      editor.put(child().replacing(own, null));
      return;
    }
    boolean enabled =
        (only || source.enabled() == old.enabled()) ? own.enabled() : source.enabled();
    putTrigger(
        own,
        source.copy(own.id(), this::column).with(source.name(), enabled, own.comment()),
        source);
  }
}
