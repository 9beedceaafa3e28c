package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.sql.auth.privilege.SessionPrivileges;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Json;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Produces `pg_stat_activity`, which lists the sessions of all routers. It has PostgreSQL's
/// columns, with addresses as text, and then `router` and `query_tags`. Also produces
/// `pg_stat_gssapi`. Stateless.
final class ActivityRows {
  private ActivityRows() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.custom(
            9_002,
            "pg_stat_activity",
            "datid oid,datname name,pid int4,leader_pid int4,usesysid oid,usename name,application_name text,"
                + "client_addr text,client_hostname text,client_port int4,backend_start timestamptz,"
                + "xact_start timestamptz,query_start timestamptz,state_change timestamptz,wait_event_type text,"
                + "wait_event text,state text,backend_xid xid,backend_xmin xid,query_id int8,query text,"
                + "backend_type text,router text,query_tags jsonb",
            ActivityRows::fill),
        SystemTable.of("pg_catalog.pg_stat_gssapi", ActivityRows::gssapi));
  }

  /// No session uses GSSAPI.
  private static void gssapi(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    SessionPrivileges privileges = new SessionPrivileges(catalog, session);
    for (Sessions.Report report : session.services().activity().sessions().list().sessions()) {
      if (privileges.maySee(report.peer().user())) {
        var _ =
            rows.next().set("pid", report.processId()).all(false, "gss_authenticated", "encrypted");
      }
    }
  }

  private static void fill(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    SessionPrivileges privileges = new SessionPrivileges(catalog, session);
    Sessions.Listing listing = session.services().activity().sessions().list();
    for (Sessions.Report report : listing.sessions()) {
      Sessions.Peer peer = report.peer();
      RoleDescriptor role = catalog.role(peer.user());
      var _ =
          rows.next()
              .set("datid", peer.databaseId())
              .set("datname", peer.database())
              .set("pid", report.processId())
              .set("usesysid", role == null ? null : role.id())
              .set("usename", peer.user())
              .set("application_name", peer.application())
              .set("query", "<insufficient privilege>");
      if (privileges.maySee(peer.user())) {
        details(report, rows);
      }
    }
    // An unresponsive router gets a placeholder row. An error would make the view useless when it
    // is most needed, and an omission would mislead.
    for (String server : listing.silent()) {
      var _ = rows.next().set("backend_type", "no answer").set("router", server);
    }
  }

  private static void details(Sessions.Report report, SystemRows rows) {
    Sessions.Activity activity = report.activity();
    var _ =
        rows.set("client_addr", report.peer().host())
            .set("backend_start", time(report.openedMillis()))
            .set("xact_start", time(activity.transactionMillis()))
            .set("query_start", time(activity.statementMillis()))
            .set("state_change", time(activity.changedMillis()))
            .set("state", activity.state())
            .set("query", activity.statement())
            .set("query_tags", json(activity.tags()))
            .set("backend_type", "client backend")
            .set("router", report.peer().router());
    var _ =
        switch (activity.waitsFor()) {
          case "client" -> rows.set("wait_event_type", "Client").set("wait_event", "ClientRead");
          case "lock" -> rows.set("wait_event_type", "Lock").set("wait_event", "tuple");
          case "intent" -> rows.set("wait_event_type", "Lock").set("wait_event", "transactionid");
          case "advisory" -> rows.set("wait_event_type", "Lock").set("wait_event", "advisory");
          case "table" -> rows.set("wait_event_type", "Lock").set("wait_event", "relation");
          case "read" -> rows.set("wait_event_type", "IO").set("wait_event", "ShardRead");
          case "write" -> rows.set("wait_event_type", "IO").set("wait_event", "ShardWrite");
          case "queue" -> rows.set("wait_event_type", "Timeout").set("wait_event", "FairQueue");
          default -> rows;
        };
  }

  private static @Nullable Json json(Map<String, String> tags) {
    SortedMap<String, Json> members = new TreeMap<>();
    tags.forEach((key, value) -> members.put(key, new Json.Text(value)));
    return members.isEmpty() ? null : new Json.Members(members);
  }

  private static @Nullable Long time(long millis) {
    return millis == 0 ? null : Calendar.ofUnixMillis(millis);
  }
}
