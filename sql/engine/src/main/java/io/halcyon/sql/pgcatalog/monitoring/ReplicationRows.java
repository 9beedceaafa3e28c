package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.auth.privilege.SessionPrivileges;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.ReplicationSlots;
import io.halcyon.sql.context.ReplicationSlots.Progress;
import io.halcyon.sql.context.ReplicationSlots.Reader;
import io.halcyon.sql.context.ReplicationSlots.Slot;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.text.scalar.NetworkText;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Lsn;
import java.util.List;

/// Produces `pg_replication_slots` and `pg_stat_replication`, for the whole cluster. Stateless.
final class ReplicationRows {
  /// How far `restart_lsn` trails the confirmed position. Debezium refuses to resume at a message
  /// below it, and the messages of a large transaction lie below the end of the one before.
  private static final long RESTART_MARGIN = HlcTimestamp.packMillis(1_000);

  private ReplicationRows() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_replication_slots", ReplicationRows::slots),
        SystemTable.of("pg_catalog.pg_stat_replication", ReplicationRows::senders));
  }

  private static void slots(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Slot slot : session.services().activity().sessions().replicationSlots().list()) {
      Reader reader = slot.reader();
      Descriptor found = catalog.whole().find(slot.databaseId());
      var _ =
          rows.next()
              .set("slot_name", slot.name())
              .set("plugin", ReplicationSlots.PLUGIN)
              .set("slot_type", "logical")
              .set("datoid", slot.databaseId())
              .set("database", found instanceof DatabaseDescriptor named ? named.name() : null)
              .set("temporary", slot.temporary())
              .set("active", reader != null)
              .set("active_pid", reader == null ? null : reader.processId())
              .set("confirmed_flush_lsn", slot.confirmed())
              .set("wal_status", slot.lost() ? "lost" : "reserved")
              .set("two_phase", slot.twoPhase());
      if (!slot.lost()) {
        long nowMillis = session.times().arrivalMicros() / 1_000 + Calendar.EPOCH_SECONDS * 1_000;
        long leftMillis = Math.max(0, slot.expiresMillis() - nowMillis);
        var _ =
            rows.set("restart_lsn", Lsn.after(slot.confirmed().timestamp() - RESTART_MARGIN))
                .set("safe_wal_size", Lsn.after(HlcTimestamp.packMillis(leftMillis)).position());
      }
    }
  }

  private static void senders(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    SessionPrivileges privileges = new SessionPrivileges(catalog, session);
    for (Slot slot : session.services().activity().sessions().replicationSlots().list()) {
      Reader reader = slot.reader();
      Progress progress = reader == null ? null : reader.progress();
      if (reader == null || progress == null) {
        continue;
      }
      RoleDescriptor role = catalog.role(reader.user());
      var _ =
          rows.next()
              .set("pid", reader.processId())
              .set("usesysid", role == null ? null : role.id())
              .set("usename", reader.user())
              .set("application_name", reader.application());
      if (privileges.maySee(reader.user())) {
        details(reader, progress, rows);
      }
    }
  }

  private static void details(Reader reader, Progress progress, SystemRows rows) {
    var _ =
        rows.set("client_addr", NetworkText.read(Types.INET, reader.host().replaceFirst("%.*", "")))
            .set("backend_start", Calendar.ofUnixMillis(reader.startedMillis()))
            .set("state", progress.caughtUp() ? "streaming" : "catchup")
            .set("sent_lsn", progress.sent())
            .set("sync_priority", 0)
            .set("sync_state", "async");
    if (progress.replyMillis() != 0) {
      var _ = rows.set("reply_time", Calendar.ofUnixMillis(progress.replyMillis()));
      reported("write", progress.written(), progress, rows);
      reported("flush", progress.flushed(), progress, rows);
      reported("replay", progress.applied(), progress, rows);
    }
  }

  /// A lag is the age that the position had when the client reported it.
  private static void reported(String step, Lsn position, Progress progress, SystemRows rows) {
    if (!position.equals(Lsn.NONE)) {
      long millis = progress.replyMillis() - HlcTimestamp.millisOf(position.timestamp());
      var _ =
          rows.set(step + "_lsn", position)
              .set(step + "_lag", new Interval(0, 0, Math.max(0, millis) * 1_000));
    }
  }
}
