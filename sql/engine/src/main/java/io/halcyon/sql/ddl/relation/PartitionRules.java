package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CheckDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// Rejects any DDL after which a partitioned table could not enforce its constraints, or a
/// partition would differ from its parent. Stateless.
public final class PartitionRules {
  private PartitionRules() {}

  public static void validate(CatalogEditor editor, CatalogSnapshot before) {
    CatalogSnapshot after = editor.snapshot();
    for (DescriptorDiff change : DescriptorDiff.between(before, after)) {
      if (!(change.newDescriptor() instanceof TableDescriptor table)
          || (!table.partitioned() && table.partition() == null)) {
        continue;
      }
      if (Lists.any(table.triggers(), each -> each.eachRow() && each.readsTransitions())) {
        throw SqlError.unsupported(
            "a row trigger with transition tables on a partitioned table or a partition");
      }
      if (table.cached()) {
        throw SqlError.unsupported("a cached table that is partitioned or a partition");
      }
      if (table.partitionKey() != null) {
        requireEnforceable(table, table.partitionKey());
      }
      if (table.partition() != null) {
        requireInherited(editor, after.table(table.parent()), table);
      }
      if (change.oldDescriptor() instanceof TableDescriptor was) {
        if (table.partition() != null) {
          requireIndexesKept(after.table(table.parent()), was, table);
        }
        if (!was.columns().equals(table.columns())
            || !PartitionInheritance.parts(was).equals(PartitionInheritance.parts(table))) {
          after
              .partitions()
              .children(table)
              .forEach(child -> requireInherited(editor, table, child));
        }
      }
    }
  }

  /// Each partition enforces uniqueness independently, so equal values must be routed to the same
  /// partition.
  private static void requireEnforceable(TableDescriptor table, PartitionKey key) {
    for (IndexDescriptor index : table.indexes()) {
      if (index.excludes()) {
        throw SqlError.unsupported("an exclusion constraint on a partitioned table");
      }
      if (index.unique()
          && (!index.primary() || table.hasPrimaryKey())
          && Lists.any(
              key.parts(),
              part ->
                  part.column() == 0
                      || !Lists.any(
                          index.parts(),
                          each ->
                              each.column() == part.column()
                                  && each.typeIn(table).equatesLike(part.typeIn(table))))) {
        throw new SqlError(
                SqlState.FEATURE_NOT_SUPPORTED,
                "unique constraint on partitioned table must include all partitioning columns")
            .withDetail(
                "\"%s\" lacks a column of the partition key of \"%s\", or that key has an expression."
                    .formatted(index.name(), table.name()));
      }
    }
  }

  /// @param state the SQLSTATE to raise on a mismatch
  static void requireColumnsOf(TableDescriptor parent, TableDescriptor child, String state) {
    for (ColumnDescriptor own : child.columns()) {
      if (!own.hidden() && parent.column(own.name()) == null) {
        throw new SqlError(
            state,
            "table \"%s\" contains column \"%s\" not found in parent \"%s\""
                .formatted(child.name(), own.name(), parent.name()));
      }
    }
    for (ColumnDescriptor column : Lists.filter(parent.columns(), each -> !each.hidden())) {
      String rule = brokenRule(column, child.column(column.name()));
      if (rule != null) {
        throw new SqlError(
            state,
            "column \"%s\" must %s in partition \"%s\" as in its parent \"%s\""
                .formatted(column.name(), rule, child.name(), parent.name()));
      }
    }
  }

  private static @Nullable String brokenRule(
      ColumnDescriptor column, @Nullable ColumnDescriptor own) {
    if (own == null) {
      return "exist";
    }
    if (own.declaredType() != column.declaredType() || own.modifier() != column.modifier()) {
      return "have the same type";
    }
    if (!own.sqlType().collatesLike(column.sqlType())) {
      return "have the same collation";
    }
    if ((own.generated() == ColumnDescriptor.Generated.STORED)
        != (column.generated() == ColumnDescriptor.Generated.STORED)) {
      return "be generated or not";
    }
    return column.notNull() && !own.notNull() ? "be NOT NULL" : null;
  }

  private static void requireInherited(
      CatalogEditor editor, TableDescriptor parent, TableDescriptor child) {
    requireColumnsOf(parent, child, SqlState.INVALID_TABLE_DEFINITION);
    for (CheckDescriptor check : parent.checks()) {
      if (!Lists.any(
          child.checks(),
          own -> child.inheritedFrom(own.id()) == check.id() && own.name().equals(check.name()))) {
        throw lacking(SqlState.INVALID_TABLE_DEFINITION, "constraint", check.name(), parent, child);
      }
    }
    for (ForeignKeyDescriptor key : parent.foreignKeys()) {
      if (!Lists.any(
          child.foreignKeys(),
          own ->
              child.inheritedFrom(own.id()) == key.id() && own.deferral().equals(key.deferral()))) {
        throw lacking(SqlState.INVALID_TABLE_DEFINITION, "constraint", key.name(), parent, child);
      }
    }
    PartitionInheritance pair = new PartitionInheritance(editor, parent, child.id());
    for (TriggerDescriptor trigger : Lists.filter(parent.triggers(), TriggerDescriptor::eachRow)) {
      if (!Lists.any(
          child.triggers(),
          own ->
              own.equals(
                  trigger
                      .copy(own.id(), pair::column)
                      .with(trigger.name(), own.enabled(), own.comment())))) {
        throw lacking(
            SqlState.DEPENDENT_OBJECTS_STILL_EXIST, "trigger", trigger.name(), parent, child);
      }
    }
  }

  private static void requireIndexesKept(
      TableDescriptor parent, TableDescriptor was, TableDescriptor child) {
    for (IndexDescriptor old :
        Lists.filter(was.indexes(), each -> child.inheritedFrom(each.id()) == 0)) {
      for (IndexDescriptor index : parent.indexes()) {
        if (index.id() == was.inheritedFrom(old.id())) {
          throw lacking(
              index.constraint()
                  ? SqlState.INVALID_TABLE_DEFINITION
                  : SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
              "index",
              index.name(),
              parent,
              child);
        }
      }
    }
  }

  private static SqlError lacking(
      String state, String kind, String name, TableDescriptor parent, TableDescriptor child) {
    return new SqlError(
            state,
            "partition \"%s\" must inherit %s \"%s\" from \"%s\""
                .formatted(child.name(), kind, name, parent.name()))
        .withHint("Change it on the partitioned table, without ONLY.");
  }
}
