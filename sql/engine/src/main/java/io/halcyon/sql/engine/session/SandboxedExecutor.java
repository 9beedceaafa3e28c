package io.halcyon.sql.engine.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.auth.audit.SessionAudit;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.context.FixedIdentity;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionSettings;
import io.halcyon.sql.context.SessionlessServices;
import io.halcyon.sql.ddl.expression.ScannedRelations;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.prepare.RepeatableFunctions;
import io.halcyon.sql.engine.prepare.SimpleExpression;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.settings.FixedSettings;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.statement.StatementExecutor;
import io.halcyon.sql.statement.TypedValue;
import io.halcyon.sql.table.key.SettingAnalyzer;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The executor of {@link SandboxedFunctionCalls}. It runs only queries whose results depend on
/// nothing but their text, and rejects all other statements. It therefore has no transaction and
/// nothing to roll back. Owned by one thread.
final class SandboxedExecutor implements StatementExecutor {
  private final SessionAudit audit = new SessionAudit();

  /// The errors of binding that may be due to the sandbox's role and search path.
  private static final Set<String> OF_SANDBOX =
      Set.of(
          SqlState.INSUFFICIENT_PRIVILEGE,
          SqlState.UNDEFINED_TABLE,
          SqlState.UNDEFINED_FUNCTION,
          SqlState.UNDEFINED_OBJECT);

  private final CatalogSnapshot catalog;
  private final FixedSettings settings;
  private final SessionServices services;
  private final Supplier<MemoryBudget> memory;

  SandboxedExecutor(
      CatalogSnapshot catalog, FixedSettings settings, Supplier<MemoryBudget> memory) {
    this.settings = settings;
    this.catalog = catalog;
    this.services = new SessionlessServices(FixedIdentity.UNAUTHENTICATED, SessionSettings.NONE);
    this.memory = memory;
  }

  static SqlError notAllowed(String what) {
    return new SqlError(
            SqlState.FEATURE_NOT_SUPPORTED,
            "a function in an index or a partition key cannot " + what)
        .withDetail("The function must be immutable.")
        .withHint("Index a column that a trigger fills.");
  }

  /// Returns a statement's context with the sandbox's services.
  SessionContext withServices(SessionContext sessionContext) {
    return sessionContext.with(new SandboxedServices(catalog, settings, sessionContext));
  }

  @Override
  public Prepared prepare(
      Statement statement, List<SqlType> declared, SessionContext sessionContext) {
    try {
      return bind(statement, declared, sessionContext);
    } catch (SqlError e) {
      throw OF_SANDBOX.contains(e.sqlState()) ? e.from(SqlError.Origin.REFUSAL) : e;
    }
  }

  private Prepared bind(
      Statement statement, List<SqlType> declared, SessionContext sessionContext) {
    if (!(statement instanceof Query query) || query.intoTable() != null) {
      throw notAllowed("do anything but queries");
    }
    var sandboxed = new SandboxedServices(catalog, settings, sessionContext);
    SessionContext context = sessionContext.with(sandboxed);
    DmlPrivilegeChecker dmlChecker = new DmlPrivilegeChecker(sandboxed.lastCatalogView(), context);
    dmlChecker.begin(statement);
    QueryBinder.Bound bound =
        QueryBinder.prepare(
            query.ofNow(),
            dmlChecker,
            _ -> {
              throw notAllowed("change tables");
            },
            context,
            declared);
    dmlChecker.require(List.of());
    if (!ScannedRelations.of(bound.query()).isEmpty() || !dmlChecker.relations().isEmpty()) {
      throw notAllowed("read tables or views");
    }
    UserCalls.visit(bound.query(), each -> requireDeterministic(each, dmlChecker));
    return new CachedStatement(
        new PreparedStatement(
            statement,
            declared,
            catalog,
            PreparedStatement.BindingKey.of(context),
            bound.parameters(),
            bound.query().columns(),
            true,
            new PreparedStatement.OfQuery(bound.query(), List.of()),
            List.of(),
            List.of(),
            List.of(),
            List.of()));
  }

  /// Rejects a nondeterministic expression. The declared volatility of user-defined functions is
  /// irrelevant, because they run in the sandbox too.
  private void requireDeterministic(BoundExpression expression, DmlPrivilegeChecker dmlChecker) {
    if (expression instanceof BoundExpression.ContextValue) {
      throw notAllowed("ask for the time or the session");
    }
    // An argument may be of such a type.
    if (dmlChecker.namesRowType() && RowTypes.relation(expression.type().oid()) != 0) {
      throw notAllowed("name the type of a table's rows");
    }
    // Text search configurations and dictionaries are pinned with the function.
    if (Types.namesObjects(expression.type())
        && !expression.type().name().matches("regconfig|regdictionary")) {
      throw notAllowed("name objects of the catalog");
    }
    String setting = SettingAnalyzer.settingReadBy(expression);
    if (setting != null && settings.has(setting)) {
      return;
    }
    for (var function : BoundTrees.functions(expression)) {
      if (!function.isOfUsers() && !RepeatableFunctions.includes(function)) {
        throw notAllowed("call " + function.name() + "()");
      }
    }
  }

  @Override
  public boolean isCurrent(Prepared prepared, SessionContext context) {
    return ((CachedStatement) prepared).isCurrent(catalog, context);
  }

  @Override
  public <T> T lookUp(SessionContext context, Function<SessionContext, T> question) {
    return question.apply(withServices(context));
  }

  @Override
  public Rows execute(
      Prepared prepared, @Nullable Object[] parameters, SessionContext sessionContext) {
    BoundQuery query =
        ((PreparedStatement.OfQuery) ((CachedStatement) prepared).latest().bound()).query();
    MemoryBudget budget = memory();
    Executor executor = new Executor(Tables.NONE, budget);
    return new OpenStatements()
        .open(
            budget,
            false,
            null,
            () ->
                QueryRows.open(
                    query,
                    query.columns(),
                    executor,
                    executor.context(withServices(sessionContext), Arrays.asList(parameters)),
                    false,
                    false));
  }

  @Override
  public @Nullable TypedValue evaluate(
      Prepared prepared,
      @Nullable Object[] parameters,
      SessionContext context,
      MemoryBudget budget) {
    SimpleExpression simple = ((CachedStatement) prepared).simpleExpression();
    if (simple == null) {
      return null;
    }
    budget.checkNotCancelled();
    return new TypedValue(
        simple.type(), simple.evaluate(withServices(context), parameters, budget).get(0));
  }

  /// It runs no inserts.
  @Override
  public void flushInserts() {}

  @Override
  public MemoryBudget memory() {
    return memory.get();
  }

  @Override
  public SessionAudit audit() {
    return audit;
  }

  @Override
  public SessionServices lastStatementServices() {
    return services;
  }
}
