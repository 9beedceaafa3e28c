package io.halcyon.sql.ddl;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.bind.RoutineLookup;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.table.TableLayout;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Executes `ALTER`, `DROP` and `COMMENT` for functions and procedures.
record FunctionEditor(DdlExecutor ddl) {
  static boolean edits(ObjectKind kind) {
    return kind == ObjectKind.FUNCTION
        || kind == ObjectKind.PROCEDURE
        || kind == ObjectKind.ROUTINE
        || kind == ObjectKind.AGGREGATE;
  }

  /// Returns the function that a statement refers to.
  FunctionDescriptor find(ObjectRef object) {
    return new RoutineLookup(ddl.view()).find(object);
  }

  /// Stores a new or changed function. It must not capture calls that views and defaults make to
  /// another overload, because they would pass it data that its creator may not see.
  void put(FunctionDescriptor function) {
    List<FunctionDescriptor> others =
        Lists.filter(
            ddl.snapshot().routines().named(function.schema(), function.name()),
            each -> each.id() != function.id());
    List<List<Descriptor>> before = Lists.map(others, this::callers);
    boolean known =
        ddl.snapshot().routines().named(function.schema(), function.name()).size() > others.size();
    ddl.transaction().edit().put(function);
    ddl.transaction().catalogChanged();
    for (int i = 0; i < others.size(); i++) {
      FunctionDescriptor other = others.get(i);
      for (Descriptor caller : before.get(i)) {
        Set<Integer> resolved = bound(caller);
        if (resolved.contains(function.id()) || !resolved.contains(other.id())) {
          throw SqlError.unsupported(
              "a function that \"%s\" would call in the place of %s"
                  .formatted(caller.name(), ddl.snapshot().routines().described(other)));
        }
      }
    }
    // Existing calls of this name resolved to a cast, or to an extension's function, which is
    // visible in every schema.
    List<Descriptor> taken = known ? List.of() : callers(function);
    if (!taken.isEmpty()) {
      throw SqlError.unsupported(
          "a function that \"%s\" would call in the place of what is built in"
              .formatted(taken.getFirst().name()));
    }
  }

  /// Returns the views, tables and domains whose stored SQL calls a function.
  private List<Descriptor> callers(FunctionDescriptor function) {
    CatalogSnapshot catalog = ddl.snapshot();
    boolean only = catalog.routines().named(function.schema(), function.name()).size() == 1;
    return new Dependents(catalog)
        .of(function).stream()
            .filter(each -> Dependencies.calls(each, function, catalog))
            .filter(each -> only || bound(each).contains(function.id()))
            .toList();
  }

  /// Returns the ids of the functions to which an object's stored SQL currently resolves.
  private Set<Integer> bound(Descriptor object) {
    DependencyValidator validator = new DependencyValidator(ddl);
    return switch (object) {
      case Relation view when view.query() != null ->
          UserCalls.in(validator.bind(view, ddl.snapshot()));
      case TableDescriptor table -> {
        TableLayout layout = DependencyValidator.layout(table, ddl.snapshot());
        List<@Nullable BoundExpression> all = new ArrayList<>(layout.defaults());
        all.addAll(layout.invariants());
        table.triggers().forEach(trigger -> all.add(layout.conditionOf(trigger)));
        Set<Integer> called = new HashSet<>(UserCalls.in(all));
        for (BoundQuery condition : new DependentPolicies(ddl).bind(table, ddl.snapshot())) {
          called.addAll(UserCalls.in(condition));
        }
        yield called;
      }
      default -> Set.of();
    };
  }

  String alter(RoutineStatement.AlterFunction alter) {
    FunctionDescriptor function = find(alter.routine());
    if (function.aggregate() != null) {
      throw isAggregate(function);
    }
    FunctionAttributes attributes =
        new FunctionAttributes(ddl, alter.attributes(), function, function.procedure());
    ddl.transaction()
        .edit()
        .put(
            function
                .with(
                    attributes.volatility,
                    attributes.strict,
                    attributes.settings,
                    function.comment())
                .secured(attributes.definer, function.restricted()));
    return "ALTER " + alter.routine().kind().words();
  }

