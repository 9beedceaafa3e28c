package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRandom;
import io.halcyon.sql.context.SessionRoles;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SnapshotName;
import io.halcyon.sql.context.TransactionAccess;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.text.CheckedNames;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.text.scalar.FloatText;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The session information, sequence and sleep functions.
final class SessionFunctions {
  private SessionFunctions() {}

  static void define(KernelTable table) {

    table.any("current_database", (_, session) -> session.database());
    table.any("current_user", (_, session) -> SessionRoles.currentUser(session));
    table.any("session_user", (_, session) -> SessionRoles.sessionUser(session));
    table.any(
        "current_schema",
        (_, session) -> {
          List<String> path = existing(session);
          return path.isEmpty() ? null : path.getFirst();
        });
    table.any(
        "text_regclass",
        (a, session) ->
            CheckedNames.read(
                Objects.requireNonNull(Types.find("regclass")), -1, (String) of(a[0]), session));
    table.any("pgsql_version", (_, _) -> "PostgreSQL 15.0 (Halcyon)");
    addSequenceUses(table, "", false);
    addSequenceUses(table, Function.IN_DEFAULT, true);
    table.any("setval_oid", (a, session) -> set(session, a[0], a[1], true));
    table.any("setval3_oid", (a, session) -> set(session, a[0], a[1], (Boolean) of(a[2])));
    table.any(
        "pg_export_snapshot",
        (_, session) -> SnapshotName.of(session.services().transaction().pinSnapshot()));
    table.any("pg_current_xact_id", (_, session) -> session.services().transaction().id(true));
    table.any(
        "pg_current_xact_id_if_assigned",
        (_, session) -> session.services().transaction().id(false));
    table.one("xid8toxid", (Long id) -> id & 0xFFFF_FFFFL);
    table.oneIn("xid_age", SessionFunctions::age);
    table.oneIn("setseed", SessionFunctions::seed);
    table.any("pg_backend_pid", (_, session) -> session.services().identity().processId());
    table.any(
        "pg_table_is_visible",
        (a, session) -> session.services().nameLookup().relationVisible((Long) of(a[0])));
    table.any("pg_get_expr", (a, _) -> a[0]);
    table.any("pg_get_expr_ext", (a, _) -> a[0]);
    table.any(
        "pg_get_indexdef",
        (a, session) -> session.services().definitions().indexDefinition((Long) of(a[0]), 0));
    table.any(
        "pg_get_indexdef_ext",
        (a, session) ->
            session.services().definitions().indexDefinition((Long) of(a[0]), (Integer) of(a[1])));
    table.any(
        "pg_get_constraintdef",
        (a, session) -> session.services().definitions().constraintDefinition((Long) of(a[0])));
    table.any(
        "pg_get_constraintdef_ext",
        (a, session) -> {
          String text = session.services().definitions().constraintDefinition((Long) of(a[0]));
          boolean pretty = Boolean.TRUE.equals(a[1]);
          // The pretty form omits redundant parentheses.
          return pretty && text != null
              ? text.replaceFirst("(?s)^CHECK \\((\\(.*\\))\\)( NOT VALID)?$", "CHECK $1$2")
              : text;
        });
    for (String name : List.of("pg_get_viewdef", "pg_get_viewdef_ext", "pg_get_viewdef_wrap")) {
      table.any(
          name,
          (a, session) ->
              session.services().definitions().viewDefinition((Long) of(a[0]), session));
    }
    for (String name : List.of("pg_get_viewdef_name", "pg_get_viewdef_name_ext")) {
      table.any(
          name,
          (a, session) ->
              session
                  .services()
                  .definitions()
                  .viewDefinition(
                      (Long) CheckedNames.read(Types.REGCLASS, -1, (String) of(a[0]), session),
                      session));
    }
    table.any(
        "pg_relation_is_updatable",
        (a, session) ->
            session
                .services()
                .definitions()
                .updatable((Long) of(a[0]), (Boolean) of(a[1]), session));
    table.any(
        "pg_column_is_updatable",
        (a, session) ->
            session
                .services()
                .definitions()
                .updatable((Long) of(a[0]), (Integer) of(a[1]), (Boolean) of(a[2]), session));
    table.oneIn("pg_sleep", (Double seconds, SessionContext session) -> sleep(seconds, session));
    table.oneIn(
        "pg_sleep_for(interval)",
        (Interval time, SessionContext session) ->
            sleepUntil(
                Timestamps.addZoned(session.services().clock().nowMicros(), time, session.zone()),
                session));
    table.oneIn("pg_sleep_until(timestamp with time zone)", SessionFunctions::sleepUntil);
    table.any(
        "pg_client_encoding",
        (_, session) ->
            Objects.requireNonNullElse(
                session.services().settings().find("client_encoding"), "UTF8"));
    table.any("getdatabaseencoding", (_, _) -> "UTF8");
    table.any("pg_is_in_recovery", (_, _) -> false);
    table.any(
        "pg_is_wal_replay_paused",
        (_, _) -> {
          throw new SqlError(
                  SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "recovery is not in progress")
              .withHint("Recovery control functions can only be executed during recovery.");
        });
    // There are no objects of these kinds.
    for (String definition :
        List.of(
            "pg_get_statisticsobjdef",
            "pg_get_statisticsobjdef_columns",
            "pg_get_statisticsobjdef_expressions")) {
      table.any(definition, (_, _) -> null);
    }
    table.any(
        "PG_encoding_to_char", (a, _) -> Objects.toString(Encoding.find((Integer) of(a[0])), ""));
    table.any(
        "current_schemas",
        (a, session) -> {
          List<String> path = existing(session);
          if (Boolean.TRUE.equals(a[0]) && !path.contains("pg_catalog")) {
            path.addFirst("pg_catalog");
          }
          String temporary = SchemaDescriptor.TEMPORARY.name();
          if (Boolean.TRUE.equals(a[0])
              && !path.contains(temporary)
              && session.services().nameLookup().isSearchable(temporary)) {
            path.addFirst(temporary);
          }
          return SqlArray.of(Types.NAME, path);
        });
    table.oneIn(
        "show_config_by_name",
        (String name, SessionContext session) -> setting(name, false, session));
    table.twoIn("show_config_by_name_missing_ok", SessionFunctions::setting);
    table.any(
        "set_config_by_name",
        (a, session) -> {
          if (!(a[0] instanceof String name)) {
            throw new SqlError(SqlState.NULL_VALUE_NOT_ALLOWED, "SET requires parameter name");
          }
          String value = (String) a[1];
          boolean local = Boolean.TRUE.equals(a[2]);
          SessionServices services = session.services();
          return services
              .audit()
              .set(name, value, local, () -> services.settings().set(name, value, local));
        });
    table.any(
        "format_type",
        (a, session) -> {
          if (!(a[0] instanceof Long oid)) {
            return null;
          }
          @Nullable SqlType type = Types.find(oid.intValue());
          if (type != null && a[1] == null && !Extension.has(type)) {
            return type.displayName();
          }
          int modifier = a[1] instanceof Integer given ? given : -1;
          @Nullable String name = session.services().displayNames().typeName(oid, modifier);
          return name != null ? name : oid == 0 ? "-" : "???";
        });
  }

