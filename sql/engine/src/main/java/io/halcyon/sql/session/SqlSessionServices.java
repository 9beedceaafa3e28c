package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.ClientConnection;
import io.halcyon.sql.context.ClusterActivity;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.context.DateStyle;
import io.halcyon.sql.context.DisplayNames;
import io.halcyon.sql.context.NoticeSink;
import io.halcyon.sql.context.ObjectAccess;
import io.halcyon.sql.context.PartialServices;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.RoleSwitch;
import io.halcyon.sql.context.RoutineScope;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionIdentity;
import io.halcyon.sql.context.SessionResources;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.context.TransactionId;
import io.halcyon.sql.context.TriggerContext;
import io.halcyon.sql.context.UserPrivileges;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.plpgsql.interpreter.FunctionRunner;
import io.halcyon.sql.plpgsql.interpreter.PlpgsqlEnvironment;
import io.halcyon.sql.plpgsql.interpreter.VariableResolver;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.statement.StatementExecutor;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Lsn;
import io.halcyon.sql.value.Vector;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The services that the SQL session, as opposed to the engine, provides to the functions of one
/// statement. It implements them in one object, because every statement creates one. Owned by the
/// session's thread.
final class SqlSessionServices
    implements PartialServices,
        SessionIdentity,
        RoleSwitch,
        SessionSettings,
        NoticeSink,
        ClusterActivity,
        SessionResources,
        RoutineScope {
  private final RoutineSession session;
  private final StatementExecutor engine;
  private final Settings settings;
  private final Identity identity;
  private final SecurityContext securityContext;
  private final Sessions sessions;
  private final Notices notices;
  private final @Nullable VariableResolver variables;
  private @Nullable Map<Integer, SortedSet<Integer>> blockers;
  private @Nullable ClusterLocks locks;

  // The security context in which the statement's functions run.
  private SecurityContext calling;

  SqlSessionServices(
      RoutineSession session,
      StatementExecutor engine,
      Settings settings,
      Identity identity,
      Sessions sessions,
      Notices notices,
      @Nullable VariableResolver variables) {
    this.session = session;
    this.engine = engine;
    this.settings = settings;
    this.identity = identity;
    this.sessions = sessions;
    this.notices = notices;
    this.variables = variables;
    this.securityContext = settings.parsed().securityContext();
    this.calling = securityContext;
  }

  @Override
  public SessionIdentity identity() {
    return this;
  }

  /// Only the engine knows a user's privileges, once it is attached to the statement.
  @Override
  public UserPrivileges privileges() {
    return UserPrivileges.NONE;
  }

  @Override
  public ObjectAccess objectAccess() {
    return ObjectAccess.WITHOUT_LOOKUPS;
  }

  @Override
  public RoleSwitch roleSwitch() {
    return this;
  }

  @Override
  public SessionSettings settings() {
    return this;
  }

  @Override
  public NoticeSink notices() {
    return this;
  }

  @Override
  public DisplayNames displayNames() {
    return engine.lastStatementServices().displayNames();
  }

  @Override
  public ClusterActivity activity() {
    return this;
  }

  @Override
  public SessionResources resources() {
    return this;
  }

  @Override
  public RoutineScope routineScope() {
    return this;
  }

  @Override
  public RecordedInputs inputs() {
    return session.inputs();
  }

  @Override
  public @Nullable CatalogView lastCatalogView() {
    return engine.lastStatementServices().lastCatalogView();
  }

  @Override
  public boolean authenticated() {
    return identity.authenticated();
  }

  @Override
  public int loginRole() {
    return identity.loginRole();
  }

  @Override
  public SecurityContext securityContext() {
    return securityContext;
  }

  @Override
  public AuditAndQuotaHook auditHook() {
    return identity.auditHook();
  }

  @Override
  public int processId() {
    return identity.processId();
  }

  @Override
  public ClientConnection connection() {
    return identity.connection();
  }

  @Override
  public <R> R runAs(String role, SessionContext own, Function<SessionContext, R> work) {
    return settings.runAs(definer(role), () -> work.apply(session.context(null)));
  }

  @Override
  public <R> R confinedTo(String role, SessionContext own, Function<SessionContext, R> work) {
    return settings.runAs(
        definer(role), () -> settings.runAndRestore(() -> work.apply(session.context(null))));
  }

  private SecurityContext definer(String role) {
    return new SecurityContext(role, identity.user(), SecurityContext.Reason.DEFINER);
  }

  @Override
  public @Nullable String find(String name) {
    return settings.find(name);
  }

  @Override
  public DateStyle dateStyle() {
    return settings.parsed().dateStyle();
  }

  @Override
  public String formatForShow(String name, String value) {
    return SettingValues.formatForShow(name, value);
  }

  @Override
  public List<Setting> list() {
    return settings.list();
  }

  @Override
  public String set(String name, @Nullable String value, boolean local) {
    return followingRole(() -> change(name, value, local));
  }

  /// Runs work that may set the role. The statement's later function calls use the new role;
  /// otherwise they would keep privileges that the statement has given up.
  private <R extends @Nullable Object> R followingRole(Supplier<R> work) {
    boolean own = calling.equals(settings.parsed().securityContext());
    R result = work.get();
    if (own) {
      calling = settings.parsed().securityContext();
    }
    return result;
  }

  private String change(String name, @Nullable String value, boolean local) {
    if (local) {
      settings.setLocal(name, value == null ? settings.initial(name) : value);
    } else if (value == null) {
      settings.reset(name);
    } else {
      settings.set(name, value);
    }
    return SettingValues.formatForShow(name, settings.get(name));
  }

  @Override
  public boolean reload() {
    List<String> missing = settings.system().awaitRouters();
    missing.forEach(
        server -> send(new SqlError(SqlState.WARNING, server + " has not confirmed the settings")));
    return missing.isEmpty();
  }

  @Override
  public void send(SqlError notice) {
    notices.add(notice);
  }

  @Override
  public void sendInfo(String message) {
    notices.add("INFO", new SqlError(SqlState.SUCCESSFUL_COMPLETION, message));
  }

  @Override
  public Sessions sessions() {
    return sessions;
  }

  @Override
  public List<Integer> blockers(int processId) {
    if (blockers == null) {
      blockers = sessions.blockers();
    }
    return List.copyOf(blockers.getOrDefault(processId, Collections.emptySortedSet()));
  }

  @Override
  public ClusterLocks clusterLocks() {
    if (locks == null) {
      locks = sessions.locks();
    }
    return locks;
  }

  @Override
  public Lsn currentLsn() {
    return sessions().replicationSlots().current();
  }

  @Override
  public List<NamedCursor> cursors() {
    return session.cursors().list();
  }

  @Override
  public List<NamedStatement> preparedStatements() {
    return session.named().list();
  }

  @Override
  public TransactionId transactionIdHolder() {
    return session.transaction().id();
  }

  @Override
  public @Nullable FunctionDescriptor runningFunction() {
    Routine routine = runningRoutine();
    return routine == null ? null : routine.descriptor();
  }

  @Override
  public @Nullable Routine runningRoutine() {
    return session.callStack().running();
  }

  @Override
  public @Nullable String definerCaller() {
    return session.callStack().definerCaller();
  }

  @Override
  public @Nullable BoundExpression variable(List<String> name, boolean required, Position at) {
    return variables == null ? null : variables.value(name, required, at);
  }

  @Override
  public boolean variablesHideColumns() {
    return variables != null && variables.hideColumns();
  }

  @Override
  public BoundQuery.@Nullable TransitionTable transitionTable(String name) {
    return variables == null ? null : variables.table(name);
  }

  @Override
  public <R extends @Nullable Object> R storing(Supplier<R> work) {
    return session.callStack().<R>storing(work);
  }

  @Override
  public @Nullable String unhandledErrorContext() {
    return session.callStack().unhandledErrorContext();
  }

  @Override
  public @Nullable Vector runBodyForAll(Routine routine, Batch arguments) {
    return calling.equals(settings.parsed().securityContext())
        ? FunctionRunner.runForAll(
            PlpgsqlEnvironment.ofFunction(session, notices::add), routine, arguments)
        : null;
  }

  @Override
  public @Nullable Object runBody(
      Routine routine, @Nullable Object[] arguments, @Nullable TriggerContext triggerContext) {
    Supplier<@Nullable Object> body =
        () ->
            FunctionRunner.run(
                PlpgsqlEnvironment.ofFunction(session, notices::add),
                routine,
                arguments,
                triggerContext);
    String role = triggerContext == null ? null : triggerContext.role();
    SecurityContext wanted = role == null ? calling : definer(role);
    // A cursor's statement may resume inside a later statement that has other privileges.
    return wanted.equals(settings.parsed().securityContext())
        ? this.<@Nullable Object>followingRole(body)
        : settings.<@Nullable Object>runAs(wanted, body);
  }
}
