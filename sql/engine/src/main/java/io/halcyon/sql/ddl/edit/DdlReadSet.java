package io.halcyon.sql.ddl.edit;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.KeyBlocks;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Determines the tables whose rows a DDL statement depends on, and which therefore must not be
/// written concurrently.
///
/// The user's privileges on these tables are checked here, before the check of the statement's
/// result. By the time of that check the statement would have blocked other sessions, and its
/// errors could have revealed row contents.
public final class DdlReadSet {
  private final CatalogView view;
  private final PrivilegeChecker user;
  private final Set<Integer> ids = new TreeSet<>();

  private DdlReadSet(CatalogView view, PrivilegeChecker user) {
    this.view = view;
    this.user = user;
  }

  /// Returns the sorted, distinct ids of those tables that exist.
  ///
  /// @throws io.halcyon.sql.error.SqlError 42501 if the user lacks a required privilege on one of
  ///   them
  public static List<Integer> of(Statement statement, CatalogView view, PrivilegeChecker user) {
    DdlReadSet read = new DdlReadSet(view, user);
    switch (statement) {
      case TableStatement.CreateIndex create ->
          read.table(create.table().name(), user::requireOwner);
      case RoutineStatement.CreateTrigger create ->
          read.table(create.table(), id -> user.require(Privilege.TRIGGER, id));
      case TableStatement.CreateTable create when create.partitionOf() != null ->
          read.parent(create.partitionOf().parent());
      case TableStatement.AlterTable alter
          when alter.actions().getFirst() instanceof AlterAction.AttachPartition attach ->
          read.attached(alter.name(), attach);
      case TableStatement.AlterTable alter
          when alter.actions().getFirst() instanceof AlterAction.Simple simple
              && simple.action().equals("DETACH PARTITION") ->
          read.parent(alter.name());
      case TableStatement.AlterTable alter when alter.kind() == ObjectKind.TABLE ->
          read.altered(alter);
      case TableStatement.AlterTable alter when alter.kind() == ObjectKind.DOMAIN ->
          read.domain(alter);
      case MaintenanceStatement.Reindex _ -> {
        TableDescriptor table = targetTable(statement, view);
        if (table != null) {
          user.requireOwner(table.id());
          read.ids.add(table.id());
        }
      }
      case DataStatement.Truncate truncate ->
          truncate
              .tables()
              .forEach(
                  table -> read.table(table.name(), id -> user.requireOn(Privilege.TRUNCATE, id)));
      default -> {
        // The statement depends on no rows.
      }
    }
    return List.copyOf(read.ids);
  }

  /// Returns whether the tables may be read during the statement. PostgreSQL locks them in a mode
  /// below `ACCESS EXCLUSIVE` then.
  public static boolean allowsReaders(Statement statement) {
    return statement instanceof TableStatement.CreateIndex
        || statement instanceof RoutineStatement.CreateTrigger
        || (statement instanceof TableStatement.AlterTable alter
            && alter.kind() == ObjectKind.TABLE
            && alter.actions().stream().allMatch(DdlReadSet::allowsReaders));
  }

  private static boolean allowsReaders(AlterAction action) {
    return switch (action) {
      case AlterAction.AddConstraint add ->
          add.constraint().body() instanceof Constraint.ForeignKey;
      case AlterAction.Simple simple ->
          simple.action().equals("VALIDATE CONSTRAINT") || simple.action().contains(" TRIGGER");
      case AlterAction.ColumnChange change -> change.action().matches("RESET|SET( STATISTICS)?");
      // These parameters replace the table's storage, as `SET TABLESPACE` does.
      case AlterAction.Options set ->
          !Lists.any(
              set.options(),
              option ->
                  option.name().equals(KeyBlocks.PARAMETER)
                      || (option.name().equals(Placement.PARAMETER) && !set.reset()));
      default -> false;
    };
  }

  /// Returns the table whose rows the statement may need to backfill or validate, or null if there
  /// is none.
  public static @Nullable TableDescriptor targetTable(Statement statement, CatalogView view) {
    if (statement instanceof MaintenanceStatement.Reindex reindex
        && reindex.kind().equals("INDEX")) {
      return view.tableOfIndex(reindex.name().parts());
    }
    QualifiedName name =
        switch (statement) {
          case MaintenanceStatement.Reindex reindex -> reindex.name();
          case TableStatement.CreateIndex create -> create.table().name();
          case TableStatement.AlterTable alter when alter.kind() == ObjectKind.TABLE ->
              alter.name();
          default -> null;
        };
    return name != null && view.find(name.parts()) instanceof TableDescriptor table ? table : null;
  }

  private void table(QualifiedName name, IntConsumer allowed) {
    if (view.find(name.parts()) instanceof TableDescriptor table) {
      allowed.accept(table.id());
      addSubtree(table);
    }
  }

  private void addSubtree(TableDescriptor table) {
    view.snapshot().partitions().subtree(table).forEach(each -> ids.add(each.id()));
  }

  /// Adds a table that gains or loses a partition, and its default partition. Other partitions are
  /// unaffected.
  private void parent(QualifiedName name) {
    if (view.find(name.parts()) instanceof TableDescriptor table && table.partitioned()) {
      user.requireOwner(table.id());
      ids.add(table.id());
      Stream.ofNullable(view.snapshot().partitions().scheme(table).defaultPartition())
          .forEach(this::addSubtree);
    }
  }

  private void attached(QualifiedName parent, AlterAction.AttachPartition attach) {
    if (attach.bound() != null) {
      parent(parent);
      table(attach.partition(), user::requireOwner);
      return;
    }
    TableDescriptor table = view.tableOfIndex(attach.partition().parts());
    if (table != null) {
      user.requireOwner(table.id());
      ids.add(table.id());
    }
  }

  private void altered(TableStatement.AlterTable alter) {
    table(alter.name(), user::requireOwner);
    for (AlterAction action : alter.actions()) {
      List<Constraint> constraints =
          switch (action) {
            case AlterAction.AddConstraint(_, Constraint constraint) -> List.of(constraint);
            case AlterAction.AddColumn add -> add.column().constraints();
            default -> List.of();
          };
      for (Constraint constraint : constraints) {
        if (constraint.body() instanceof Constraint.ForeignKey key) {
          table(
              key.table(),
              id ->
                  user.requireOn(
                      Privilege.REFERENCES, id, referenced(key, view.snapshot().table(id))));
        }
      }
    }
  }

  private static List<Integer> referenced(Constraint.ForeignKey key, TableDescriptor parent) {
    return key.referenced().isEmpty()
        ? parent.primary().columns()
        : key.referenced().stream()
            .flatMap(name -> Stream.ofNullable(parent.column(name)))
            .map(ColumnDescriptor::id)
            .toList();
  }

  private void domain(TableStatement.AlterTable alter) {
    boolean checks = alter.actions().stream().anyMatch(AlterAction.AddConstraint.class::isInstance);
    if (view.userType(alter.name().parts()) instanceof DomainDescriptor domain) {
      user.requireOwner(domain.id());
      for (var table : view.snapshot().tablesUsing(domain)) {
        if (checks) {
          // Ownership is required before rows are validated, because an error may quote them.
          user.requireOwner(table.id());
        }
        ids.add(table.id());
      }
    }
  }
}
