package io.halcyon.sql.system;

import io.halcyon.sql.catalog.store.AdvisoryLockListing;
import io.halcyon.sql.catalog.store.AdvisoryLockStore;
import io.halcyon.sql.context.Sessions;
import java.util.List;

/// `pg_locks`: the metadata locks of the sessions at all routers, and the advisory locks that are
/// held. Stateless.
final class PgLocks {
  private PgLocks() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of(
            "pg_catalog.pg_locks",
            (_, session, rows) -> {
              session
                  .services()
                  .sessions()
                  .list()
                  .sessions()
                  .forEach(each -> addTableLocks(each, rows));
              if (session.services() instanceof AdvisoryLockListing listing) {
                listing.advisoryLocks().forEach(each -> addAdvisoryLock(each, rows));
              }
            }));
  }

  private static void addTableLocks(Sessions.Report session, SystemRows rows) {
    for (Sessions.TableLock lock : session.locks()) {
      var _ =
          rows.next()
              .set("locktype", "relation")
              .set("database", session.peer().databaseId())
              .set("relation", lock.table())
              .set("pid", session.processId())
              .set("mode", lock.exclusive() ? "AccessExclusiveLock" : "AccessShareLock")
              .set("granted", lock.granted())
              .set("fastpath", false);
    }
  }

  private static void addAdvisoryLock(AdvisoryLockStore.Granted lock, SystemRows rows) {
    var _ =
        rows.next()
            .set("locktype", "advisory")
            .set("database", lock.database())
            .set("classid", lock.number() >>> Integer.SIZE)
            .set("objid", Integer.toUnsignedLong((int) lock.number()))
            .set("objsubid", lock.kind() + 1)
            .set("pid", lock.holder().processId())
            .set("mode", lock.holder().exclusive() ? "ExclusiveLock" : "ShareLock")
            .set("granted", true)
            .set("fastpath", false);
  }
}