  private static @Nullable String setting(String name, Boolean missingOk, SessionContext session) {
    String value = session.services().settings().find(name);
    if (value == null && !missingOk) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "unrecognized configuration parameter \"" + name + "\"");
    }
    return value == null ? null : session.services().settings().formatForShow(name, value);
  }

  /// Tools reread the catalog rows that are younger than their last visit. When a row changed is
  /// not recorded, so each counts as new.
  private static int age(Long xid, SessionContext session) {
    TransactionAccess transaction = session.services().transaction();
    if (xid < TransactionAccess.FIRST_XID) {
      return Integer.MAX_VALUE;
    }
    return xid == transaction.catalogVersion()
        ? 0
        : (int) (Objects.requireNonNull(transaction.id(true)) - xid);
  }

  private static String seed(Double seed, SessionContext session) {
    if (seed.isNaN() || Math.abs(seed) > 1) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "setseed parameter %s is out of allowed range [-1,1]"
              .formatted(FloatText.writeDouble(seed, 1)));
    }
    if (!(session.random() instanceof SessionRandom random)) {
      throw SqlError.unsupported("setseed outside of a session");
    }
    session.services().transaction().flushInserts();
    random.seed(seed);
    return "";
  }

  private static String sleep(double seconds, SessionContext session) {
    session.services().clock().sleep(seconds);
    // A void result is represented as an empty string.
    return "";
  }

  private static String sleepUntil(Long micros, SessionContext session) {
    // Uses doubles, because infinity is the largest long and integer subtraction could overflow.
    return sleep(
        (micros.doubleValue() - (double) session.services().clock().nowMicros()) / 1e6, session);
  }

  /// Returns the schemas of the search path that exist.
  private static List<String> existing(SessionContext session) {
    return new ArrayList<>(
        session.current().searchPath().stream()
            .filter(session.services().nameLookup()::isSearchable)
            .toList());
  }

  /// The functions are strict: none of their arguments is NULL.
  private static Object of(@Nullable Object argument) {
    return Objects.requireNonNull(argument);
  }

  private static Object set(
      SessionContext session, @Nullable Object sequence, @Nullable Object value, boolean called) {
    session.services().sequences().setValue((Long) of(sequence), (Long) of(value), called);
    return of(value);
  }

  private static void addSequenceUses(KernelTable table, String suffix, boolean inDefault) {
    table.vectors(
        "nextval_oid" + suffix,
        (arguments, rows, session) -> nextValues(arguments, rows, session, inDefault));
    table.any(
        "currval_oid" + suffix,
        (a, session) -> session.services().sequences().currentValue((Long) of(a[0]), inDefault));
    table.any(
        "lastval" + suffix, (_, session) -> session.services().sequences().lastValue(inDefault));
  }

  /// Allocating sequence values is a durable write, so consecutive rows allocate theirs in one
  /// call.
  private static Vector nextValues(
      Vector[] arguments, int rows, SessionContext session, boolean inDefault) {
    VectorBuilder values = new VectorBuilder(PhysicalType.LONG, rows);
    for (int from = 0, to = 0; from < rows; from = to) {
      Object sequence = arguments[0].get(from);
      while (to < rows && Objects.equals(arguments[0].get(to), sequence)) {
        to++;
      }
      long[] taken =
          sequence == null
              ? null
              : session.services().sequences().nextValues((Long) sequence, to - from, inDefault);
      for (int i = 0; i < to - from; i++) {
        values.add(taken == null ? null : taken[i]);
      }
    }
    return values.build();
  }
}
