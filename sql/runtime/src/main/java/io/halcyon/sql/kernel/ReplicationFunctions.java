package io.halcyon.sql.kernel;

import static java.util.Objects.requireNonNull;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.ReplicationSlots;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Lsn;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.Row;
import java.util.List;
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
      table.any(name, (_, session) -> session.services().currentLsn());
    }

    table.any("pg_create_logical_replication_slot", ReplicationFunctions::create);
    table.oneIn("pg_drop_replication_slot", ReplicationFunctions::drop);
    table.twoIn("pg_replication_slot_advance", ReplicationFunctions::advance);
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
    return row(name, "lsn", slots(name, session).create(request, session.services().processId()));
  }

  private static String drop(String name, SessionContext session) {
    slots(name, session).drop(name, session.services().processId());
    return VOID;
  }

  private static Row advance(String name, Lsn target, SessionContext session) {
    Lsn reached = slots(name, session).advance(name, target, session.services().processId());
    return row(name, "end_lsn", reached);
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

  /// Returns the slots for a change of one of them.
  private static ReplicationSlots slots(String name, SessionContext session) {
    SessionServices services = session.services();
    RoleDescriptor role = catalog(session).role(session.user());
    boolean allowed =
        services.superuser() || (role != null && role.is(RoleDescriptor.Attribute.REPLICATION));
    services.auditHook().onAccess("REPLICATION", "slot " + name, allowed);
    if (!allowed) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "must be superuser or replication role to use replication slots");
    }
    services.inputs().preventReplay("it has changed a replication slot");
    return services.sessions().replicationSlots();
  }
}
