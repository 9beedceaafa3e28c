package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundChange.Target;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.Catalog;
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

/// What the binders of one statement share. Not thread-safe.
final class BindContext {
  final Catalog catalog;
  final SessionContext session;
  final ParameterTypes parameters;
  final Coercion coercion;
  final OperatorBinder operators;
  final TypeBinder types;
  final Expansion expansion;
  // The tables within whose policies this is.
  final Set<Long> policed;
  final @Nullable Function<RelationDescriptor, Target> targets;
  // The changes within WITH that were bound so far.
  final List<BoundQuery.Changed> changed = new ArrayList<>();

  // The id of the view whose query is being bound; 0 for none.
  long view;
  SystemColumns systemColumns = new SystemColumns(false);
  // Is told what calls and operators mean; null if nobody asks.
  @Nullable Resolutions resolutions;

  /// For what changes no rows.
  ///
  /// @param declared types of the parameters; `unknown` where they are to be found
  /// @param fixed whether there are no parameters but those
  BindContext(Catalog catalog, SessionContext session, List<SqlType> declared, boolean fixed) {
    this(catalog, session, declared, fixed, null);
  }

  /// @param targets what changes of a table must know of it; null where nothing may be changed
  BindContext(
      Catalog catalog,
      SessionContext session,
      List<SqlType> declared,
      boolean fixed,
      @Nullable Function<RelationDescriptor, Target> targets) {
    this(catalog, session, new ParameterTypes(declared, fixed), targets, new Expansion(), Set.of());
  }

  private BindContext(
      Catalog catalog,
      SessionContext session,
      ParameterTypes parameters,
      @Nullable Function<RelationDescriptor, Target> targets,
      Expansion expansion,
      Set<Long> policed) {
    this.expansion = expansion;
    this.policed = policed;
    this.targets = targets;
    this.catalog = catalog;
    this.session = session;
    this.parameters = parameters;
    this.coercion = new Coercion(catalog, session, parameters);
    this.operators = new OperatorBinder(catalog, coercion, this::resolved);
    this.types = new TypeBinder(catalog);
  }

  /// See {@link io.halcyon.sql.context.SessionServices#variable}. Only a statement's own text knows
  /// variables: not that of a view, a default or a check.
  @Nullable BoundExpression variable(List<String> name, boolean required, Position at) {
    return targets == null || view != 0 ? null : session.services().variable(name, required, at);
  }

  /// Notes which function a call or an operator means.
  void resolved(io.halcyon.sql.function.Function function, Position at) {
    if (resolutions != null && view == 0) {
      resolutions.add(function, at);
    }
  }

  /// Returns whether what is being bound is a statement's own text, and none that a catalog keeps.
  boolean isOwnText() {
    return targets != null && view == 0;
  }

  /// Returns the transition table that a name means, as far as variables are known; else null.
  BoundQuery.@Nullable Given transitionTable(List<String> name) {
    return targets == null || view != 0 || name.size() > 1
        ? null
        : session.services().transitionTable(name.getFirst());
  }

  /// Returns what `$number` stands for: in the body of a function its argument.
  BoundExpression parameter(int number, Position at) {
    BoundExpression argument = variable(List.of("$" + number), true, at);
    return argument != null
        ? argument
        : new BoundExpression.Parameter(at, parameters.of(number, at), -1, number);
  }

  /// Returns that of a condition of a table's policy, which means the same whatever the reader's
  /// settings are.
  BindContext ofPolicy(Catalog names, long table) {
    Set<Long> within = new HashSet<>(policed);
    within.add(table);
    return new BindContext(
        names,
        SessionContext.FOR_TEXTS.with(session.services()),
        new ParameterTypes(List.of(), true),
        null,
        expansion,
        within);
  }
}
