package io.halcyon.sql.system;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.lexer.QuotedName;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A user's trigger as SQL. Immutable.
record TriggerText(TableDescriptor table, TriggerDescriptor trigger) {
  static List<TriggerText> all(CatalogSnapshot catalog) {
    List<TriggerText> all = new ArrayList<>();
    for (Descriptor object : catalog.all()) {
      if (object instanceof TableDescriptor table) {
        table.triggers().forEach(trigger -> all.add(new TriggerText(table, trigger)));
      }
    }
    return all;
  }

  List<Event> events() {
    return trigger.events().stream().sorted().toList();
  }

  String timing() {
    return trigger.before() ? "BEFORE" : "AFTER";
  }

  String orientation() {
    return trigger.eachRow() ? "ROW" : "STATEMENT";
  }

  @Nullable String condition(CatalogView reader) {
    String text = trigger.condition();
    return text == null
        ? null
        : "(" + ExpressionTexts.shown(text, reader.searchPath(), reader.snapshot()) + ")";
  }

  String action(CatalogView reader) {
    FunctionDescriptor function = reader.snapshot().routines().of(trigger.function()).descriptor();
    return trigger.arguments().stream()
        .map(word -> "'" + word.replace("'", "''") + "'")
        .collect(
            Collectors.joining(
                ", ", "EXECUTE FUNCTION " + new FunctionText(function, reader).name() + "(", ")"));
  }

  /// Returns the statement that would make it.
  String definition(boolean brief, CatalogView reader) {
    List<String> columns =
        trigger.columns().stream().map(id -> QuotedName.of(table.columnById(id).name())).toList();
    String condition = condition(reader);
    return "CREATE TRIGGER %s %s %s%s ON %s FOR EACH %s %s%s"
        .formatted(
            QuotedName.of(trigger.name()),
            timing(),
            events().stream().map(Event::name).collect(Collectors.joining(" OR ")),
            columns.isEmpty() ? "" : " OF " + String.join(", ", columns),
            QuotedName.along(
                brief ? reader.searchPath() : List.of(),
                reader.snapshot().schemaName(table.schema()),
                table.name()),
            orientation(),
            condition == null ? "" : "WHEN (" + condition + ") ",
            action(reader));
  }
}
