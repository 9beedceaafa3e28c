package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.KeyDescriber;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.store.AdvisoryLockListing;
import io.halcyon.sql.catalog.store.AdvisoryLockStore;
import io.halcyon.sql.context.ClusterLocks;
import io.halcyon.sql.context.ClusterLocks.Mode;
import io.halcyon.sql.context.ClusterLocks.RowLock;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.Sessions;
import io.halcyon.sql.encoding.DecodedKey;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// One scan of `pg_locks`: the holders and waiters of table, row and advisory locks at all routers.
final class PgLocks {

  private static final int TUPLES_PER_PAGE = 1_000;

  /// The maximum number of uncontended advisory locks that are listed.
  private static final int ADVISORY_LOCKS_MAX = 10_000;

  private record Advisory(int database, int space, long number) {}

  private final CatalogSnapshot catalog;
  private final SessionServices services;
  private final SystemRows rows;
  private final KeyDescriber names;
  private final Set<Advisory> awaited = new HashSet<>();
  private long uncontendedAdvisoryLocks;

  private PgLocks(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    this.catalog = catalog.whole();
    this.services = session.services();
    this.rows = rows;
    this.names = KeyDescriber.of(catalog, PrivilegeChecker.of(catalog, session));
  }

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.extended(
            "pg_catalog.pg_locks",
            "locked_object text",
            (catalog, session, rows) -> new PgLocks(catalog, session, rows).fill()));
  }

  private void fill() {
    ClusterLocks locks = services.activity().clusterLocks();
    locks.sessions().sessions().forEach(this::addSession);
    Map<Bytes, List<RowLock>> byKey = new LinkedHashMap<>();
    locks
        .rows()
        .forEach(lock -> byKey.computeIfAbsent(lock.key(), _ -> new ArrayList<>()).add(lock));
    int number = 0;
    for (List<RowLock> ofRow : byKey.values()) {
      addRow(ofRow, number++);
    }
    if (services.inspection() instanceof AdvisoryLockListing listing) {
      for (AdvisoryLockStore.Granted lock : listing.advisoryLocks(this::admit)) {
        addAdvisory(advisory(lock), lock.holder().processId(), !lock.holder().exclusive(), true, 0);
      }
    }
    long omitted = locks.omitted() + Math.max(0, uncontendedAdvisoryLocks - ADVISORY_LOCKS_MAX);
    if (omitted > 0) {
      services
          .notices()
          .send(
              new SqlError(
                  SqlState.SUCCESSFUL_COMPLETION,
                  "pg_locks omits up to %d more locks".formatted(omitted)));
    }
    for (String server : locks.sessions().silent()) {
      services
          .notices()
          .send(
              new SqlError(
                  SqlState.WARNING, "no answer from " + server + ": locks may be missing"));
    }
  }

  private static Advisory advisory(AdvisoryLockStore.Granted lock) {
    return new Advisory(lock.database(), lock.kind(), lock.number());
  }

  private boolean admit(AdvisoryLockStore.Granted lock) {
    return awaited.contains(advisory(lock)) || ++uncontendedAdvisoryLocks <= ADVISORY_LOCKS_MAX;
  }

  private void addSession(Sessions.Report session) {
    int database = session.peer().databaseId();
    long since = session.locks().waitMillis();
    for (Sessions.TableLock lock : session.locks().tables()) {
      var _ =
          add("relation", session.processId(), lock.mode(), lock.granted(), since)
              .set("database", database)
              .set("relation", lock.table())
              .set("locked_object", names.relation(lock.table()));
    }
    ClusterLocks.AdvisoryWait wait = session.locks().advisory();
    if (wait != null) {
      Advisory lock = new Advisory(database, wait.space(), wait.number());
      awaited.add(lock);
      addAdvisory(lock, session.processId(), wait.shared(), false, since);
    }
  }

  /// Monitoring queries match waiters to holders by `page` and `tuple`, or by `transactionid`.
  /// Locked rows get sequential numbers for that, because a hash would reveal the key.
  private void addRow(List<RowLock> locks, int number) {
    RowLock first = locks.getFirst();
    DecodedKey key = DecodedKey.of(catalog, first.key().array());
    String name = names.describe(first.key().array());
    boolean contended = first.granted() && !locks.getLast().granted();
    for (RowLock lock : locks) {
      var _ =
          add("tuple", lock.processId(), lock.mode(), lock.granted(), lock.waitMillis())
              .set("database", key == null ? null : catalog.databaseOf(key.table()))
              .set("relation", key == null ? null : key.table().id())
              .set("page", number / TUPLES_PER_PAGE)
              .set("tuple", number % TUPLES_PER_PAGE + 1)
              .set("transactionid", contended ? xid(first.transaction()) : null)
              .set("virtualtransaction", lock.transaction())
              .set("locked_object", name);
    }
  }

  /// Returns the low 32 bits of a transaction's brief name, by which it can be aborted too.
  private static Long xid(String transaction) {
    return HexFormat.fromHexDigitsToLong(transaction) & 0xFFFF_FFFFL;
  }

  private void addAdvisory(
      Advisory lock, int processId, boolean shared, boolean granted, long since) {
    int high = (int) (lock.number() >>> Integer.SIZE);
    int low = (int) lock.number();
    var _ =
        add("advisory", processId, shared ? Mode.SHARE : Mode.EXCLUSIVE, granted, since)
            .set("database", lock.database())
            .set("classid", Integer.toUnsignedLong(high))
            .set("objid", Integer.toUnsignedLong(low))
            .set("objsubid", lock.space() + 1)
            .set(
                "locked_object",
                "advisory lock "
                    + (lock.space() == 0
                        ? Long.toString(lock.number())
                        : "(" + high + ", " + low + ")"));
  }

  private SystemRows add(String type, int processId, Mode mode, boolean granted, long sinceMillis) {
    return rows.next()
        .set("locktype", type)
        .set("pid", processId == 0 ? null : processId)
        .set("mode", mode.label())
        .set("granted", granted)
        .set("fastpath", false)
        .set("waitstart", granted || sinceMillis == 0 ? null : Calendar.ofUnixMillis(sinceMillis));
  }
}
