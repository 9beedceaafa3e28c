package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.ReferenceListener;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The state that the binders of one statement share. Not thread-safe.
final class BindContext {
  final Catalog catalog;
  final ReferenceListener references;
  final SessionContext session;
  final ParameterTypes parameters;
  final Coercion coercion;
  final OperatorBinder operators;
  final TypeBinder types;
  final ExpansionLimit expansion;
  // The ids of the tables whose policies are being bound.
  final Set<Long> policyTables;
  final @Nullable Function<RelationDescriptor, Target> targets;
  // The DML statements in WITH clauses that have been bound so far.
  final List<BoundQuery.DmlCte> changed = new ArrayList<>();

  // The id of the view whose query is being bound; 0 for none.
  long view;
  SystemColumns systemColumns = new SystemColumns(false);
  // Records the functions that calls and operators resolve to; null if they are not needed.
  @Nullable ResolvedFunctions resolutions;
  final IdBinder ids = new IdBinder(this);
  // Whether the variables of the routine that is running are in scope.
  boolean seesVariables = true;

  /// Whether a view may get its `INSTEAD OF` trigger after the statement is bound.
  boolean expectsTriggers;

  /// Creates the context of a statement without DML.
  ///
  /// @param declared the parameter types; `unknown` where they must be inferred
  /// @param fixed whether the declared parameters are the only ones
  BindContext(Catalog catalog, SessionContext session, List<SqlType> declared, boolean fixed) {
    this(catalog, session, declared, fixed, null);
  }

  /// @param targets describes a table as a DML target; null where DML is not allowed
  BindContext(
      Catalog catalog,
      SessionContext session,
      List<SqlType> declared,
      boolean fixed,
      @Nullable Function<RelationDescriptor, Target> targets) {
    this(
        catalog,
        session,
        new ParameterTypes(declared, fixed),
        targets,
        new ExpansionLimit(),
        Set.of());
  }

  private BindContext(
      Catalog catalog,
      SessionContext session,
      ParameterTypes parameters,
      @Nullable Function<RelationDescriptor, Target> targets,
      ExpansionLimit expansion,
      Set<Long> policyTables) {
    this.expansion = expansion;
    this.policyTables = policyTables;
    this.targets = targets;
    this.catalog = catalog;
    this.references = catalog.references();
    this.session = session;
    this.parameters = parameters;
    this.coercion = new Coercion(catalog, session, parameters);
    this.operators = new OperatorBinder(catalog, coercion, this::resolved);
    this.types = new TypeBinder(catalog);
  }

  /// See {@link io.halcyon.sql.context.RoutineScope#variable}. Variables are visible only in a
  /// statement's own text, not in a view, a default or a check.
  @Nullable BoundExpression variable(List<String> name, boolean required, Position at) {
    if (!isOwnText()) {
      return null;
    }
    ExplicitForms forms = explicitForms();
    if (forms != null) {
      return required ? forms.parameters().find(name, at) : null;
    }
    return seesVariables ? session.services().routineScope().variable(name, required, at) : null;
  }

  /// Returns the recorder for the text that is being bound; null unless that is to be stored.
  @Nullable ExplicitForms explicitForms() {
    return ExplicitForms.of(references);
  }

  /// Records the function that a call or an operator resolves to.
  void resolved(io.halcyon.sql.function.Function function, Position at) {
    if (resolutions != null && view == 0) {
      resolutions.add(function, at);
    }
  }

  /// Returns whether a statement's own text is being bound, rather than SQL stored in the catalog.
  boolean isOwnText() {
    return targets != null && view == 0;
  }

  /// Returns the transition table with this name, or null. It is visible only where variables are.
  BoundQuery.@Nullable TransitionTable transitionTable(List<String> name) {
    return !isOwnText() || !seesVariables || name.size() > 1
        ? null
        : session.services().routineScope().transitionTable(name.getFirst());
  }

  /// Binds `$number`, which in a function body refers to the function's argument.
  BoundExpression parameter(int number, Position at) {
    BoundExpression argument = variable(List.of("$" + number), true, at);
    return argument != null
        ? argument
        : new BoundExpression.Parameter(at, parameters.of(number, at), -1, number);
  }

  /// Returns the context for the predicate of a table's policy. The predicate must not depend on
  /// the reader's settings.
  BindContext ofPolicy(Catalog names, long table) {
    Set<Long> within = new HashSet<>(policyTables);
    within.add(table);
    return new BindContext(
        names,
        SessionContext.FOR_TEXTS.with(session.services()),
        new ParameterTypes(List.of(), true),
        null,
        expansion,
        within);
  }

  /// Tells the recorder, if there is one, what the last item of a scope is.
  void describe(Scope scope, Function<ExplicitItems, ExplicitItems.Item> item) {
    ExplicitForms forms = explicitForms();
    if (forms != null) {
      forms.describe(scope, item.apply(forms.items()));
    }
  }
}
