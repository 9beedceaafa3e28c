package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.auth.role.RoleChanges;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.catalog.CatalogLookups;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.Policy.Condition;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RowSecurity;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.dependency.DependentPolicies;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.reference.TextResolver;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Executes DDL for row-level security (docs/internals/catalog-and-ddl.md#row-level-security).
public record PolicyDdlExecutor(CatalogEditor editor) {
  /// @param action the `ALTER TABLE` action, such as `NO FORCE ROW LEVEL SECURITY`
  public void setRowSecurity(TableDescriptor table, String action) {
    requirePermanent(table);
    RowSecurity old = table.security();
    boolean ofForce = action.contains("FORCE");
    editor.put(
        table.secured(
            new RowSecurity(
                ofForce ? old.enabled() : action.startsWith("ENABLE"),
                ofForce ? action.startsWith("FORCE") : old.forced(),
                old.policies())));
  }

  /// Rejects a temporary table. Only its own session sees it, and that session has all privileges
  /// on it under any role.
  private static void requirePermanent(TableDescriptor table) {
    if (table.temporary()) {
      throw SqlError.unsupported("row-level security of a temporary table");
    }
  }

  public String create(RoutineStatement.CreatePolicy create) {
    Command command = Command.valueOf(create.command());
    requireClausesAllowed(command, create.using(), create.check());
    TableDescriptor table = table(create.table());
    requirePermanent(table);
    requireFree(table, create.name());
    new DependentPolicies(editor)
        .replace(
            table,
            null,
            new Policy(
                editor.newId(),
                create.name(),
                command,
                create.permissive(),
                roles(create.roles(), List.of(RoleDescriptor.PUBLIC.id())),
                condition(create.using(), table, null),
                condition(create.check(), table, null),
                null));
    return "CREATE POLICY";
  }

  public String alter(RoutineStatement.AlterPolicy alter) {
    TableDescriptor table = table(alter.table());
    Policy old = existing(table, alter.name());
    requireClausesAllowed(old.command(), alter.using(), alter.check());
    new DependentPolicies(editor)
        .replace(
            table,
            old,
            old.with(
                roles(alter.roles(), old.roles()),
                condition(alter.using(), table, old.using()),
                condition(alter.check(), table, old.check())));
    return "ALTER POLICY";
  }

  public String drop(ObjectStatement.Drop drop) {
    ObjectRef.OnTable named = (ObjectRef.OnTable) drop.objects().getFirst();
    if (editor.view().find(named.table().parts()) == null) {
      editor.skipOrThrow(drop.ifExists(), DdlErrors.undefinedRelation(named.table()));
    } else if (table(named.table()).security().policy(named.name()) == null) {
      editor.skipOrThrow(drop.ifExists(), missing(table(named.table()), named.name()));
    } else {
      change(named, _ -> null);
    }
    return "DROP POLICY";
  }

  public String rename(ObjectStatement.Rename rename) {
    ObjectRef.OnTable named = (ObjectRef.OnTable) rename.object();
    requireFree(table(named.table()), rename.newName());
    change(named, old -> old.named(rename.newName(), old.comment()));
    return "ALTER POLICY";
  }

  public String comment(ObjectStatement.Comment comment) {
    change((ObjectRef.OnTable) comment.target(), old -> old.named(old.name(), comment.text()));
    return "COMMENT";
  }

  /// Removes roles from all policies, for `DROP OWNED`. A policy with no role left is dropped.
  public void removeRoles(List<RoleSpec> leaving) {
    List<Integer> gone = roles(leaving, List.of());
    CatalogLookups lookups = editor.snapshot().lookups();
    for (TableDescriptor table :
        gone.stream()
            .flatMap(role -> lookups.tablesWithPoliciesFor(role).stream())
            .distinct()
            .toList()) {
      for (Policy policy : table.security().policies()) {
        List<Integer> left = Lists.filter(policy.roles(), role -> !gone.contains(role));
        if (left.size() < policy.roles().size()) {
          new DependentPolicies(editor)
              .replace(
                  editor.snapshot().table(table.id()),
                  policy,
                  left.isEmpty() ? null : policy.with(left, policy.using(), policy.check()));
        }
      }
    }
  }

  private TableDescriptor table(QualifiedName name) {
    TableDescriptor table = ObjectLookup.table(editor.view(), name);
    editor.privilegeChecker().requireOwner(table.id());
    return table;
  }

  private void change(ObjectRef.OnTable named, Function<Policy, @Nullable Policy> change) {
    TableDescriptor table = table(named.table());
    Policy old = existing(table, named.name());
    new DependentPolicies(editor).replace(table, old, change.apply(old));
  }

  private static Policy existing(TableDescriptor table, String name) {
    Policy found = table.security().policy(name);
    if (found == null) {
      throw missing(table, name);
    }
    return found;
  }

  private static SqlError missing(TableDescriptor table, String name) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT,
        "policy \"%s\" for table \"%s\" does not exist".formatted(name, table.name()));
  }

  private static void requireFree(TableDescriptor table, String name) {
    if (table.security().policy(name) != null) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "policy \"%s\" for table \"%s\" already exists".formatted(name, table.name()));
    }
  }

  private static void requireClausesAllowed(
      Command command, @Nullable Expression using, @Nullable Expression check) {
    if (check != null && (command == Command.SELECT || command == Command.DELETE)) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "WITH CHECK cannot be applied to SELECT or DELETE");
    }
    if (using != null && command == Command.INSERT) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "only WITH CHECK expression allowed for INSERT");
    }
  }

  private List<Integer> roles(List<RoleSpec> named, List<Integer> otherwise) {
    List<Integer> ids =
        named.stream()
            .map(spec -> RoleChanges.role(editor.snapshot(), editor.session(), spec).id())
            .distinct()
            .toList();
    if (ids.contains(RoleDescriptor.PUBLIC.id())) {
      return List.of(RoleDescriptor.PUBLIC.id());
    }
    return ids.isEmpty() ? otherwise : ids;
  }

  private @Nullable Condition condition(
      @Nullable Expression written, TableDescriptor table, @Nullable Condition otherwise) {
    if (written == null) {
      return otherwise;
    }
    DmlPrivilegeChecker dmlChecker =
        new DmlPrivilegeChecker(editor.view(), editor.session()).withoutPolicies();
    bind(written, table, dmlChecker);
    if (dmlChecker.readsTemporary()) {
      throw SqlError.unsupported("a policy that reads a temporary table", written.at());
    }
    String text =
        TextResolver.expression(
            written,
            editor.view(),
            (names, each) ->
                bind(
                    each,
                    table,
                    new DmlPrivilegeChecker(names, editor.session()).withoutPolicies()));
    return Condition.reading(text, dmlChecker.relations(), editor.snapshot());
  }

  private void bind(Expression condition, TableDescriptor table, DmlPrivilegeChecker names) {
    var _ =
        RowExpressions.ofPolicy(names, editor.session(), editor.snapshot().described(table))
            .condition(condition, "POLICY");
  }
}
