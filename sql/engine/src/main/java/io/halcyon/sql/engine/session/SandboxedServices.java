package io.halcyon.sql.engine.session;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.RecordedSetting;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.DateStyle;
import io.halcyon.sql.context.DisplayNames;
import io.halcyon.sql.context.FixedIdentity;
import io.halcyon.sql.context.FunctionCalls;
import io.halcyon.sql.context.NameLookup;
import io.halcyon.sql.context.ObjectAccess;
import io.halcyon.sql.context.ObjectDefinitions;
import io.halcyon.sql.context.PartialServices;
import io.halcyon.sql.context.RoleSwitch;
import io.halcyon.sql.context.RoutineScope;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionIdentity;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.context.UserPrivileges;
import io.halcyon.sql.engine.services.CatalogDefinitions;
import io.halcyon.sql.engine.services.CatalogNameLookup;
import io.halcyon.sql.engine.services.CatalogObjectAccess;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DeparsedNames;
import io.halcyon.sql.settings.FixedSettings;
import io.halcyon.sql.settings.ReadOnlySettings;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The services of a statement in a sandboxed function: name resolution, calls of other functions,
/// and the state of the enclosing function. It has what the catalog grants to its user, but never
/// the privileges of a superuser. Owned by one thread.
///
/// @param context the statement's context, with the services of the function's session
record SandboxedServices(CatalogSnapshot catalog, FixedSettings fixed, SessionContext context)
    implements PartialServices, ReadOnlySettings, FunctionCalls {
  @Override
  public SessionIdentity identity() {
    return FixedIdentity.AUTHENTICATED;
  }

  @Override
  public UserPrivileges privileges() {
    return UserPrivileges.NONE;
  }

  @Override
  public ObjectAccess objectAccess() {
    return new CatalogObjectAccess(this::lastCatalogView);
  }

  @Override
  public RoleSwitch roleSwitch() {
    return RoleSwitch.NONE;
  }

  @Override
  public SessionSettings settings() {
    return this;
  }

  @Override
  public NameLookup nameLookup() {
    return new CatalogNameLookup(this::lastCatalogView);
  }

  @Override
  public DisplayNames displayNames() {
    return new DeparsedNames(this::lastCatalogView);
  }

  @Override
  public ObjectDefinitions definitions() {
    return new CatalogDefinitions(this::lastCatalogView);
  }

  @Override
  public RoutineScope routineScope() {
    return context.services().routineScope();
  }

  @Override
  public FunctionCalls functions() {
    return this;
  }

  @Override
  public CatalogView lastCatalogView() {
    return new CatalogView(catalog, context.searchPath(), SystemTables.byName()).sealed();
  }

  @Override
  public @Nullable String find(String name) {
    if (fixed.has(name)) {
      return context.services().settings().find(name);
    }
    // Earlier releases have computed entries without these two, even if a function set them.
    if (name.equalsIgnoreCase(DateStyle.SETTING)) {
      return DateStyle.ISO.with(context.dateOrder());
    }
    return name.equals(QuotedName.QUOTE_ALL) ? "off" : context.services().settings().find(name);
  }

  @Override
  public @Nullable Object call(
      int function,
      List<SqlType> types,
      @Nullable Object[] arguments,
      @Nullable TriggerContext triggerContext) {
    try {
      PrivilegeChecker.of(catalog, context.user()).require(Privilege.EXECUTE, function);
    } catch (SqlError e) {
      // A key must not change with the privileges of the table's owner.
      throw e.from(SqlError.Origin.REFUSAL);
    }
    return routineScope().runBody(catalog.routines().of(function).taking(types), arguments, null);
  }

  @Override
  public @Nullable Vector callForAll(int function, List<SqlType> types, Batch arguments) {
    return null;
  }

  @Override
  public SessionContext sandboxFor(
      TableDescriptor table, @Nullable List<RecordedSetting> settings) {
    throw SandboxedExecutor.notAllowed("change tables");
  }

  @Override
  public int triggerDepth() {
    return 0;
  }
}
