package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.Limits;
import io.halcyon.sql.catalog.ObjectCounts;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.StoredBytes;
import io.halcyon.sql.catalog.store.StoredBytesListing;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `halcyon_limits`: the limits of databases and roles, with their current use. Stateless.
final class LimitRows {
  private LimitRows() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.custom(
            9_080,
            "halcyon_limits",
            "kind text,id oid,name name,parameter text,setting text,maximum int8,used int8",
            LimitRows::fill));
  }

  private static void fill(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    StoredBytes stored = null;
    for (Descriptor holder : visibleHolders(catalog, session)) {
      Limits limits = Limits.of(holder);
      if (stored == null
          && limits.has(Limit.STORED_BYTES)
          && session.services().inspection() instanceof StoredBytesListing listing) {
        stored = listing.storedBytes();
      }
      for (Limit limit : Limit.ALL) {
        if (limits.has(limit)) {
          var _ =
              rows.next()
                  .set("kind", holder instanceof RoleDescriptor ? "role" : "database")
                  .set("id", (long) holder.id())
                  .set("name", holder.name())
                  .set("parameter", limit.setting())
                  .set("setting", limit.format(limits.get(limit)))
                  .set("maximum", limits.get(limit))
                  .set("used", used(catalog, holder, limit, stored));
        }
      }
    }
  }

  /// A tenant sees its own database, the databases that it owns, and the roles of which it is a
  /// member.
  private static List<Descriptor> visibleHolders(CatalogSnapshot catalog, SessionContext session) {
    PrivilegeChecker user = PrivilegeChecker.of(catalog, session);
    boolean monitors = user.hasPrivilegesOf(PredefinedRole.READ_ALL_STATS);
    List<Descriptor> holders = new ArrayList<>();
    for (DatabaseDescriptor database : catalog.databases()) {
      if (monitors || database.id() == catalog.database().id() || user.owns(database.id())) {
        holders.add(database);
      }
    }
    for (RoleDescriptor role : catalog.roles()) {
      if (monitors || user.isMemberOf(role)) {
        holders.add(role);
      }
    }
    return holders;
  }

  private static @Nullable Long used(
      CatalogSnapshot catalog, Descriptor holder, Limit limit, @Nullable StoredBytes stored) {
    if (limit == Limit.OBJECTS) {
      return ObjectCounts.of(catalog, holder.id());
    }
    if (limit != Limit.STORED_BYTES || stored == null) {
      return null;
    }
    return holder instanceof RoleDescriptor
        ? stored.ofRole(holder.id())
        : stored.ofDatabase(holder.id());
  }
}
