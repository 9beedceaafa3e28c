package io.halcyon.sql.engine.prepare;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.auth.check.RelationAccess;
import io.halcyon.sql.auth.check.TableUse;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bind.ScanSearch;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.Routines;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.expression.ScannedRelations;
import io.halcyon.sql.engine.lock.TableLockMode;
import io.halcyon.sql.engine.transaction.StatementStack;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.execute.CallOrder;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.plan.optimizer.PlanCache;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A statement that is bound against one catalog version.
///
/// @param declared the declared types of the first parameters
/// @param uses the accesses that need privileges
/// @param accesses what it reads and writes, for the audit trail
/// @param tables the ids of the tables that the statement may access
/// @param written the subset whose rows it may modify or lock
/// @param plans the plans cached by earlier executions
public record PreparedStatement(
    Statement statement,
    List<SqlType> declared,
    CatalogSnapshot catalog,
    BindingKey bindingKey,
    List<SqlType> parameters,
    List<OutputColumn> columns,
    boolean returnsRows,
    BoundForm bound,
    List<TableUse> uses,
    List<RelationAccess> accesses,
    List<Integer> tables,
    List<Integer> written,
    PlanCache plans) {
  private static final StatementProperty SCANS_NOTHING = new StatementProperty();
  private static final StatementProperty QUERIES_NOTHING = new StatementProperty();
  private static final StatementProperty QUERY_CALLS_WRITERS = new StatementProperty();
  private static final StatementProperty WRITES_IN_STEPS = new StatementProperty();
  private static final StatementProperty WRITES_SCHEDULES = new StatementProperty();
  private static final StatementProperty LOCKS_ROWS = new StatementProperty();
  private static final StatementProperty CALLS_WRITERS = new StatementProperty();
  private static final StatementProperty HIDES_TABLES = new StatementProperty();
  private static final StatementProperty CALLS_STABLE_READERS = new StatementProperty();
  private static final StatementProperty CHANGES_SETTINGS = new StatementProperty();
  private static final StatementProperty ROW_BY_ROW = new StatementProperty();
  private static final StatementProperty READS_ITS_WRITES = new StatementProperty();

  public PreparedStatement(
      Statement statement,
      List<SqlType> declared,
      CatalogSnapshot catalog,
      BindingKey bindingKey,
      List<SqlType> parameters,
      List<OutputColumn> columns,
      boolean returnsRows,
      BoundForm bound,
      List<TableUse> uses,
      List<RelationAccess> accesses,
      List<Integer> tables,
      List<Integer> written) {
    this(
        statement,
        declared,
        catalog,
        bindingKey,
        parameters,
        columns,
        returnsRows,
        bound,
        uses,
        accesses,
        tables,
        written,
        new PlanCache(source(bound)));
  }

  private static @Nullable BoundQuery source(BoundForm bound) {
    return switch (bound) {
      case OfQuery(var query, _) -> query;
      case OfDml(var dml, _) -> dml.source();
      default -> null;
    };
  }

  /// The session state that name resolution and privilege checks depend on.
  public record BindingKey(String user, List<String> searchPath, boolean wantsPolicies) {
    private static final BindingKey ANY = new BindingKey("", List.of(), true);

    public static BindingKey of(SessionContext context) {
      return new BindingKey(
          context.user(), context.searchPath(), PrivilegeChecker.isRowSecurityOn(context));
    }
  }

  /// The bound form of a statement, with one record for each kind.
  public sealed interface BoundForm {}

  /// @param modifyingCtes the data-modifying CTEs
  public record OfQuery(BoundQuery query, List<BoundQuery.DmlCte> modifyingCtes)
      implements BoundForm {}

  /// @param modifyingCtes the data-modifying CTEs
  public record OfDml(BoundDml dml, List<BoundQuery.DmlCte> modifyingCtes) implements BoundForm {}

  /// @param modifyingCtes the data-modifying CTEs
  public record OfTableAs(
      TableStatement.CreateTableAs statement,
      BoundQuery query,
      List<BoundQuery.DmlCte> modifyingCtes)
      implements BoundForm {}

  /// @param query the materialized view's query
  /// @param view the view's id, because its name may resolve differently for its owner
  public record OfRefresh(TableStatement.RefreshView statement, BoundQuery query, int view)
      implements BoundForm {}

  /// `LOCK TABLE`. In a weak mode it only takes the shared metadata locks that any statement takes.
  ///
  /// @param exclusive the ids of the tables to lock exclusively
  public record OfLock(TableLockMode mode, List<Integer> exclusive) implements BoundForm {}

  public record OfDdl(Statement statement) implements BoundForm {}

  public record OfJob(MaintenanceStatement.JobStatement order) implements BoundForm {
    /// The columns of the row that the start of a job returns.
    public static final List<OutputColumn> STARTED =
        List.of(
            new OutputColumn("job_id", Types.INT4, -1),
            new OutputColumn("status", Types.TEXT, -1),
            new OutputColumn("rows_done", Types.INT8, -1),
            new OutputColumn("bytes_done", Types.INT8, -1),
            new OutputColumn("high_water", Types.TIMESTAMPTZ, -1));
  }

  public record OfAnalyze(MaintenanceStatement.Vacuum statement) implements BoundForm {}

  public record OfExplain(PreparedStatement explained, ExplainOptions options)
      implements BoundForm {}

  /// Returns a prepared DDL or utility statement.
  static PreparedStatement ofSchema(
      Statement statement, List<SqlType> declared, CatalogSnapshot catalog) {
    return withoutRows(statement, declared, catalog, new OfDdl(statement));
  }

  static PreparedStatement withoutRows(
      Statement statement, List<SqlType> declared, CatalogSnapshot catalog, BoundForm bound) {
    return new PreparedStatement(
        statement,
        declared,
        catalog,
        BindingKey.ANY,
        List.of(),
        List.of(),
        false,
        bound,
        List.of(),
        List.of(),
        List.of(),
        List.of());
  }

  /// Returns this `EXPLAIN` with another binding of its statement, and with that binding's plans.
  public PreparedStatement explaining(PreparedStatement other) {
    return bound instanceof OfExplain(_, var options)
            && catalog.equals(other.catalog)
            && bindingKey.equals(other.bindingKey)
        ? new PreparedStatement(
            statement,
            declared,
            catalog,
            bindingKey,
            parameters,
            columns,
            returnsRows,
            new OfExplain(other, options),
            uses,
            accesses,
            tables,
            written,
            other.plans)
        : this;
  }

  public PreparedStatement bound(BoundForm other) {
    return new PreparedStatement(
        statement,
        declared,
        catalog,
        bindingKey,
        parameters,
        columns,
        returnsRows,
        other,
        uses,
        accesses,
        tables,
        written);
  }

  /// @throws SqlError 08P01 if too few parameters are given; 42804 if a value was created before
  ///   its type lost a field, so that its fields are out of position
  public void requireParameters(@Nullable Object[] given) {
    if (given.length < parameters.size()) {
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION,
          "bind message supplies %d parameters, but prepared statement requires %d"
              .formatted(given.length, parameters.size()));
    }
    for (int i = 0; i < parameters.size(); i++) {
      if (hasMoreFields(given[i], parameters.get(i))) {
        throw new SqlError(
            SqlState.DATATYPE_MISMATCH,
            "type %s has changed since parameter $%d got its value"
                .formatted(parameters.get(i), i + 1));
      }
    }
  }

  private static boolean hasMoreFields(@Nullable Object value, SqlType type) {
    if (value instanceof SqlArray array && type.isArray() && type.isAlterable()) {
      for (@Nullable Object element : array.elements()) {
        if (hasMoreFields(element, Types.elementOf(type))) {
          return true;
        }
      }
    }
    return value instanceof Row row
        && type.isComposite()
        && row.types().size() > type.fields().size();
  }

  /// Returns whether what the statement writes may depend on rows that it reads.
  ///
  /// @param plain whether it is known to fire no triggers, call no user's function and have no `ON
  ///   CONFLICT`
  public boolean mayWriteWhatItReads(boolean plain) {
    boolean onlyInserts =
        plain
            && bound instanceof OfDml(BoundDml.Insert insert, _)
            && has(SCANS_NOTHING, () -> ScannedRelations.of(insert.source()).isEmpty());
    return !onlyInserts && !isTableless() && !onlyReads();
  }

  /// Returns whether the statement neither reads nor modifies a table.
  public boolean isTableless() {
    return bound instanceof OfQuery(var query, var changes)
        && changes.isEmpty()
        && uses.isEmpty()
        && has(QUERIES_NOTHING, () -> ScannedRelations.of(query).isEmpty());
  }

  /// Returns whether the statement is a query that neither writes nor calls a function that may
  /// write.
  public boolean onlyReads() {
    return bound instanceof OfQuery(var query, var changes)
        && changes.isEmpty()
        && !(Lists.any(uses, use -> use.privilege() == Privilege.EXECUTE)
            && has(QUERY_CALLS_WRITERS, () -> catalog.routines().mayWrite(UserCalls.in(query))));
  }

  /// Returns whether the statement is a query that certainly neither writes nor locks. Even a
  /// stable user-defined function may call `pg_notify`.
  public boolean isPureQuery() {
    return bound instanceof OfQuery(var query, var changes)
        && statement instanceof Query
        && changes.isEmpty()
        && !DeterminismAnalyzer.hasEffects(query)
        && UserCalls.in(query).isEmpty();
  }

  /// Returns whether the statement may modify rows through functions or triggers.
  public boolean writesInSteps() {
    Routines routines = catalog.routines();
    if (routines.isEmpty() || onlyReads()) {
      return false;
    }
    return isQuery()
        || has(
            WRITES_IN_STEPS,
            () -> changesViews() || calls(routines::mayWrite) || fires(routines::mayWrite));
  }

  /// Returns whether the statement may depend on tables that {@link #tables} lacks, in its own
  /// catalog. A volatile function whose caller uses no table runs statements like any others.
  public boolean hidesTables() {
    if (!isQuery() && !modifiesRows()) {
      return true;
    }
    return !catalog.routines().isEmpty()
        && has(
            HIDES_TABLES,
            () ->
                changesViews()
                    || calls(this::anyPinsCatalog)
                    || (modifiesRows() && fires(this::anyPinsCatalog)));
  }

  private boolean anyPinsCatalog(Collection<Integer> functions) {
    return functions.stream()
        .map(catalog.routines()::of)
        .anyMatch(routine ->
            routine.reach() != Reach.NONE
                && (!tables.isEmpty()
                    || modifiesRows()
                    || routine.descriptor().volatility() != Function.Volatility.VOLATILE));
  }

  private boolean has(StatementProperty property, BooleanSupplier derive) {
    return property.holds(bound, catalog, plans.executorState(), derive);
  }

  /// Returns whether the statement has a locking clause, not counting those inside functions.
  public boolean locksRows() {
    return has(LOCKS_ROWS, () -> scans(BoundQuery.Scan::locks));
  }

  /// Returns the ids of the cached tables that the statement modifies directly.
  public List<Integer> cachedTargets() {
    return Lists.filter(
        written,
        id ->
            isCached(id)
                && modifiesRows()
                && anyPart(_ -> false, dml -> dml.target().relation().id() == id));
  }

  public boolean usesCachedTables() {
    return catalog.hasCachedTables() && Lists.any(tables, this::isCached);
  }

  private boolean isCached(int id) {
    return catalog.find(id) instanceof TableDescriptor table && table.cached();
  }

  /// Returns whether the statement has a matching scan, not counting scans inside functions.
  public boolean scans(Predicate<BoundQuery.Scan> wanted) {
    return anyPart(query -> ScanSearch.any(query, wanted), dml -> ScanSearch.any(dml, wanted));
  }

  /// Returns whether the statement calls functions that may modify or lock rows before it writes
  /// its own.
  public boolean callsWriters() {
    return !catalog.routines().isEmpty()
        && has(CALLS_WRITERS, () -> calls(catalog.routines()::mayWrite));
  }

  /// Tests the ids of the functions that each part of the statement calls, including `BEFORE` row
  /// triggers.
  private boolean calls(Predicate<Collection<Integer>> test) {
    return callsItself(test)
        || anyPart(_ -> false, dml -> test.test(DmlTargets.betweenRows(catalog, dml)));
  }

  private boolean callsItself(Predicate<Collection<Integer>> test) {
    return anyPart(
        query -> test.test(UserCalls.in(query)),
        dml -> test.test(UserCalls.in(dml.source())) || test.test(UserCalls.in(dml.computed())));
  }

  /// Tests the ids of the functions in the triggers, checks and generated columns of each table
  /// that the statement may access, and of its partitions.
  private boolean fires(Predicate<Collection<Integer>> test) {
    return Lists.any(
        tables,
        id ->
            catalog.find(id) instanceof TableDescriptor table
                && (test.test(catalog.routines().ofRowExpressions(table))
                    || Lists.any(
                        catalog.partitions().withTriggers(table),
                        each ->
                            test.test(Lists.map(each.triggers(), TriggerDescriptor::function)))));
  }

  private boolean changesViews() {
    return anyPart(_ -> false, dml -> dml.target().isView());
  }

  private boolean anyPart(Predicate<BoundQuery> ofQuery, Predicate<BoundDml> ofChange) {
    Predicate<BoundQuery.DmlCte> ofWith = each -> ofChange.test(each.dml());
    return switch (bound) {
      case OfQuery(var query, var changes) -> ofQuery.test(query) || Lists.any(changes, ofWith);
      case OfDml(var dml, var modifyingCtes) ->
          ofChange.test(dml) || Lists.any(modifyingCtes, ofWith);
      case OfTableAs(_, var query, var changes) ->
          ofQuery.test(query) || Lists.any(changes, ofWith);
      case OfExplain(var explained, _) -> explained.anyPart(ofQuery, ofChange);
      default -> false;
    };
  }

  /// Returns whether the statement is a query without data-modifying CTEs, or an `EXPLAIN` of one.
  public boolean isQuery() {
    return switch (bound) {
      case OfQuery(_, var changes) -> changes.isEmpty();
      case OfExplain(var explained, _) -> explained.isQuery();
      default -> false;
    };
  }

  /// Returns whether the statement is DML or has data-modifying CTEs, and is not DDL.
  public boolean modifiesRows() {
    return switch (bound) {
      case OfQuery(_, var changes) -> !changes.isEmpty();
      case OfExplain(var explained, _) -> explained.modifiesRows();
      default -> bound instanceof OfDml;
    };
  }

  /// Returns the table access allowed to the functions that the statement calls. During DDL, tables
  /// are in intermediate states that no other statement may see. `ALTER TABLE` declares which.
  public Reach allowedAccess() {
    return switch (bound) {
      case OfQuery _ -> onlyReads() ? Reach.READS : Reach.WRITES;
      case OfDml _, OfDdl(DataStatement.Truncate _), OfDdl(TableStatement.AlterTable _) ->
          Reach.WRITES;
      case OfExplain(var explained, _) -> explained.allowedAccess();
      case OfTableAs as -> as.statement().materializedView() ? Reach.READS : Reach.WRITES;
      case OfRefresh _ -> Reach.READS;
      case OfLock _, OfDdl _, OfJob _, OfAnalyze _ -> Reach.NONE;
    };
  }

  /// Returns whether the statement fails instead of waiting for a metadata lock.
  public boolean nowait() {
    return statement instanceof DataStatement.Lock lock && lock.nowait();
  }

  /// Returns whether the statement is a query or DML, and neither a `CALL` nor an `EXPLAIN`.
  public boolean isQueryOrDml() {
    return bound instanceof OfDml || (bound instanceof OfQuery && statement instanceof Query);
  }

  /// Returns whether the statement modifies `cron.job`.
  public boolean writesSchedules() {
    return !written.isEmpty()
        && !(bound instanceof OfExplain(_, var options) && !options.analyze())
        && !catalog.routines().isEmpty()
        && has(
            WRITES_SCHEDULES,
            () -> {
              CronObjects cron = CronObjects.of(catalog);
              return cron != null && targets(cron.idOf("job"));
            });
  }

  public boolean isDdl() {
    return bound instanceof OfDdl || bound instanceof OfTableAs || bound instanceof OfRefresh;
  }

  /// Returns whether the statement or one of its CTEs modifies a table, directly or through views.
  public boolean targets(int table) {
    Predicate<BoundDml> ofTable = dml -> dml.target().relation().id() == table;
    Predicate<List<BoundQuery.DmlCte>> anyOfTable =
        changes -> Lists.any(changes, each -> ofTable.test(each.dml()));
    return switch (bound) {
      case OfDml(var dml, var modifyingCtes) -> ofTable.test(dml) || anyOfTable.test(modifyingCtes);
      case OfQuery(_, var changes) -> anyOfTable.test(changes);
      case OfTableAs as -> anyOfTable.test(as.modifyingCtes());
      case OfExplain explain -> explain.explained().targets(table);
      default -> false;
    };
  }

  public boolean isUpdate() {
    return bound instanceof OfDml(BoundDml.Update _, _);
  }

  /// Returns whether the binding is still valid for a catalog and session.
  public boolean isValidFor(CatalogSnapshot current, SessionContext context) {
    return bound instanceof OfDdl
        || bound instanceof OfAnalyze
        || (catalog.equals(current) && bindingKey.equals(BindingKey.of(context)));
  }

  /// Returns whether volatile functions or triggers may read tables after the statement has
  /// modified rows.
  public boolean hasFunctionsReadingItsWrites() {
    return !catalog.routines().isEmpty()
        && modifiesRows()
        && has(
            READS_ITS_WRITES,
            () ->
                calls(catalog.routines()::dependOnOrder)
                    || fires(catalog.routines()::dependOnOrder));
  }

  /// Returns whether it calls a non-volatile function that reads tables.
  public boolean callsStableReaders() {
    return !catalog.routines().isEmpty()
        && has(CALLS_STABLE_READERS, () -> calls(this::anyIsStableReader));
  }

  private boolean anyIsStableReader(Collection<Integer> functions) {
    return functions.stream()
        .map(catalog.routines()::of)
        .anyMatch(each ->
            each.reach() != Reach.NONE
                && each.descriptor().volatility() != Function.Volatility.VOLATILE);
  }

  /// Returns how far the order of the statement's calls can be observed.
  public CallOrder callOrder() {
    if (bound instanceof OfExplain(var explained, _)) {
      return explained.callOrder();
    }
    boolean changesSettings = has(CHANGES_SETTINGS, this::changesSettings);
    if (catalog.routines().isEmpty() && !changesSettings) {
      return CallOrder.ANY;
    }
    return new CallOrder(
        catalog.routines(),
        changesSettings || has(ROW_BY_ROW, this::mustAlternateCalls),
        changesSettings);
  }

  private boolean changesSettings() {
    return anyPart(
            query -> plans.volatileCalls(query).callsSetConfig(),
            dml ->
                plans.volatileCalls(dml.source()).callsSetConfig()
                    || VolatileCalls.in(dml.computed()).callsSetConfig())
        || (!catalog.routines().isEmpty() && calls(catalog.routines()::mayChangeSettings));
  }

  /// The triggers of a single operation alternate with its writes anyway.
  private boolean mustAlternateCalls() {
    Routines routines = catalog.routines();
    if (!anyPart(_ -> false, _ -> true)) {
      return calls(routines::mayWrite);
    }
    return (bound instanceof OfDml(var dml, var ctes) && ctes.isEmpty())
        ? callsItself(routines::mayWrite)
            || routines.dependOnOrder(LaterCalls.in(dml.source()))
            || routines.dependOnOrder(UserCalls.in(dml.computed()))
        : calls(routines::dependOnOrder) || changesViews();
  }

  /// Checks that this statement may run inside the running functions.
  public void requireAllowedIn(StatementStack stack) {
    if (!stack.isEmpty() && !isQuery()) {
      stack.requireChangeAllowed(modifiesRows());
    }
  }
}
