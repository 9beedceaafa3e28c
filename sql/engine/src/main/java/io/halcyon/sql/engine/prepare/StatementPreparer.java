package io.halcyon.sql.engine.prepare;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.SubscriptionStatement;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.UnsupportedStatement;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bind.BoundCall;
import io.halcyon.sql.bind.DmlBinder;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.relation.Materializer;
import io.halcyon.sql.engine.lock.TableLockMode;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.reference.CapturedNames;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/// Binds a statement against one catalog version, and checks the user's privileges.
///
/// Owned by its session; not thread-safe.
public final class StatementPreparer {
  private final List<SqlType> declared;
  private final SessionContext context;
  private final EngineTransaction transaction;
  private final DmlPrivilegeChecker dmlChecker;
  private final Function<RelationDescriptor, Target> targets;
  private boolean explaining;
  private boolean analyzing;

  // The checker that has bound the query which runs.
  private DmlPrivilegeChecker reader;

  /// @param declared the parameter types that the client declared
  public StatementPreparer(
      List<SqlType> declared, SessionContext context, EngineTransaction transaction) {
    this.declared = declared;
    this.context = context;
    this.transaction = transaction;
    this.dmlChecker = new DmlPrivilegeChecker(transaction.view(context), context);
    this.reader = dmlChecker;
    this.targets = dmlChecker.targets(relation -> DmlTargets.of(relation, transaction));
  }

  /// Returns the types of a statement's parameters. It is not run, and so needs no privileges.
  public List<SqlType> parametersOf(Statement statement) {
    var _ = dmlChecker.withoutExecution();
    return prepare(statement).parameters();
  }

