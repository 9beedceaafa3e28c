package io.halcyon.sql.auth.audit;

import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Describes the calls of the functions of `pg_cron` that change schedules. Stateless.
final class CronCalls {
  private static final Set<String> FUNCTIONS =
      Set.of("schedule", "schedule_in_database", "alter_job", "unschedule");

  private CronCalls() {}

  static boolean changesSchedules(FunctionDescriptor function, CatalogSnapshot catalog) {
    if (!function.definer() || !FUNCTIONS.contains(function.name())) {
      return false;
    }
    CronObjects objects = CronObjects.of(catalog);
    return objects != null && objects.schema().id() == function.schema();
  }

  static boolean holdsSchedules(TableDescriptor table, CatalogSnapshot catalog) {
    CronObjects objects = table.name().equals("job") ? CronObjects.of(catalog) : null;
    return objects != null && objects.schema().id() == table.schema();
  }

  static AuditEvent event(FunctionDescriptor function, @Nullable Object[] arguments) {
    String job = "";
    StringJoiner given = new StringJoiner(", ");
    for (int i = 0; i < arguments.length; i++) {
      String name = function.parameters().get(i).name();
      if (arguments[i] == null) {
        continue;
      }
      String value = String.valueOf(arguments[i]);
      switch (name) {
        case "job_name", "job_id" -> job = plain(value);
        case "schedule", "database", "username", "active" ->
            given.add(name + " => " + plain(value));
        default -> given.add(name + " => " + AuditText.ofScript(value));
      }
    }
    return AuditEvent.of(AuditClass.JOB, "cron." + function.name(), job)
        .with("arguments", AuditText.bounded(given.toString()));
  }

  /// A caller who mixes up the arguments may pass a command, whose secrets are quoted.
  private static String plain(String text) {
    boolean quotes = text.indexOf('\'') >= 0 || text.indexOf('$') != text.lastIndexOf('$');
    return quotes ? AuditText.HIDDEN : AuditText.bounded(text);
  }
}
