package io.halcyon.router.console;

import com.fasterxml.jackson.core.JsonGenerator;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.router.activity.KeyNames;
import io.halcyon.router.activity.Phase;
import io.halcyon.router.activity.QueryTags;
import io.halcyon.router.activity.RecentEvents;
import io.halcyon.router.activity.StatementLog;
import io.halcyon.router.activity.StatementReport;
import io.halcyon.router.txn.Conflicts;
import io.halcyon.txn.coordinator.Conflict;
import io.halcyon.txn.record.Key;
import java.io.IOException;
import java.util.Locale;

/// Renders this router's client activity as JSON for the console: `running` and `slow` statements,
/// each with its `millis` by phase, and `conflicts`. Thread-safe.
public record Activity(StatementLog statements, RecentEvents<Conflict> conflicts, KeyNames keys) {

  String json() {
    return Json.object(json -> {
      Json.objects(json, "running", statements.running(), each -> write(json, each));
      Json.dated(json, "slow", statements.slow(), each -> write(json, each));
      Json.dated(json, "conflicts", conflicts, each -> write(json, each));
    });
  }

  private static void write(JsonGenerator json, StatementReport statement) throws IOException {
    json.writeNumberField("session", statement.session());
    json.writeStringField("user", statement.user());
    json.writeStringField("database", statement.database());
    json.writeStringField("application", statement.application());
    json.writeStringField("sql", statement.text());
    json.writeStringField("tags", QueryTags.format(statement.tags()));
    json.writeStringField("phase", statement.now().label());
    json.writeObjectFieldStart("millis");
    for (Phase phase : Phase.values()) {
      json.writeNumberField(phase.label(), statement.nanos().getOrDefault(phase, 0L) / 1e6);
    }
    json.writeEndObject();
  }

  private void write(JsonGenerator json, Conflict conflict) throws IOException {
    TxnConflict told = Conflicts.of(conflict);
    json.writeStringField(
        "cause", conflict.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '));
    Key key = conflict.key();
    json.writeStringField("key", key == null ? "" : keys.ofCachedCatalog(key.bytes()));
    json.writeStringField("other", told.other());
    json.writeNumberField("waitedMillis", conflict.waitedMillis());
    json.writeStringField("hint", told.hint());
  }
}
