package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.BuiltInTriggers;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Executes DDL on triggers (docs/adr/0072).
public record TriggerDdlExecutor(CatalogEditor editor) {
  public String create(RoutineStatement.CreateTrigger create) {
    requireSupported(create);
    Relation table = targetRelation(create.table());
    requireAllowedOn(create, table);
    editor.privilegeChecker().require(Privilege.TRIGGER, table.id());
    TriggerDescriptor old = table.trigger(create.name());
    if (old != null && !create.orReplace()) {
      throw duplicateTrigger(create.name(), table);
    }
    if (old != null && old.constraint()) {
      throw new SqlError(
          SqlState.DUPLICATE_OBJECT,
          "trigger \"%s\" for relation \"%s\" is a constraint trigger"
              .formatted(old.name(), table.name()));
    }
    Set<Event> events = EnumSet.noneOf(Event.class);
    List<Integer> columns = new ArrayList<>();
    for (RoutineStatement.TriggerEvent event : create.events()) {
      events.add(Event.valueOf(event.event()));
      event.columns().forEach(name -> columns.add(column((TableDescriptor) table, name)));
    }
    TransitionNames transitions = TransitionNames.of(create);
    TriggerDescriptor made =
        new TriggerDescriptor(
            old == null ? editor.newId() : old.id(),
            create.name(),
            function(create, events).id(),
            create.timing().equals("BEFORE"),
            create.forEachRow(),
            events,
            columns,
            table instanceof TableDescriptor stored ? condition(create, events, stored) : null,
            Lists.map(create.arguments(), word -> ((Option.Text) word).text()),
            true,
            old == null ? null : old.comment(),
            create.constraint(),
            create.attributes().mayWait(),
            create.attributes().waits(),
            transitions.oldTable(),
            transitions.newTable());
    replace(table, old, made);
    return "CREATE TRIGGER";
  }

  private Relation targetRelation(QualifiedName name) {
    return editor.view().find(name.parts()) instanceof ViewDescriptor view
        ? view
        : ObjectLookup.table(editor.view(), name);
  }

  private void replace(
      Relation relation, @Nullable TriggerDescriptor old, @Nullable TriggerDescriptor now) {
    editor.put(
        relation instanceof ViewDescriptor view
            ? view.replacing(old, now)
            : ((TableDescriptor) relation).replacing(old, now));
  }

  private static int column(TableDescriptor table, String name) {
    ColumnDescriptor column = table.column(name);
    if (column == null) {
      throw DdlErrors.noColumn(table, name);
    }
    return column.id();
  }

  /// Requires the trigger to suit its relation. Views have only `INSTEAD OF` triggers, and only
  /// views have them.
  private static void requireAllowedOn(RoutineStatement.CreateTrigger create, Relation relation) {
    boolean instead = create.timing().equals("INSTEAD OF");
    if (relation instanceof TableDescriptor) {
      if (instead) {
        throw unfit(relation, "Tables cannot have INSTEAD OF triggers.");
      }
      return;
    }
    if (!instead && create.forEachRow()) {
      throw unfit(relation, "Views cannot have row-level BEFORE or AFTER triggers.");
    }
    if (Lists.any(create.events(), each -> each.event().equals("TRUNCATE"))) {
      throw unfit(relation, "Views cannot have TRUNCATE triggers.");
    }
    if (!instead) {
      throw SqlError.unsupported("a trigger for each statement on a view", create.at());
    }
    if (!create.forEachRow()) {
      throw notInstead("must be FOR EACH ROW");
    }
    if (create.when() != null) {
      throw notInstead("cannot have WHEN conditions");
    }
    if (Lists.any(create.events(), each -> !each.columns().isEmpty())) {
      throw notInstead("cannot have column lists");
    }
    if (!create.transitions().isEmpty()) {
      throw unfit(relation, "Triggers on views cannot have transition tables.");
    }
  }

