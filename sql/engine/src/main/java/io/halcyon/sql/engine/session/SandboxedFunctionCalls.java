package io.halcyon.sql.engine.session;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RecordedSetting;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.FixedIdentity;
import io.halcyon.sql.context.FunctionCalls;
import io.halcyon.sql.context.ObjectAccess;
import io.halcyon.sql.context.PartialServices;
import io.halcyon.sql.context.RoleSwitch;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionIdentity;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.context.UserPrivileges;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.session.Identity;
import io.halcyon.sql.session.RoutineSession;
import io.halcyon.sql.settings.FixedSettings;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.table.key.SettingAnalyzer;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Calls user-defined functions for an index or a partition key, in sandboxed sessions that can
/// access only a catalog. The sessions run as the table's owner with the key's settings, and
/// resolve names in the function's schema, then in `public`
/// (docs/internals/catalog-and-ddl.md#stored-expressions). Owned by one thread.
public final class SandboxedFunctionCalls implements PartialServices, FunctionCalls, ObjectAccess {
  private final CatalogSnapshot catalog;
  private final TableDescriptor table;
  private final FixedSettings settings;
  private final SandboxedExecutor engine;
  // The sessions by function id.
  private final Map<Integer, RoutineSession> sessions = new HashMap<>();

  private SandboxedFunctionCalls(
      CatalogSnapshot catalog,
      TableDescriptor table,
      FixedSettings settings,
      Supplier<MemoryBudget> memory) {
    this.settings = settings;
    this.catalog = catalog;
    this.table = table;
    this.engine = new SandboxedExecutor(catalog, settings, memory);
  }

  /// @param memory opens memory budgets, which also report cancellation
  public static SessionContext of(
      CatalogSnapshot catalog, TableDescriptor table, Supplier<MemoryBudget> memory) {
    return of(catalog, table, FixedSettings.DEFAULTS, memory);
  }

  public static SessionContext of(
      CatalogSnapshot catalog,
      TableDescriptor table,
      FixedSettings settings,
      Supplier<MemoryBudget> memory) {
    return settings.context().with(new SandboxedFunctionCalls(catalog, table, settings, memory));
  }

  @Override
  public SessionSettings settings() {
    return settings;
  }

  @Override
  public SessionIdentity identity() {
    return FixedIdentity.UNAUTHENTICATED;
  }

  @Override
  public UserPrivileges privileges() {
    return UserPrivileges.NONE;
  }

  @Override
  public ObjectAccess objectAccess() {
    return this;
  }

  @Override
  public RoleSwitch roleSwitch() {
    return RoleSwitch.NONE;
  }

  @Override
  public FunctionCalls functions() {
    return this;
  }

  @Override
  public CatalogView lastCatalogView() {
    return SystemTables.viewForStoredSql(catalog);
  }

  @Override
  public @Nullable Vector callForAll(int function, List<SqlType> types, Batch arguments) {
    return null;
  }

  @Override
  public SessionContext sandboxFor(TableDescriptor same, @Nullable List<RecordedSetting> recorded) {
    return of(catalog, same, new FixedSettings(recorded), engine::memory);
  }

  @Override
  public int triggerDepth() {
    return 0;
  }

  /// Passes, because the result of a stored expression must not depend on a user.
  @Override
  public void requireUsage(String schema, SessionContext session) {}

  @Override
  public boolean isRowSecurityActive(long relation, SessionContext session) {
    return false;
  }

  /// No function is running yet that could distrust the cast, which runs in the sandbox too.
  @Override
  public boolean appliesCast(int cast, SessionContext session) {
    return true;
  }

  @Override
  public @Nullable Object call(
      int function,
      List<SqlType> types,
      @Nullable Object[] arguments,
      @Nullable TriggerContext triggerContext) {
    RoutineSession session = sessions.computeIfAbsent(function, this::open);
    try {
      SessionServices services = engine.withServices(session.context()).services();
      return services
          .routineScope()
          .<@Nullable Object>storing(
              () -> services.functions().call(function, types, arguments, null));
    } finally {
      // Roll back any SET that the function ran.
      session.rollBackSettings();
    }
  }

  private RoutineSession open(int function) {
    FunctionDescriptor descriptor = catalog.routines().of(function).descriptor();
    PrivilegeChecker.ofOwner(catalog, table.id()).require(Privilege.USAGE, descriptor.schema());
    String owner = catalog.callerFor(table.id(), function).name();
    DatabaseDescriptor database = catalog.database();
    Map<String, String> values = new HashMap<>(settings.values());
    values.put(
        "search_path",
        String.join(", ", Lists.map(SettingAnalyzer.pathFor(descriptor, catalog), QuotedName::of)));
    return RoutineSession.withoutStorage(
        engine,
        () -> {
          throw SandboxedExecutor.notAllowed("do anything but queries");
        },
        new Settings(owner, values),
        new Identity(owner, database.name(), database.id(), 0, true, AuditAndQuotaHook.NONE));
  }
}
