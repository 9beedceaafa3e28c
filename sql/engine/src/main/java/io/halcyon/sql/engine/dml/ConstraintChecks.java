package io.halcyon.sql.engine.dml;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Deferrable;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.statement.CommitActions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks deferred constraints as if in a separate statement, which may fire triggers. Owned by the
/// session's thread.
///
/// @param sessionContext the context as the SQL session supplied it
/// @param engineContext the same context with the engine's services
public record ConstraintChecks(
    EngineTransaction transaction, SessionContext sessionContext, SessionContext engineContext) {
  /// Checks all deferred constraints before the commit.
  public void checkAllDeferred() {
    run(transaction.tableModifier()::beforeCommit);
  }

  /// See {@link CommitActions#setConstraints}.
  public void set(List<List<String>> names, boolean deferred) {
    List<Integer> ids =
        names.isEmpty()
            ? null
            : resolveNames(
                names,
                deferred,
                transaction.confirmedSnapshot(),
                transaction.view(sessionContext).searchPath());
    transaction.statementStack().requireWritesAllowed();
    run(context -> transaction.tableModifier().setConstraints(ids, deferred, context));
  }

  private void run(Consumer<EvaluationContext> checks) {
    transaction
        .statementStack()
        .runFiringTriggers(
            sessionContext, () -> checks.accept(Executor.contextWithoutTables(engineContext)));
  }

  /// Resolves names to the ids of deferrable constraints as `SET CONSTRAINTS` does: a name matches
  /// all constraints so named in the first schema of the search path that has one.
  ///
  /// @param searchPath the schemas to search for an unqualified name
  /// @throws SqlError if a name matches nothing, or a constraint to defer is not deferrable
  private static List<Integer> resolveNames(
      List<List<String>> names,
      boolean deferred,
      CatalogSnapshot catalog,
      List<String> searchPath) {
    List<Integer> found = new ArrayList<>();
    for (List<String> name : names) {
      List<String> schemas = name.size() == 1 ? searchPath : List.of(name.get(name.size() - 2));
      if (name.size() > 1 && catalog.schema(schemas.getFirst()) == null) {
        throw new SqlError(
            SqlState.INVALID_SCHEMA_NAME,
            "schema \"%s\" does not exist".formatted(schemas.getFirst()));
      }
      boolean any = false;
      for (String schema : schemas) {
        if (!any) {
          any = collectInSchema(catalog.schema(schema), name.getLast(), deferred, catalog, found);
        }
      }
      if (!any) {
        throw new SqlError(
            SqlState.UNDEFINED_OBJECT,
            "constraint \"%s\" does not exist".formatted(name.getLast()));
      }
    }
    return found;
  }

  private static boolean collectInSchema(
      @Nullable SchemaDescriptor schema,
      String name,
      boolean deferred,
      CatalogSnapshot catalog,
      List<Integer> found) {
    boolean any = false;
    boolean fixed = false;
    for (var descriptor : catalog.all()) {
      if (schema == null
          || !(descriptor instanceof TableDescriptor table)
          || table.schema() != schema.id()) {
        continue;
      }
      List<Deferrable> constraints = new ArrayList<>(table.foreignKeys());
      constraints.addAll(Lists.filter(table.indexes(), IndexDescriptor::constraint));
      constraints.addAll(Lists.filter(table.triggers(), TriggerDescriptor::constraint));
      for (Deferrable each : Lists.filter(constraints, each -> each.name().equals(name))) {
        any = true;
        fixed |= !each.deferrable();
        if (each.deferrable()) {
          catalog
              .partitions()
              .subtree(table)
              .forEach(member ->
                  found.add(catalog.partitions().counterpart(member, table.id(), each.id())));
        }
      }
      boolean other = table.checks().stream().anyMatch(check -> check.name().equals(name));
      any |= other;
      fixed |= other;
    }
    if (fixed && deferred) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "constraint \"%s\" is not deferrable".formatted(name));
    }
    return any;
  }
}
