package io.halcyon.sql.kernel;

import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The built-in functions whose every call is audited. They act outside their transaction, and take
/// no secret.
final class AdministrativeFunctions {
  /// By the name of the implementation, which is also the function's.
  static final Map<String, AuditClass> CLASSES =
      Map.ofEntries(
          Map.entry("pg_cancel_backend", AuditClass.ADMIN),
          Map.entry("pg_terminate_backend", AuditClass.ADMIN),
          Map.entry("pg_reload_conf", AuditClass.ADMIN),
          Map.entry("pg_stat_reset", AuditClass.ADMIN),
          Map.entry("pg_stat_reset_single_table_counters", AuditClass.ADMIN),
          Map.entry("pg_stat_reset_subscription_stats", AuditClass.ADMIN),
          Map.entry("pg_stat_statements_reset", AuditClass.ADMIN),
          Map.entry("pg_create_logical_replication_slot", AuditClass.FEED),
          Map.entry("pg_drop_replication_slot", AuditClass.FEED),
          Map.entry("pg_replication_slot_advance", AuditClass.FEED),
          Map.entry("pg_logical_slot_get_binary_changes", AuditClass.FEED),
          Map.entry("pg_logical_slot_peek_binary_changes", AuditClass.FEED));

  private AdministrativeFunctions() {}

  static RowFunction audited(String name, RowFunction function) {
    if (!CLASSES.containsKey(name)) {
      return function;
    }
    return (arguments, session) ->
        session
            .services()
            .audit()
            .perform(
                event(name, arguments),
                () -> Optional.ofNullable(function.apply(arguments, session)))
            .orElse(null);
  }

  static RowFunction.Rows auditedRows(String name, RowFunction.Rows function) {
    if (!CLASSES.containsKey(name)) {
      return function;
    }
    return (arguments, session) ->
        session
            .services()
            .audit()
            .perform(event(name, arguments), () -> function.apply(arguments, session));
  }

  /// The first argument names the session, slot or object.
  private static AuditEvent event(String name, @Nullable Object[] arguments) {
    return AuditEvent.of(
        Objects.requireNonNull(CLASSES.get(name)),
        name,
        arguments.length == 0 ? "" : Objects.toString(arguments[0], ""));
  }
}
