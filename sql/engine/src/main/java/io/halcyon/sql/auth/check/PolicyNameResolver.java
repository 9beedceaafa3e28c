package io.halcyon.sql.auth.check;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.CustomNames;
import io.halcyon.sql.bound.Policies;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Policy;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Resolves the names in a policy condition as they were resolved at its creation, regardless of
/// the search path. The role to which the policy applies needs privileges on the referenced
/// relations and is subject to their policies, but needs no schema privileges. An instance serves
/// one statement.
///
/// @param dmlChecker the statement's privilege checker
record PolicyNameResolver(
    DmlPrivilegeChecker dmlChecker,
    CatalogView names,
    PrivilegeChecker reader,
    TableDescriptor policed)
    implements Catalog {
  /// Returns the table's policies that apply to the reader.
  static Policies policies(
      TableDescriptor table,
      PrivilegeChecker reader,
      DmlPrivilegeChecker dmlChecker,
      CatalogSnapshot catalog) {
    List<Policies.Rule> rules = new ArrayList<>();
    for (Policy policy : table.security().policies()) {
      if (reader.hasAnyRole(policy.roles())) {
        List<Policies.Written> parts =
            Lists.map(
                policy.conditions(),
                each ->
                    new Policies.Written(
                        new Parser(ParserConfig.DEFAULT).expression(each.text()),
                        new PolicyNameResolver(
                            dmlChecker,
                            SystemTables.viewForStoredSql(catalog)
                                .inside(each.asView(table, catalog)),
                            reader,
                            table),
                        !each.names().isEmpty()));
        rules.add(
            new Policies.Rule(
                policy.name(),
                policy.command(),
                policy.permissive(),
                policy.using() == null ? null : parts.getFirst(),
                parts.isEmpty() ? null : parts.getLast()));
      }
    }
    return new Policies(catalog.described(table), rules);
  }

  /// Fails instead of filtering rows if `row_security` is off. A dump needs all rows or an error.
  ///
  /// @throws SqlError 42501 if `row_security` is off
  static void requireRowSecurityOn(
      TableDescriptor table, PrivilegeChecker reader, SessionContext session) {
    if (PrivilegeChecker.isRowSecurityOn(session)) {
      return;
    }
    SqlError error =
        new SqlError(
            SqlState.INSUFFICIENT_PRIVILEGE,
            "query would be affected by row-level security policy for table \"%s\""
                .formatted(table.name()));
    throw reader.owns(table.id())
        ? error.withHint(
            "To disable the policy for the table's owner, use ALTER TABLE NO FORCE ROW LEVEL SECURITY.")
        : error;
  }

  /// A read of the past would evaluate the policy on the rows of that time, such as a membership
  /// that has since been removed.
  private void requirePresent() {
    if (names.snapshot().present() != null) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "permission denied for table %s as of an earlier time".formatted(policed.name()))
          .withDetail("Its row-level security depends on rows that may have changed since then.");
    }
  }

  private void onCall(int function) {
    if (names.snapshot().present() != null
        && names.snapshot().find(function) instanceof FunctionDescriptor
        && names.snapshot().routines().of(function).reach() != FunctionDescriptor.Reach.NONE) {
      requirePresent();
    }
  }

  @Override
  public @Nullable RelationDescriptor relation(List<String> name) {
    requirePresent();
    return dmlChecker.recordIndirectRead(reader, names.relation(name));
  }

  @Override
  public @Nullable RelationDescriptor relationOfView(long view, List<String> name) {
    return dmlChecker.relationOfView(view, name);
  }

  @Override
  public ColumnUse columnUse(RelationDescriptor relation, long view, Command command) {
    return view == 0
        ? dmlChecker.columnUse(reader, relation, command)
        : dmlChecker.columnUse(relation, view, command);
  }

  @Override
  public <T> T inCommonTable(Object table, Supplier<T> binding) {
    return dmlChecker.inCommonTable(table, binding);
  }

  @Override
  public void readsCommonTable(Object table) {
    dmlChecker.readsCommonTable(table);
  }

  @Override
  public boolean isBarrier(long view) {
    return names.isBarrier(view);
  }

  @Override
  public @Nullable Policies policies(RelationDescriptor table, long view) {
    return dmlChecker.policies(table, view, reader);
  }

  @Override
  public @Nullable Collation collation(List<String> name) {
    return names.collation(name);
  }

  @Override
  public String collationName(int oid) {
    return names.collationName(oid);
  }

  @Override
  public @Nullable Collation defaultCollation() {
    return names.defaultCollation();
  }

  @Override
  public @Nullable SqlType type(List<String> name) {
    return names.type(name);
  }

  @Override
  public List<Function> functions(List<String> name) {
    names.userFunctions(name).forEach(each -> onCall(each.id()));
    names.userFunctions(name).stream().findFirst().ifPresent(dmlChecker::recordCall);
    return names.functions(name);
  }

  @Override
  public void aggregated(Function aggregate) {
    dmlChecker.aggregated(aggregate);
  }

  @Override
  public List<Operator> operators(List<String> schema, String symbol, boolean prefix) {
    return names.operators(schema, symbol, prefix);
  }

  @Override
  public CustomNames customNames() {
    return names.customNames((object, _) -> object.needs().forEach(this::onCall));
  }

  @Override
  public boolean hasSchema(String name) {
    return names.hasSchema(name);
  }

  @Override
  public @Nullable String partName(IdName part) {
    return names.partName(part);
  }
}
