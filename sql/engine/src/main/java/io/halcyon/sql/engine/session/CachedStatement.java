package io.halcyon.sql.engine.session;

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
import io.halcyon.sql.engine.dml.BatchedInserts;
import io.halcyon.sql.engine.dml.BatchedUpdates;
import io.halcyon.sql.engine.prepare.PreparedStatement;
import io.halcyon.sql.engine.prepare.SimpleExpression;
import io.halcyon.sql.plan.optimizer.PlanCache;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// A client's prepared statement: its original binding, which was described to the client, and its
/// latest binding. A catalog change therefore costs one rebind, not one in every later execution.
/// Owned by the session's thread.
final class CachedStatement implements Prepared {
  private final PreparedStatement original;
  private PreparedStatement latest;
  private boolean unbound;
  private @Nullable LongPredicate planAccount;
  // Whether `latest` is a pure query; null until first computed.
  private @Nullable Boolean pureQuery;
  // What `latest` is as a simple expression, once that is known.
  private @Nullable SimpleExpression simple;
  private boolean simpleKnown;
  private long simpleBytes;

  CachedStatement(PreparedStatement original) {
    this.original = original;
    this.latest = original;
  }

  /// Returns whether the original binding is still valid.
  boolean isCurrent(CatalogSnapshot catalog, SessionContext context) {
    return original.isValidFor(catalog, context);
  }

  /// Returns the most recent binding.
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

  /// Returns the latest binding as a simple expression; null if it is none. It counts as the
  /// statement's plan, and is compiled for each execution if there is no memory to keep it.
  @Nullable SimpleExpression simpleExpression() {
    if (simpleKnown) {
      return simple;
    }
    SimpleExpression compiled = SimpleExpression.of(latest);
    simpleKnown =
        compiled == null
            || planAccount == null
            || planAccount.test(compiled.bytes() + latest.plans().executorState().bytes());
    simpleBytes = simpleKnown && compiled != null ? compiled.bytes() : 0;
    simple = simpleKnown ? compiled : null;
    return compiled;
  }

  /// Returns whether the statement has never been bound again.
  @SuppressWarnings("ReferenceEquality") // comparing the trees would take long
  boolean hasOriginalBinding() {
    return latest == original;
  }

  /// Returns the binding for a catalog and session, rebinding if necessary.
  ///
  /// @param binder prepares a statement with the given parameter types
  PreparedStatement bindIn(
      CatalogSnapshot catalog,
      SessionContext context,
      BiFunction<Statement, List<SqlType>, PreparedStatement> binder) {
    if (!latest.isValidFor(catalog, context)) {
      unbound = true;
      pureQuery = null;
      simple = null;
      simpleKnown = false;
      simpleBytes = 0;
      PlanCache previous = latest.plans();
      latest = binder.apply(original.statement(), original.parameters());
      latest.plans().continueFrom(previous);
      if (planAccount != null) {
        chargePlansTo(planAccount);
      }
    }
    unbound = false;
    return latest;
  }

  @Override
  public boolean mayConflict() {
    return !latest.onlyReads() || latest.scans(BoundQuery.Scan::locks);
  }

  @Override
  public boolean isStale() {
    return unbound || !Prepared.areCompatible(latest.columns(), original.columns());
  }

  @Override
  public List<SqlType> parameters() {
    return original.parameters();
  }

  @Override
  public List<OutputColumn> columns() {
    return original.columns();
  }

  @Override
  public @Nullable Expression asOf() {
    return original.statement() instanceof Query query ? query.asOf() : null;
  }

  @Override
  public boolean returnsRows() {
    return original.returnsRows();
  }

  @Override
  public boolean onlyReads() {
    return original.onlyReads();
  }

  @Override
  public boolean hasNoEffects() {
    return isPureQuery() || QueryEffects.hasNone(latest);
  }

  @Override
  public boolean isBatchable() {
    return BatchedInserts.insertOf(latest) != null || BatchedUpdates.changeOf(latest) != null;
  }

  @Override
  public Routine procedure() {
    BoundQuery arguments = ((PreparedStatement.OfQuery) latest.bound()).query();
    List<SqlType> types = Lists.map(arguments.columns(), OutputColumn::type);
    return latest
        .catalog()
        .routines()
        .of(BoundCall.procedure(arguments))
        .taking(types.subList(1, types.size()));
  }

  @Override
  public long genericPlans() {
    return latest.plans().genericExecutions();
  }

  @Override
  public long customPlans() {
    return latest.plans().customExecutions();
  }

  @Override
  public void continueFrom(Prepared earlier) {
    latest.plans().continueFrom(((CachedStatement) earlier).latest.plans());
  }

  @Override
  public Prepared withPlansOf(Prepared explained) {
    return new CachedStatement(latest.explaining(((CachedStatement) explained).latest));
  }

  @Override
  public void chargePlansTo(LongPredicate account) {
    planAccount = account;
    LongPredicate withSimple = bytes -> account.test(bytes + simpleBytes);
    original.plans().chargeTo(withSimple);
    latest.plans().chargeTo(withSimple);
  }
}
