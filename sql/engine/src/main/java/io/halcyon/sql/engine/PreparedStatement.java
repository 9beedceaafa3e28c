package io.halcyon.sql.engine;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.ScanSearch;
import io.halcyon.sql.bound.BoundChange;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.Repeatable;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.Routines;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.plan.optimizer.PlanCache;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.role.TableUse;
import io.halcyon.sql.schema.Uses;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A statement whose meaning is decided for one version of the catalog.
///
/// @param declared types that were given for its first parameters
/// @param uses what it needs privileges for
/// @param tables ids of those that it may touch
/// @param written those of them whose rows it may change or lock
/// @param plans those that earlier executions have left
record PreparedStatement(
    Statement statement,
    List<SqlType> declared,
    CatalogSnapshot catalog,
    Reader reader,
    List<SqlType> parameters,
    List<OutputColumn> columns,
    boolean returnsRows,
    Meaning meaning,
    List<TableUse> uses,
    List<Integer> tables,
    List<Integer> written,
    PlanCache plans) {
  PreparedStatement(
      Statement statement,
      List<SqlType> declared,
      CatalogSnapshot catalog,
      Reader reader,
      List<SqlType> parameters,
      List<OutputColumn> columns,
      boolean returnsRows,
      Meaning meaning,
      List<TableUse> uses,
      List<Integer> tables,
      List<Integer> written) {
    this(
        statement,
        declared,
        catalog,
        reader,
        parameters,
        columns,
        returnsRows,
        meaning,
        uses,
        tables,
        written,
        new PlanCache(source(meaning)));
  }

  private static @Nullable BoundQuery source(Meaning meaning) {
    return switch (meaning) {
      case OfQuery(var query, _) -> query;
      case OfChange(var change, _) -> change.source();
      default -> null;
    };
  }

  /// What of a session decides what names mean, and whether they may be used.
  record Reader(String user, List<String> searchPath, boolean wantsPolicies) {
    private static final Reader ANY = new Reader("", List.of(), true);

    static Reader of(SessionContext context) {
      return new Reader(context.user(), context.searchPath(), Authority.wantsPolicies(context));
    }
  }

  /// What is to be done.
  sealed interface Meaning {}

  /// @param changes what its `WITH` changes
  record OfQuery(BoundQuery query, List<BoundQuery.Changed> changes) implements Meaning {}

  /// @param beside what its `WITH` changes
  record OfChange(BoundChange change, List<BoundQuery.Changed> beside) implements Meaning {}

  /// @param changes what its `WITH` changes
  record OfTableAs(
      TableStatement.CreateTableAs statement, BoundQuery query, List<BoundQuery.Changed> changes)
      implements Meaning {}

  /// @param query of the materialized view
  /// @param view its id: to its owner the name may mean another
  record OfRefresh(TableStatement.RefreshView statement, BoundQuery query, int view)
      implements Meaning {}

  /// Its tables are claimed, as for any statement; nothing else happens.
  ///
  /// @param exclusive ids of the tables that others are kept away from
  record OfLock(List<Integer> exclusive) implements Meaning {}

  record OfSchema(Statement statement) implements Meaning {}

  record OfJob(MaintenanceStatement.ControlJob order) implements Meaning {}

  record OfAnalyze(MaintenanceStatement.Vacuum statement) implements Meaning {}

  record OfExplain(PreparedStatement explained, Explainer.Options options) implements Meaning {}

  /// A change of the schema, or the like.
  static PreparedStatement ofSchema(
      Statement statement, List<SqlType> declared, CatalogSnapshot catalog) {
    return withoutRows(statement, declared, catalog, new OfSchema(statement));
  }

  static PreparedStatement withoutRows(
      Statement statement, List<SqlType> declared, CatalogSnapshot catalog, Meaning meaning) {
    return new PreparedStatement(
        statement,
        declared,
        catalog,
        Reader.ANY,
        List.of(),
        List.of(),
        false,
        meaning,
        List.of(),
        List.of(),
        List.of());
  }

  PreparedStatement meaning(Meaning other) {
    return new PreparedStatement(
        statement,
        declared,
        catalog,
        reader,
        parameters,
        columns,
        returnsRows,
        other,
        uses,
        tables,
        written);
  }

  /// @throws SqlError 08P01 if it has more parameters than are given; 42804 if one was made before
  ///   its type lost a field, so that the others are not in their places
  void requireParameters(@Nullable Object[] given) {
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

  /// Returns whether it reads and changes no table.
  boolean isAlone() {
    return meaning instanceof OfQuery(var query, var changes)
        && changes.isEmpty()
        && uses.isEmpty()
        && Uses.of(query).isEmpty();
  }

  /// Returns whether it is a query that changes nothing, nor calls a function that may.
  boolean onlyReads() {
    return meaning instanceof OfQuery(var query, var changes)
        && changes.isEmpty()
        && !(Lists.any(uses, use -> use.privilege() == Privilege.EXECUTE)
            && catalog.routines().mayWrite(UserCalls.in(query)));
  }

  /// Returns whether it is a query that certainly neither writes nor locks. Even a stable function
  /// of a user may call `pg_notify`.
  boolean isPureQuery() {
    return meaning instanceof OfQuery(var query, var changes)
        && statement instanceof Query
        && changes.isEmpty()
        && !Repeatable.hasEffects(query)
        && UserCalls.in(query).isEmpty();
  }

  /// Returns whether it may change rows through functions that it calls, or through triggers.
  boolean writesInSteps() {
    Routines routines = catalog.routines();
    if (routines.isEmpty() || onlyReads()) {
      return false;
    }
    return isQuery() || changesViews() || callsWriters() || fires(routines::mayWrite);
  }

  /// Returns whether it has a scan of some kind, itself and not in a function.
  boolean scans(Predicate<BoundQuery.Scan> wanted) {
    return anyPart(
        query -> ScanSearch.any(query, wanted), change -> ScanSearch.any(change, wanted));
  }

  /// Returns whether it calls functions that may change or lock rows before it writes its own.
  boolean callsWriters() {
    return !catalog.routines().isEmpty() && calls(catalog.routines()::mayWrite);
  }

  /// Tests the ids of the functions that its parts call, those of triggers before their rows
  /// included.
  private boolean calls(Predicate<Collection<Integer>> test) {
    return anyPart(
        query -> test.test(UserCalls.in(query)),
        change ->
            test.test(UserCalls.in(change.source()))
                || test.test(UserCalls.in(change.computed()))
                || test.test(Onlookers.triggers(catalog, change)));
  }

  /// Tests the ids of the triggers' functions of each table that it may touch.
  private boolean fires(Predicate<Collection<Integer>> test) {
    return Lists.any(
        tables,
        id ->
            catalog.find(id) instanceof TableDescriptor table
                && test.test(Lists.map(table.triggers(), TriggerDescriptor::function)));
  }

  private boolean changesViews() {
    return anyPart(_ -> false, change -> change.target().isView());
  }

  private boolean anyPart(Predicate<BoundQuery> ofQuery, Predicate<BoundChange> ofChange) {
    Predicate<BoundQuery.Changed> ofWith = each -> ofChange.test(each.change());
    return switch (meaning) {
      case OfQuery(var query, var changes) -> ofQuery.test(query) || Lists.any(changes, ofWith);
      case OfChange(var change, var beside) -> ofChange.test(change) || Lists.any(beside, ofWith);
      case OfExplain(var explained, _) -> explained.anyPart(ofQuery, ofChange);
      default -> false;
    };
  }

  /// Returns whether it is a query that changes nothing by itself, or explains one.
  boolean isQuery() {
    return switch (meaning) {
      case OfQuery(_, var changes) -> changes.isEmpty();
      case OfExplain(var explained, _) -> explained.isQuery();
      default -> false;
    };
  }

  /// Returns whether it changes rows by itself, and nothing else.
  boolean changesRows() {
    return switch (meaning) {
      case OfQuery(_, var changes) -> !changes.isEmpty();
      case OfExplain(var explained, _) -> explained.changesRows();
      default -> meaning instanceof OfChange;
    };
  }

  /// Returns what the functions that it calls may do. A change of the schema has tables in states
  /// that no other statement is to see.
  Reach allowed() {
    return switch (meaning) {
      case OfQuery _ -> onlyReads() ? Reach.READS : Reach.WRITES;
      case OfChange _, OfSchema(DataStatement.Truncate _) -> Reach.WRITES;
      case OfExplain(var explained, _) -> explained.allowed();
      case OfTableAs _, OfRefresh _ -> Reach.READS;
      case OfLock _, OfSchema _, OfJob _, OfAnalyze _ -> Reach.NONE;
    };
  }

  /// Returns whether it fails instead of waiting for a metadata lock.
  boolean nowait() {
    return statement instanceof DataStatement.Lock lock && lock.nowait();
  }

  boolean changesSchema() {
    return meaning instanceof OfSchema
        || meaning instanceof OfTableAs
        || meaning instanceof OfRefresh;
  }

  /// Returns whether it, or a query of its `WITH`, changes a table directly or through views.
  boolean targets(int table) {
    Predicate<BoundChange> ofTable = change -> change.target().relation().id() == table;
    Predicate<List<BoundQuery.Changed>> anyOfTable =
        changes -> Lists.any(changes, each -> ofTable.test(each.change()));
    return switch (meaning) {
      case OfChange(var change, var beside) -> ofTable.test(change) || anyOfTable.test(beside);
      case OfQuery(_, var changes) -> anyOfTable.test(changes);
      case OfTableAs as -> anyOfTable.test(as.changes());
      case OfExplain explain -> explain.explained().targets(table);
      default -> false;
    };
  }

  /// Returns whether the meaning is still the same.
  boolean fits(CatalogSnapshot now, SessionContext context) {
    return meaning instanceof OfSchema
        || meaning instanceof OfAnalyze
        || (catalog.equals(now) && reader.equals(Reader.of(context)));
  }

  /// Returns whether volatile functions or triggers may look at tables when it has changed rows.
  boolean hasOnlookers() {
    return !catalog.routines().isEmpty()
        && changesRows()
        && (calls(this::look) || fires(this::look));
  }

  private boolean look(Collection<Integer> functions) {
    return Onlookers.among(catalog, () -> functions).ofEarlierRows();
  }
}
