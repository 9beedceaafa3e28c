package io.halcyon.sql.engine;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.bind.BoundCall;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// A statement as a client holds it: what it was told of when it was prepared, and what it has come
/// to mean since. So a change of the catalog costs it one binding, not one in every later run.
/// Owned by the session's thread.
final class CachedStatement implements Prepared {
  private final PreparedStatement first;
  private PreparedStatement latest;
  private boolean unbound;
  private @Nullable LongPredicate planAccount;
  // Of `latest`; null until it is asked for.
  private @Nullable Boolean pureQuery;

  CachedStatement(PreparedStatement first) {
    this.first = first;
    this.latest = first;
  }

  /// Returns whether it is still what it was prepared as.
  boolean isCurrent(CatalogSnapshot catalog, SessionContext context) {
    return first.fits(catalog, context);
  }

  /// Returns what it has meant last.
  PreparedStatement latest() {
    return latest;
  }

  /// See {@link PreparedStatement#isPureQuery}.
  boolean isPureQuery() {
    if (pureQuery == null) {
      pureQuery = latest.isPureQuery();
    }
    return pureQuery;
  }

  /// Returns what it means now.
  ///
  /// @param binder prepares a statement with the given types of parameters
  PreparedStatement in(
      CatalogSnapshot catalog,
      SessionContext context,
      BiFunction<Statement, List<SqlType>, PreparedStatement> binder) {
    if (!latest.fits(catalog, context)) {
      unbound = true;
      pureQuery = null;
      latest = binder.apply(first.statement(), first.parameters());
      if (planAccount != null) {
        chargePlansTo(planAccount);
      }
    }
    unbound = false;
    return latest;
  }

  @Override
  public boolean isStale() {
    return unbound || !Prepared.alike(latest.columns(), first.columns());
  }

  @Override
  public List<SqlType> parameters() {
    return first.parameters();
  }

  @Override
  public List<OutputColumn> columns() {
    return first.columns();
  }

  @Override
  public @Nullable Expression asOf() {
    return first.statement() instanceof Query query ? query.asOf() : null;
  }

  @Override
  public boolean returnsRows() {
    return first.returnsRows();
  }

  @Override
  public boolean onlyReads() {
    return first.onlyReads();
  }

  @Override
  public boolean runsInSeries() {
    return InsertSeries.insertOf(latest) != null || UpdateSeries.changeOf(latest) != null;
  }

  @Override
  public Routine procedure() {
    BoundQuery arguments = ((PreparedStatement.OfQuery) latest.meaning()).query();
    List<SqlType> types = Lists.map(arguments.columns(), OutputColumn::type);
    return latest
        .catalog()
        .routines()
        .of(BoundCall.procedure(arguments))
        .taking(types.subList(1, types.size()));
  }

  @Override
  public void chargePlansTo(LongPredicate account) {
    planAccount = account;
    first.plans().chargeTo(account);
    latest.plans().chargeTo(account);
  }
}
