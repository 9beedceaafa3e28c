package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.DdlExecutor;
import io.halcyon.sql.ddl.storage.TableColocation;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.printer.Printer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs `SET TABLESPACE` of a database or a partitioned table, or the latter's change of placement.
/// One transaction would block all writers until the last row has moved, so each table moves in its
/// own online job. The statement itself then runs as a last job, which finds only tables that were
/// created meanwhile.
///
/// @param catalog the affected database's view of the catalog before the statement
/// @param subject the database or the partitioned table
/// @param tables the tables to move, without partitioned parents
/// @param action the action of `ALTER TABLE` that moves one of them
public record TablespaceMove(
    CatalogSnapshot catalog, Descriptor subject, List<TableDescriptor> tables, String action) {
  /// Returns the move that a statement has made in a transaction's catalog; null if it has made
  /// none.
  public static @Nullable TablespaceMove of(
      Statement statement,
      CatalogSnapshot before,
      CatalogSnapshot after,
      DdlExecutor.DdlResult changed) {
    if (statement instanceof ObjectStatement.AlterDatabase alter) {
      DatabaseDescriptor database = before.requireDatabase(alter.name());
      int from = before.tablespaces().groupOf(database);
      int to = after.tablespaces().groupOf(after.requireDatabase(alter.name()));
      CatalogSnapshot inside = before.in(database.id());
      return from == to
          ? null
          : new TablespaceMove(
              inside,
              database,
              leaves(inside.tablespaces().tablesIn(from)),
              "SET TABLESPACE " + QuotedName.of(after.tablespaces().nameOf(to)));
    }
    if (statement instanceof TableStatement.AlterTable alter
        && alter.actions().size() == 1
        && !changed.several().isEmpty()) {
      String action = moveIn(alter.actions().getFirst());
      List<TableDescriptor> moved =
          Lists.map(changed.several(), backfill -> backfill.before().table());
      return action == null
          ? null
          : new TablespaceMove(before, moved.getFirst(), leaves(moved), action);
    }
    return null;
  }

  /// Returns the text of an action that moves rows; null for any other.
  private static @Nullable String moveIn(AlterAction action) {
    return switch (action) {
      case AlterAction.Simple simple when simple.action().equals("SET TABLESPACE") ->
          "SET TABLESPACE " + QuotedName.of(Objects.requireNonNull(simple.name()).last());
      case AlterAction.Options set when !set.reset() -> {
        Placement.Mode mode = TableColocation.declared(set.options());
        yield mode == null ? null : "SET (%s = %s)".formatted(Placement.PARAMETER, mode.word());
      }
      default -> null;
    };
  }

  private static List<TableDescriptor> leaves(List<TableDescriptor> tables) {
    return Lists.filter(tables, table -> !table.partitioned());
  }

  /// Checks that the move can run inside the statement's transaction.
  public void requireTransactional() {
    if (subject instanceof DatabaseDescriptor) {
      throw new SqlError(
          SqlState.ACTIVE_SQL_TRANSACTION,
          "ALTER DATABASE SET TABLESPACE cannot run inside a transaction block");
    }
  }

  /// Runs the jobs. If one fails, running the statement again continues with the remaining tables.
  public void run(
      Jobs jobs, Statement statement, SessionContext session, BooleanSupplier cancelled) {
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    tables.forEach(table -> user.requireOwner(table.id()));
    Job.Submitter submitter = Job.Submitter.of(session, catalog, catalog.database().id());
    for (TableDescriptor table : tables) {
      String name = QuotedName.joined(List.of(catalog.schemaName(table.schema()), table.name()));
      String move = "ALTER TABLE IF EXISTS %s %s".formatted(name, action);
      jobs.run(move, table, Set.of(table.id()), submitter, cancelled);
    }
    jobs.run(Printer.print(statement), subject, Set.of(subject.id()), submitter, cancelled);
  }
}
