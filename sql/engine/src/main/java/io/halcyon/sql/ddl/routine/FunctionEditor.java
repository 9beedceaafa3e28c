package io.halcyon.sql.ddl.routine;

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
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.dependency.DependencyValidator;
import io.halcyon.sql.ddl.dependency.DependentPolicies;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.table.TableLayout;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes `ALTER` and `COMMENT` for functions and procedures.
public record FunctionEditor(CatalogEditor editor) {
  public static boolean edits(ObjectKind kind) {
    return kind == ObjectKind.FUNCTION
        || kind == ObjectKind.PROCEDURE
        || kind == ObjectKind.ROUTINE
        || kind == ObjectKind.AGGREGATE;
  }

  /// Returns the function that a statement refers to.
  public FunctionDescriptor find(ObjectRef object) {
    return new RoutineLookup(editor.view()).find(object);
  }

  /// Stores a new or changed function. It must not capture calls that views and defaults make to
  /// another overload, because they would pass it data that its creator may not see.
  void put(FunctionDescriptor function) {
    List<FunctionDescriptor> others =
        Lists.filter(
            editor.snapshot().routines().named(function.schema(), function.name()),
            each -> each.id() != function.id());
    List<List<Descriptor>> before = Lists.map(others, this::callers);
    boolean known =
        editor.snapshot().routines().named(function.schema(), function.name()).size()
            > others.size();
    editor.transaction().edit().put(function);
    editor.transaction().catalogChanged();
    for (int i = 0; i < others.size(); i++) {
      FunctionDescriptor other = others.get(i);
      for (Descriptor caller : before.get(i)) {
        Set<Integer> resolved = bound(caller);
        if (resolved.contains(function.id()) || !resolved.contains(other.id())) {
          throw SqlError.unsupported(
              "a function that \"%s\" would call in the place of %s"
                  .formatted(caller.name(), editor.snapshot().routines().described(other)));
        }
      }
    }
    // Existing calls of this name resolved to a cast, or to an extension's function, which is
    // visible in every schema.
    List<Descriptor> taken =
        known
            ? List.of()
            : Lists.filter(
                new Dependents(editor.snapshot()).mayResolveTo(function),
                each -> bound(each).contains(function.id()));
    if (!taken.isEmpty()) {
      throw SqlError.unsupported(
          "a function that \"%s\" would call in the place of what is built in"
              .formatted(taken.getFirst().name()));
    }
  }

  /// Returns the views, tables and domains whose stored SQL calls a function.
  public List<Descriptor> callers(FunctionDescriptor function) {
    CatalogSnapshot catalog = editor.snapshot();
    boolean only = catalog.routines().named(function.schema(), function.name()).size() == 1;
    return new Dependents(catalog)
        .of(function).stream()
            .filter(each ->
                Lists.any(
                    StoredTexts.of(each), text -> catalog.references().uses(text, function.id())))
            .filter(each -> only || bound(each).contains(function.id()))
            .toList();
  }

  /// Returns the ids of the functions to which an object's stored SQL currently resolves.
  private Set<Integer> bound(Descriptor object) {
    DependencyValidator validator = new DependencyValidator(editor);
    return switch (object) {
      case Relation view when view.query() != null ->
          UserCalls.in(validator.bind(view, editor.snapshot()));
      case TableDescriptor table -> {
        TableLayout layout = DependencyValidator.layout(table, editor.snapshot());
        List<@Nullable BoundExpression> all = new ArrayList<>(layout.defaults());
        all.addAll(layout.invariants());
        table.triggers().forEach(trigger -> all.add(layout.conditionOf(trigger)));
        Set<Integer> called = new HashSet<>(UserCalls.in(all));
        for (BoundQuery condition : new DependentPolicies(editor).bind(table, editor.snapshot())) {
          called.addAll(UserCalls.in(condition));
        }
        yield called;
      }
      default -> Set.of();
    };
  }

  public String alter(RoutineStatement.AlterFunction alter) {
    FunctionDescriptor function = find(alter.routine());
    if (function.aggregate() != null) {
      throw isAggregate(function);
    }
    FunctionAttributes attributes =
        new FunctionAttributes(editor, alter.attributes(), function, function.procedure());
    editor
        .transaction()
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

  public static SqlError isAggregate(FunctionDescriptor function) {
    return new SqlError(
        SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an aggregate function".formatted(function.name()));
  }

  public String comment(ObjectStatement.Comment comment) {
    FunctionDescriptor function = find(comment.target());
    editor
        .transaction()
        .edit()
        .put(
            function.with(
                function.volatility(), function.strict(), function.settings(), comment.text()));
    return "COMMENT";
  }

  /// Moves or renames a function. A null schema or name stays unchanged.
  public String move(ObjectRef object, @Nullable SchemaDescriptor place, @Nullable String name) {
    FunctionDescriptor old = find(object);
    FunctionDescriptor moved =
        old.named(place == null ? old.schema() : place.id(), name == null ? old.name() : name);
    FunctionDescriptor there =
        editor.snapshot().routines().find(moved.schema(), moved.name(), moved.argumentTypes());
    if (there != null && (name != null || there.id() != old.id())) {
      throw new SqlError(
          SqlState.DUPLICATE_FUNCTION,
          "function %s already exists in schema \"%s\""
              .formatted(
                  editor.snapshot().routines().described(there),
                  editor.snapshot().schemaName(there.schema())));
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
}