  private static SqlError notInstead(String rule) {
    return new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "INSTEAD OF triggers " + rule);
  }

  private static SqlError unfit(Relation relation, String detail) {
    return new SqlError(
            SqlState.WRONG_OBJECT_TYPE,
            "\"%s\" is a %s"
                .formatted(relation.name(), relation instanceof ViewDescriptor ? "view" : "table"))
        .withDetail(detail);
  }

  private static void requireSupported(RoutineStatement.CreateTrigger create) {
    if (create.constraint() && create.orReplace()) {
      throw SqlError.unsupported("CREATE OR REPLACE CONSTRAINT TRIGGER", create.at());
    }
    if (create.from() != null) {
      throw SqlError.unsupported("a constraint trigger with FROM", create.at());
    }
    if (create.forEachRow()
        && Lists.any(create.events(), each -> each.event().equals("TRUNCATE"))) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "TRUNCATE FOR EACH ROW triggers are not supported");
    }
  }

  private FunctionDescriptor function(RoutineStatement.CreateTrigger create, Set<Event> events) {
    List<String> name = create.function().parts();
    FunctionDescriptor builtIn = BuiltInTriggers.named(name);
    if (builtIn == null || !editor.view().visibleUserFunctions(name).isEmpty()) {
      return function(create.function());
    }
    if (builtIn.id() == BuiltInTriggers.SUPPRESS_REDUNDANT_UPDATES) {
      if (create.timing().equals("INSTEAD OF")) {
        throw invalidDefinition(builtIn.name() + " must be fired BEFORE UPDATE, FOR EACH ROW");
      }
      return builtIn;
    }
    if (!create.timing().equals("BEFORE")
        || !create.forEachRow()
        || events.contains(Event.DELETE)) {
      throw invalidDefinition(
          builtIn.name() + " must be fired BEFORE INSERT or UPDATE, FOR EACH ROW");
    }
    if (create.arguments().size() < 3) {
      throw invalidDefinition(
          builtIn.name() + " needs a tsvector column, a configuration and text columns");
    }
    return builtIn;
  }

  private FunctionDescriptor function(QualifiedName name) {
    String written = String.join(".", name.parts());
    FunctionDescriptor function =
        editor.view().visibleUserFunctions(name.parts()).stream()
            .filter(each -> !each.procedure() && each.argumentTypes().isEmpty())
            .findAny()
            .orElseThrow(() ->
                new SqlError(
                    SqlState.UNDEFINED_FUNCTION,
                    "function %s() does not exist".formatted(written)));
    editor.privilegeChecker().require(Privilege.USAGE, function.schema());
    editor.privilegeChecker().require(Privilege.EXECUTE, function.id());
    if (function.result() != Types.TRIGGER.oid()) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION,
          "function %s must return type trigger".formatted(written));
    }
    return function;
  }

  private @Nullable String condition(
      RoutineStatement.CreateTrigger create, Set<Event> events, TableDescriptor table) {
    Expression written = create.when();
    if (written == null) {
      return null;
    }
    BoundExpression bound =
        RowExpressions.over(editor.view(), editor.session(), null)
            .ofTriggers(table.relation(""))
            .condition(written);
    StoredSql.requireNoSubquery(bound, "trigger WHEN condition");
    String text =
        StoredSql.of(
            written,
            editor.view(),
            (names, each) ->
                RowExpressions.over(names, editor.session(), null)
                    .ofTriggers(table.relation(""))
                    .condition(each));
    int width = table.columns().size();
    for (int column : columnsIn(bound)) {
      boolean old = column < width;
      if (!create.forEachRow()) {
        throw invalidDefinition(
            "statement trigger's WHEN condition cannot reference column values");
      }
      if (events.contains(old ? Event.INSERT : Event.DELETE)) {
        throw invalidDefinition(
            old
                ? "INSERT trigger's WHEN condition cannot reference OLD values"
                : "DELETE trigger's WHEN condition cannot reference NEW values");
      }
      if (!old
          && create.timing().equals("BEFORE")
          && table.columns().get(column - width).generated() == ColumnDescriptor.Generated.STORED) {
        throw invalidDefinition(
            "BEFORE trigger's WHEN condition cannot reference NEW generated columns");
      }
    }
    return text;
  }

  private static Set<Integer> columnsIn(BoundExpression expression) {
    Set<Integer> found = new TreeSet<>();
    if (expression instanceof BoundExpression.Column column) {
      found.add(column.index());
    }
    BoundTrees.children(expression).forEach(child -> found.addAll(columnsIn(child)));
    return found;
  }

  static SqlError invalidDefinition(String message) {
    return new SqlError(SqlState.INVALID_OBJECT_DEFINITION, message);
  }

  public static SqlError duplicateTrigger(String name, Relation table) {
    return new SqlError(
        SqlState.DUPLICATE_OBJECT,
        "trigger \"%s\" for relation \"%s\" already exists".formatted(name, table.name()));
  }

  static SqlError missing(String name, Relation table) {
    return new SqlError(
        SqlState.UNDEFINED_OBJECT,
        "trigger \"%s\" for table \"%s\" does not exist".formatted(name, table.name()));
  }

  public String drop(ObjectStatement.Drop drop) {
    ObjectRef.OnTable named = (ObjectRef.OnTable) drop.objects().getFirst();
    if (editor.view().find(named.table().parts()) == null) {
      editor.skipOrThrow(drop.ifExists(), DdlErrors.undefinedRelation(named.table()));
    } else if (targetRelation(named.table()).trigger(named.name()) == null) {
      editor.skipOrThrow(drop.ifExists(), missing(named.name(), targetRelation(named.table())));
    } else {
      change(named, _ -> null);
    }
    return "DROP TRIGGER";
  }

  public String rename(ObjectStatement.Rename rename) {
    ObjectRef.OnTable named = (ObjectRef.OnTable) rename.object();
    Relation table = targetRelation(named.table());
    if (table.trigger(rename.newName()) != null) {
      throw duplicateTrigger(rename.newName(), table);
    }
    change(named, old -> old.with(rename.newName(), old.enabled(), old.comment()));
    return "ALTER TRIGGER";
  }

  public String comment(ObjectStatement.Comment comment) {
    change(
        (ObjectRef.OnTable) comment.target(),
        old -> old.with(old.name(), old.enabled(), comment.text()));
    return "COMMENT";
  }

  private void change(
      ObjectRef.OnTable named, Function<TriggerDescriptor, @Nullable TriggerDescriptor> change) {
    Relation table = targetRelation(named.table());
    TriggerDescriptor old = table.trigger(named.name());
    if (old == null) {
      throw missing(named.name(), table);
    }
    replace(table, old, change.apply(old));
  }

  /// Removes the triggers that reference a column that is being dropped. Without `cascade`, only
  /// returns their descriptions.
  ///
  /// @param part describes the column in messages
  public List<String> removeDependentsOf(
      TableDescriptor table, ColumnDescriptor column, String part, boolean cascade) {
    List<String> dependents = new ArrayList<>();
    for (TriggerDescriptor trigger : table.triggers()) {
      StoredText.Slot slot = StoredText.Slot.of(StoredText.Kind.TRIGGER_CONDITION, trigger.id());
      boolean names =
          Lists.any(
              editor.snapshot().references().of(table.id(), slot),
              each -> each.isColumn(table.id(), column.id()));
      String what = editor.names().part("trigger", trigger.name(), table);
      if ((names || trigger.columns().contains(column.id())) && cascade) {
        editor.cascadeEffects().recordDrop(what);
        editor.put(editor.snapshot().table(table.id()).replacing(trigger, null));
      } else if (names || trigger.columns().contains(column.id())) {
        dependents.add(what + " depends on " + part);
      }
    }
    return dependents;
  }
}