  private static SqlError isAggregate(FunctionDescriptor function) {
    return new SqlError(
        SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an aggregate function".formatted(function.name()));
  }

  String comment(ObjectStatement.Comment comment) {
    FunctionDescriptor function = find(comment.target());
    ddl.transaction()
        .edit()
        .put(
            function.with(
                function.volatility(), function.strict(), function.settings(), comment.text()));
    return "COMMENT";
  }

  /// Moves or renames a function. A null schema or name stays unchanged.
  String move(ObjectRef object, @Nullable SchemaDescriptor place, @Nullable String name) {
    FunctionDescriptor old = find(object);
    FunctionDescriptor moved =
        old.named(place == null ? old.schema() : place.id(), name == null ? old.name() : name);
    FunctionDescriptor there =
        ddl.snapshot().routines().find(moved.schema(), moved.name(), moved.argumentTypes());
    if (there != null && (name != null || there.id() != old.id())) {
      throw new SqlError(
          SqlState.DUPLICATE_FUNCTION,
          "function %s already exists in schema \"%s\""
              .formatted(
                  ddl.snapshot().routines().described(there),
                  ddl.snapshot().schemaName(there.schema())));
    }
    List<Descriptor> callers = callers(old);
    if (!callers.isEmpty() && !moved.equals(old)) {
      throw SqlError.unsupported(
          "renaming function \"%s\", which an expression of \"%s\" names,"
              .formatted(old.name(), callers.getFirst().name()));
    }
    put(moved);
    return "ALTER " + object.kind().words();
  }

  String drop(ObjectStatement.Drop drop) {
    List<FunctionDescriptor> named = new ArrayList<>();
    RoutineLookup routines = new RoutineLookup(ddl.view());
    for (ObjectRef object : drop.objects()) {
      SqlError noType = drop.ifExists() ? routines.missingType(object) : null;
      FunctionDescriptor found = noType == null ? routines.lookUp(object) : null;
      if (found == null) {
        ddl.skipOrThrow(drop.ifExists(), noType == null ? routines.missing(object) : noType);
      } else if (found.aggregate() != null && drop.kind() == ObjectKind.FUNCTION) {
        throw isAggregate(found).withHint("Use DROP AGGREGATE to drop aggregate functions.");
      } else {
        named.add(found);
      }
    }
    Set<Integer> droppedTogether = Set.copyOf(Lists.map(named, FunctionDescriptor::id));
    // Dropping one function may cascade to another, so all privileges are checked first.
    named.forEach(each -> ddl.cascadeEffects().runDrop(each.id(), each.schema(), () -> {}));
    ddl.cascadeEffects()
        .run(_ -> {}, () -> named.forEach(each -> remove(each, drop.cascade(), droppedTogether)));
    return "DROP " + drop.kind().words();
  }

  /// Removes the functions whose signatures use a type or row type that is being dropped. Without
  /// `cascade`, only returns their descriptions.
  ///
  /// @param what describes the dropped object in messages
  /// @param droppedTogether objects that are removed in the same statement
  List<String> removeWith(
      int needed,
      Predicate<FunctionDescriptor> needing,
      String what,
      boolean cascade,
      Set<Integer> droppedTogether) {
    List<String> dependents = new ArrayList<>();
    for (Descriptor other : ddl.snapshot().dependents(needed)) {
      if (!(ddl.snapshot().find(other.id()) instanceof FunctionDescriptor function
          && needing.test(function))) {
        continue;
      }
      String described = "function " + ddl.snapshot().routines().described(function);
      if (droppedTogether.contains(function.id())) {
        remove(function, cascade, droppedTogether);
      } else if (cascade) {
        ddl.recordCascade(described);
        remove(function, true, droppedTogether);
      } else {
        dependents.add(described + " depends on " + what);
      }
    }
    return dependents;
  }

  /// Removes a function, unless a cascade has already removed it.
  ///
  /// @param cascade whether to also drop the triggers, views, defaults, checks and indexes that
  ///   call it
  /// @param droppedTogether objects that are removed in the same statement
  void remove(FunctionDescriptor function, boolean cascade, Set<Integer> droppedTogether) {
    if (ddl.snapshot().find(function.id()) == null) {
      return;
    }
    String what = "function " + ddl.snapshot().routines().described(function);
    List<Descriptor> callers = callers(function);
    List<String> dependents = new ArrayList<>();
    for (Descriptor object : new Dependents(ddl.snapshot()).of(function)) {
      boolean calls = callers.contains(object);
      boolean alsoDropped = droppedTogether.contains(object.id());
      switch (ddl.snapshot().find(object.id())) {
        // The relation is removed later, and its removal may be the cause of this one.
        case Relation _ when alsoDropped -> {}
        case Relation view when calls && view.query() != null && cascade ->
            new DropExecutor(ddl).cascadeTo(view, droppedTogether);
        case Relation view when calls && view.query() != null -> dependents.add(view.described());
        case ViewDescriptor view -> dependents.addAll(removeTriggers(view, function, cascade));
        case TableDescriptor table ->
            dependents.addAll(removeUses(table, function, calls, cascade));
        case FunctionDescriptor aggregate
            when aggregate.supportFunctions().contains(function.id()) -> {
          String described = "function " + ddl.snapshot().routines().described(aggregate);
          if (alsoDropped) {
            remove(aggregate, cascade, droppedTogether);
          } else if (cascade) {
            ddl.recordCascade(described);
            remove(aggregate, true, droppedTogether);
          } else {
            dependents.add(described);
          }
        }
        case DomainDescriptor domain when calls && !alsoDropped ->
            dependents.addAll(
                new DependentExpressions(
                        ddl, text -> Dependencies.calls(text, function, ddl.snapshot()), cascade)
                    .removeFrom(domain, droppedTogether));
        case null, default -> {}
      }
    }
    DropExecutor.requireNoDependents(
        Lists.map(dependents, each -> each + " depends on " + what), what);
    if (ddl.snapshot().find(function.id()) != null) {
      ddl.transaction().edit().remove(function.id());
    }
  }

  /// Returns descriptions of the view's triggers that use the function. With `cascade`, removes
  /// them and returns an empty list.
  private List<String> removeTriggers(
      ViewDescriptor view, FunctionDescriptor function, boolean cascade) {
    List<String> parts = new ArrayList<>();
    ViewDescriptor left = view;
    for (TriggerDescriptor trigger :
        Lists.filter(view.triggers(), each -> each.function() == function.id())) {
      parts.add("trigger %s on view %s".formatted(trigger.name(), view.name()));
      left = left.replacing(trigger, null);
    }
    if (!cascade || parts.isEmpty()) {
      return parts;
    }
    parts.forEach(ddl::recordCascade);
    ddl.transaction().edit().put(left);
    return List.of();
  }

  /// Returns descriptions of the table's parts that use the function. With `cascade`, removes them
  /// and returns an empty list.
  private List<String> removeUses(
      TableDescriptor table, FunctionDescriptor function, boolean inTexts, boolean cascade) {
    FunctionCallFinder callFinder = new FunctionCallFinder(ddl, function, table);
    return new DependentExpressions(ddl, text -> inTexts && callFinder.inExpression(text), cascade)
        .removeFrom(
            table,
            trigger ->
                trigger.function() == function.id() || (inTexts && callFinder.inTrigger(trigger)),
            policy -> inTexts && Lists.any(policy.conditions(), callFinder::inPolicy));
  }
}
