package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.BuiltInTriggers;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Deparses a user-defined trigger into SQL. Immutable.
public record TriggerDeparser(Relation table, TriggerDescriptor trigger) {
  public static List<TriggerDeparser> all(CatalogSnapshot catalog) {
    List<TriggerDeparser> all = new ArrayList<>();
    for (Descriptor object : catalog.all()) {
      if (object instanceof Relation table) {
        table.triggers().forEach(trigger -> all.add(new TriggerDeparser(table, trigger)));
      }
    }
    return all;
  }

  public List<Event> events() {
    return trigger.events().stream().sorted().toList();
  }

  public String timing() {
    return trigger.timing(table);
  }

  public String orientation() {
    return trigger.eachRow() ? "ROW" : "STATEMENT";
  }

  public @Nullable String condition(CatalogView reader) {
    String text = trigger.condition();
    return text == null
        ? null
        : "("
            + ExpressionDeparser.deparse(
                text,
                ExpressionDeparser.NameScope.trigger(table),
                reader.searchPath(),
                reader.snapshot())
            + ")";
  }

  public String action(CatalogView reader) {
    FunctionDescriptor function = reader.snapshot().routines().of(trigger.function()).descriptor();
    return trigger.arguments().stream()
        .map(word -> QuotedLiteral.of(word))
        .collect(
            Collectors.joining(
                ", ",
                "EXECUTE FUNCTION "
                    + (BuiltInTriggers.has(function.id())
                        ? function.name()
                        : new FunctionDeparser(function, reader).name())
                    + "(",
                ")"));
  }

  /// Returns the `CREATE TRIGGER` statement.
  public String definition(boolean brief, CatalogView reader) {
    String condition = condition(reader);
    return "CREATE %sTRIGGER %s %s %s ON %s %sFOR EACH %s %s%s"
        .formatted(
            trigger.constraint() ? "CONSTRAINT " : "",
            QuotedName.of(trigger.name()),
            timing(),
            String.join(" OR ", Lists.map(events(), this::event)),
            QuotedName.along(
                brief ? reader.searchPath() : List.of(),
                reader.snapshot().schemaName(table.schema()),
                table.name()),
            trigger.constraint() ? deferral() : transitions(),
            orientation(),
            condition == null ? "" : "WHEN (" + condition + ") ",
            action(reader));
  }

  private String event(Event event) {
    List<String> columns =
        Lists.map(
            trigger.columns(),
            id -> QuotedName.of(((TableDescriptor) table).columnById(id).name()));
    return event == Event.UPDATE && !columns.isEmpty()
        ? "UPDATE OF " + String.join(", ", columns)
        : event.name();
  }

  private String deferral() {
    return (trigger.deferrable() ? "" : "NOT ")
        + "DEFERRABLE INITIALLY "
        + (trigger.initiallyDeferred() ? "DEFERRED " : "IMMEDIATE ");
  }

  private String transitions() {
    String both = transition("OLD", trigger.oldTable()) + transition("NEW", trigger.newTable());
    return both.isEmpty() ? "" : "REFERENCING " + both;
  }

  private static String transition(String which, @Nullable String name) {
    return name == null ? "" : which + " TABLE AS " + QuotedName.of(name) + " ";
  }
}
