package io.halcyon.sql.kernel;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.ReplicationSlots;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionRoles;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Lsn;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions of replication slots and of `pg_lsn`.
final class ReplicationFunctions {
  private static final String VOID = "";

  private ReplicationFunctions() {}

  static void define(KernelTable table) {
    table.two("pg_wal_lsn_diff", Lsn::minus);
    table.two("pg_lsn_mi", Lsn::minus);
    table.two("pg_lsn_pli", Lsn::plus);
    table.two("numeric_pl_pg_lsn(numeric, pg_lsn)", (Numeric count, Lsn lsn) -> lsn.plus(count));
    table.two("pg_lsn_mii", (Lsn lsn, Numeric count) -> lsn.plus(count.negate()));
    for (String name :
        List.of("pg_current_wal_lsn", "pg_current_wal_insert_lsn", "pg_current_wal_flush_lsn")) {
      table.any(name, (_, session) -> session.services().activity().currentLsn());
    }

    table.any("pg_logical_emit_message_text", ReplicationFunctions::emit);
    table.any("pg_logical_emit_message_bytea", ReplicationFunctions::emit);
    table.any("pg_create_logical_replication_slot", ReplicationFunctions::create);
    table.oneIn("pg_drop_replication_slot", ReplicationFunctions::drop);
    table.twoIn("pg_replication_slot_advance", ReplicationFunctions::advance);
    table.rows("pg_logical_slot_get_binary_changes", (a, session) -> changes(a, true, session));
    table.rows("pg_logical_slot_peek_binary_changes", (a, session) -> changes(a, false, session));
  }

  private static Lsn emit(@Nullable Object[] arguments, SessionContext session) {
    Bytes content =
        arguments[2] instanceof String text
            ? new Bytes(text.getBytes(StandardCharsets.UTF_8))
            : (Bytes) requireNonNull(arguments[2]);
    return session
        .services()
        .transaction()
        .emitMessage(
            Boolean.TRUE.equals(arguments[0]), (String) requireNonNull(arguments[1]), content);
  }

  private static Row create(@Nullable Object[] arguments, SessionContext session) {
    String name = (String) requireNonNull(arguments[0]);
    ReplicationSlots.Request request =
        new ReplicationSlots.Request(
            name,
            (String) requireNonNull(arguments[1]),
            catalog(session).database().id(),
            Boolean.TRUE.equals(arguments[2]),
            Boolean.TRUE.equals(arguments[3]));
    return row(
        name,
        "lsn",
        changing(name, session).create(request, session.services().identity().processId()));
  }

  private static String drop(String name, SessionContext session) {
    changing(name, session).drop(name, session.services().identity().processId());
    return VOID;
  }

  private static Row advance(String name, Lsn target, SessionContext session) {
    Lsn reached =
        changing(name, session).advance(name, target, session.services().identity().processId());
    return row(name, "end_lsn", reached);
  }

  private static List<Object[]> changes(
      @Nullable Object[] arguments, boolean confirms, SessionContext session) {
    if (!(arguments[0] instanceof String name && arguments[3] instanceof SqlArray options)) {
      throw new SqlError(
          SqlState.NULL_VALUE_NOT_ALLOWED, "the slot name and the options must not be null");
    }
    ReplicationSlots.Read read =
        new ReplicationSlots.Read(
            name,
            catalog(session).database().id(),
            arguments[1] instanceof Lsn upTo && !upTo.equals(Lsn.NONE) ? upTo : new Lsn(-1),
            arguments[2] instanceof Number max && max.longValue() != 0
                ? max.longValue()
                : Long.MAX_VALUE,
            pairs(options),
            confirms);
    ReplicationSlots slots = confirms ? changing(name, session) : slots(name, session);
    return Lists.map(
        slots.read(read, session),
        each -> new Object[] {each.position(), each.transactionId(), each.data()});
  }

  private static Map<String, String> pairs(SqlArray options) {
    List<String> texts = new ArrayList<>();
    for (Object element : options.elements()) {
      if (!(element instanceof String text)) {
        throw new SqlError(SqlState.NULL_VALUE_NOT_ALLOWED, "an option must not be null");
      }
      texts.add(text);
    }
    if (texts.size() % 2 != 0) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "the option \"%s\" has no value".formatted(texts.getLast()));
    }
    Map<String, String> pairs = new LinkedHashMap<>();
    for (int i = 0; i < texts.size(); i += 2) {
      if (pairs.put(texts.get(i), texts.get(i + 1)) != null) {
        throw new SqlError(
            SqlState.SYNTAX_ERROR, "the option \"%s\" is given twice".formatted(texts.get(i)));
      }
    }
    return pairs;
  }

  private static Row row(String slot, String column, Lsn position) {
    return new Row(
        List.of("slot_name", column),
        List.of(Types.NAME, Types.LSN),
        new @Nullable Object[] {slot, position});
  }

  private static CatalogSnapshot catalog(SessionContext session) {
    return requireNonNull(session.services().lastCatalogView()).snapshot();
  }

  /// Returns the slots for a change of one of them, which no rollback undoes.
  private static ReplicationSlots changing(String name, SessionContext session) {
    ReplicationSlots slots = slots(name, session);
    session.services().inputs().preventRetry("it has changed a replication slot");
    return slots;
  }

  private static ReplicationSlots slots(String name, SessionContext session) {
    SessionServices services = session.services();
    // Slots have no past, so a transaction that reads one needs the attribute today.
    CatalogSnapshot catalog = catalog(session);
    RoleDescriptor role =
        SessionRoles.find(
            Objects.requireNonNullElse(catalog.present(), catalog), session, session.user());
    boolean allowed =
        services.privileges().superuser()
            || (role != null && role.is(RoleDescriptor.Attribute.REPLICATION));
    services.identity().auditHook().onAccess("REPLICATION", "slot " + name, allowed);
    if (!allowed) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "must be superuser or replication role to use replication slots");
    }
    return services.activity().sessions().replicationSlots();
  }
}