  /// @throws SqlError if the statement cannot be bound, or the user may not run it
  public PreparedStatement prepare(Statement statement) {
    dmlChecker.begin(statement);
    if (statement.at().stored()) {
      requireBodyKeepsMeaning();
    }
    return switch (statement) {
      case Query query when query.intoTable() != null ->
          prepare(Objects.requireNonNull(query.intoTable()));
      case Query query -> query(query);
      case RoutineStatement.CallProcedure call -> call(call);
      case DataStatement.Lock lock -> lock(lock);
      case DataStatement.Truncate _ ->
          PreparedStatement.ofSchema(statement, declared, transaction.snapshot());
      case MaintenanceStatement.Vacuum vacuum when vacuum.analyzes() ->
          PreparedStatement.withoutRows(
              statement, declared, transaction.snapshot(), new PreparedStatement.OfAnalyze(vacuum));
      case MaintenanceStatement.ControlJob order ->
          withoutRows(order, List.of(), new PreparedStatement.OfJob(order));
      case DataStatement.Update update ->
          Objects.requireNonNullElseGet(
              DatabaseFlagUpdate.prepare(update, declared, transaction.view(context), context),
              () -> dml(update));
      case MaintenanceStatement.StartJob start ->
          prepared(
              start,
              List.of(),
              PreparedStatement.OfJob.STARTED,
              true,
              new PreparedStatement.OfJob(start));
      case DataStatement change -> dml(change);
      case TableStatement.CreateTableAs as when as.source() instanceof Query query ->
          tableAs(as, query);
      case TableStatement.RefreshView refresh -> refresh(refresh);
      case MaintenanceStatement.Explain explain -> explain(explain);
      case TableStatement _,
          ObjectStatement _,
          SubscriptionStatement _,
          MaintenanceStatement _,
          RoleStatement _,
          RoutineStatement.CreateFunction _,
          RoutineStatement.CreateAggregate _,
          RoutineStatement.AlterFunction _,
          RoutineStatement.CreateTrigger _,
          RoutineStatement.CreatePolicy _,
          RoutineStatement.AlterPolicy _ ->
          PreparedStatement.ofSchema(statement, declared, transaction.snapshot());
      case UnsupportedStatement unsupported ->
          throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, unsupported.errorMessage());
      default ->
          throw SqlError.unsupported(
              statement
                  .getClass()
                  .getSimpleName()
                  .replaceAll("(?<!^)([A-Z])", " $1")
                  .toUpperCase(java.util.Locale.ROOT));
    };
  }

  /// A transaction may move to a newer catalog while a bound body runs, as after a wait for DDL.
  private void requireBodyKeepsMeaning() {
    Routine running = context.services().routineScope().runningRoutine();
    if (running != null && CapturedNames.inRunningBody(running, transaction.snapshot())) {
      throw SchemaConflicts.changedMeanwhile();
    }
  }

  private PreparedStatement query(Query query) {
    QueryBinder.Bound bound =
        QueryBinder.prepare(query.ofNow(), dmlChecker, targets, context, declared);
    dmlChecker.require(bound.changes());
    return prepared(
        query,
        bound.parameters(),
        ColumnOrigins.of(bound.query(), transaction.snapshot()),
        true,
        new PreparedStatement.OfQuery(bound.query(), bound.changes()));
  }

  private PreparedStatement dml(DataStatement change) {
    DmlBinder.Bound bound = DmlBinder.prepare(change, dmlChecker, targets, context, declared);
    dmlChecker.require(bound.dml(), bound.cteChanges());
    return prepared(
        change,
        bound.parameters(),
        ColumnOrigins.of(bound.dml(), transaction.snapshot()),
        bound.dml().returning().given(),
        new PreparedStatement.OfDml(bound.dml(), bound.cteChanges()));
  }

  private PreparedStatement tableAs(TableStatement.CreateTableAs as, Query query) {
    if (!as.withData()) {
      // A plan reveals the tables' statistics, so EXPLAIN needs the privileges.
      var _ = explaining ? dmlChecker.withoutPolicies() : dmlChecker.withoutExecution();
    }
    QueryBinder.Bound bound = QueryBinder.prepare(query, dmlChecker, targets, context, declared);
    dmlChecker.require(bound.changes());
    if (as.materializedView() && !bound.parameters().isEmpty()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "materialized views may not be defined using bound parameters");
    }
    return withoutRows(
        as,
        bound.parameters(),
        new PreparedStatement.OfTableAs(as, bound.query(), bound.changes()));
  }

  private PreparedStatement explain(MaintenanceStatement.Explain explain) {
    ExplainOptions options = ExplainOptions.of(explain);
    explaining = true;
    analyzing = options.analyze();
    PreparedStatement explained = prepare(explain.statement());
    return prepared(
        explain,
        explained.parameters(),
        options.columns(),
        true,
        new PreparedStatement.OfExplain(explained, options));
  }

  /// Prepares the query of a `CALL`'s arguments. The engine evaluates the arguments; the session
  /// runs the body.
  private PreparedStatement call(RoutineStatement.CallProcedure statement) {
    BoundCall bound = BoundCall.of(statement, dmlChecker, targets, context, declared);
    FunctionDescriptor procedure =
        transaction.snapshot().routines().of(bound.call().function().id()).descriptor();
    PrivilegeChecker.of(transaction.snapshot(), context).require(Privilege.EXECUTE, procedure.id());
    BoundQuery arguments = bound.arguments(i -> procedure.parameters().get(i).mode().takes());
    return prepared(
        statement,
        bound.parameters(),
        arguments.columns(),
        true,
        new PreparedStatement.OfQuery(arguments, List.of()));
  }

  private PreparedStatement lock(DataStatement.Lock lock) {
    TableLockMode mode = TableLockMode.of(lock.mode());
    for (TableRef.Relation table : lock.tables()) {
      bindWhole(
          table,
          mode == TableLockMode.READ
              ? dmlChecker.withoutPolicies()
              : dmlChecker.withoutExecution());
      requireLockPrivilege(table, lock.mode());
    }
    dmlChecker.require(List.of());
    List<Integer> closed =
        mode.isExclusive()
            ? lock.tables().stream().flatMap(each -> lockable(each).stream()).toList()
            : List.of();
    // Two statements that first shared the lock would wait for each other.
    List<Integer> shared = mode.isExclusive() ? List.of() : dmlChecker.tables();
    return new PreparedStatement(
        lock,
        declared,
        transaction.snapshot(),
        PreparedStatement.BindingKey.of(context),
        List.of(),
        List.of(),
        false,
        new PreparedStatement.OfLock(mode, closed),
        dmlChecker.uses(),
        List.of(),
        shared,
        mode == TableLockMode.WRITE ? shared : List.of());
  }

  private void bindWhole(TableRef.Relation table, DmlPrivilegeChecker checker) {
    String name = QuotedName.joined(table.name().parts());
    var _ = QueryBinder.bind((Query) Parser.parse("TABLE " + name).getFirst(), checker, context);
  }

  /// The tables under a view are locked as the role that the view reads them as.
  private void requireLockPrivilege(TableRef.Relation named, String mode) {
    CatalogSnapshot catalog = transaction.snapshot();
    PrivilegeChecker user = PrivilegeChecker.of(catalog, context);
    Object found = transaction.view(context).find(named.name().parts());
    if (found instanceof TableDescriptor table) {
      requireLockPrivilege(user, table.id(), mode);
    } else if (found instanceof ViewDescriptor view) {
      requireLockPrivilege(user, view.id(), mode);
      if (TableLockMode.of(mode) != TableLockMode.READ) {
        var under = new DmlPrivilegeChecker(transaction.view(context), context).withoutExecution();
        bindWhole(named, under);
        under.tables().forEach(id -> requireLockPrivilege(under.readerOf(view.id()), id, mode));
      }
    }
  }

  private static void requireLockPrivilege(PrivilegeChecker role, int relation, String mode) {
    if (TableLockMode.of(mode) == TableLockMode.READ) {
      role.require(Privilege.SELECT, relation);
    } else if (!role.hasPrivilege(Privilege.DELETE, relation)
        && !role.hasPrivilege(Privilege.TRUNCATE, relation)
        && !(mode.equals("ROW EXCLUSIVE") && role.hasPrivilege(Privilege.INSERT, relation))) {
      role.require(Privilege.UPDATE, relation);
    }
  }

  private List<Integer> lockable(TableRef.Relation named) {
    if (!(transaction.view(context).find(named.name().parts()) instanceof TableDescriptor table)) {
      throw SqlError.unsupported("LOCK of anything but a table in an exclusive mode", named.at());
    }

    return named.only()
        ? List.of(table.id())
        : Lists.map(transaction.snapshot().partitions().subtree(table), TableDescriptor::id);
  }

  private PreparedStatement refresh(TableStatement.RefreshView refresh) {
    TableDescriptor view = Materializer.refreshed(transaction.view(context), refresh);
    Query query = (Query) Parser.stored(Objects.requireNonNull(view.query()));
    DmlPrivilegeChecker inside =
        new DmlPrivilegeChecker(transaction.view(context).inside(view), context)
            .forRefreshOf(view.id());
    reader = inside;
    boolean runs = refresh.withData() || explaining;
    QueryBinder.Bound bound =
        QueryBinder.prepare(
            query, runs ? inside : inside.withoutExecution(), targets, context, List.of());
    if (runs) {
      inside.requireForRefresh(view.id());
    }
    return withoutRows(
        refresh, List.of(), new PreparedStatement.OfRefresh(refresh, bound.query(), view.id()));
  }

  /// Returns a prepared statement that returns no rows but depends on name resolution.
  private PreparedStatement withoutRows(
      Statement statement, List<SqlType> parameters, PreparedStatement.BoundForm meaning) {
    return prepared(statement, parameters, List.of(), false, meaning);
  }

  /// Returns a prepared statement with the privileges and tables that its binding has recorded.
  private PreparedStatement prepared(
      Statement statement,
      List<SqlType> parameters,
      List<OutputColumn> columns,
      boolean returnsRows,
      PreparedStatement.BoundForm meaning) {
    return new PreparedStatement(
        statement,
        declared,
        transaction.snapshot(),
        PreparedStatement.BindingKey.of(context),
        parameters,
        columns,
        returnsRows,
        meaning,
        dmlChecker.uses(),
        explaining && !analyzing ? List.of() : reader.accesses(),
        dmlChecker.tables(),
        dmlChecker.written());
  }
}
