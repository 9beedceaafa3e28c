package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.PredefinedRole;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.StoredBytes;
import io.halcyon.sql.catalog.store.StoredBytesListing;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.StatisticsReports;
import io.halcyon.sql.monitor.StatisticsReport;
import io.halcyon.sql.monitor.StatisticsSource;
import io.halcyon.sql.monitor.Usage;
import io.halcyon.sql.monitor.Work;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Produces the views of the whole cluster's usage: by tenant, by database and by role. A user sees
/// the roles that it acts as and the databases that it owns. Serves one scan.
final class UsageRows {
  private static final String FIGURES =
      "statements int8,failed int8,total_time float8,rows_read int8,rows_written int8,"
          + "spilled_bytes int8,running int4,load float8,statements_per_second float8,"
          + "rows_read_per_second float8,rows_written_per_second float8,memory_bytes int8,"
          + "temp_bytes int8,stats_reset timestamptz";
  private static final double NANOS_PER_MILLI = 1e6;
  private static final double NANOS_PER_MINUTE = 60e9;
  private static final double SECONDS_PER_MINUTE = 60;

  private final CatalogSnapshot catalog;
  private final SessionContext session;
  private final SystemRows rows;
  private final PrivilegeChecker user;
  private final boolean seesAll;
  private final StatisticsReport report;
  private final Map<Tenant, Usage> tenants;

  private UsageRows(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    this.catalog = catalog;
    this.session = session;
    this.rows = rows;
    this.user = PrivilegeChecker.of(catalog, session);
    this.seesAll = user.hasPrivilegesOf(PredefinedRole.READ_ALL_STATS);
    this.report = StatisticsReports.fetch(StatisticsSource.Scope.USAGE, 0, session);
    this.tenants = new HashMap<>(report.tenants());
    tenants.keySet().removeIf(this::isDropped);
  }

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.custom(
            9_014,
            "halcyon_stat_usage",
            "datid oid,datname name,usesysid oid,usename name," + FIGURES,
            (catalog, session, rows) -> new UsageRows(catalog, session, rows).byTenant()),
        SystemTable.custom(
            9_015,
            "halcyon_stat_database_usage",
            "datid oid,datname name,stored_bytes int8," + FIGURES,
            (catalog, session, rows) -> new UsageRows(catalog, session, rows).byDatabase()),
        SystemTable.custom(
            9_016,
            "halcyon_stat_role_usage",
            "usesysid oid,usename name,stored_bytes int8," + FIGURES,
            (catalog, session, rows) -> new UsageRows(catalog, session, rows).byRole()));
  }

  private boolean isDropped(Tenant tenant) {
    return (tenant.database() != 0 && database(tenant) == null)
        || (tenant.role() != 0 && role(tenant) == null);
  }

  private @Nullable DatabaseDescriptor database(Tenant tenant) {
    return catalog.find(tenant.database()) instanceof DatabaseDescriptor found ? found : null;
  }

  private @Nullable RoleDescriptor role(Tenant tenant) {
    return tenant.role() != 0 && catalog.find(tenant.role()) instanceof RoleDescriptor found
        ? found
        : null;
  }

  private boolean maySee(@Nullable DatabaseDescriptor database, @Nullable RoleDescriptor role) {
    return seesAll
        || (database != null && user.owns(database.id()))
        || (role != null && user.hasPrivilegesOf(role));
  }

  private void byTenant() {
    tenants.forEach((tenant, usage) -> {
      DatabaseDescriptor database = database(tenant);
      RoleDescriptor role = role(tenant);
      if (maySee(database, role)) {
        var _ =
            next(usage)
                .set("datid", tenant.database())
                .set("datname", database == null ? null : database.name())
                .set("usesysid", tenant.role())
                .set("usename", role == null ? null : role.name());
      }
    });
  }

  private void byDatabase() {
    Map<Integer, Usage> sums = sums(Tenant::database);
    StoredBytes stored = storedBytes();
    for (DatabaseDescriptor database : catalog.databases()) {
      if (maySee(database, null)) {
        var _ =
            next(sums.getOrDefault(database.id(), Usage.NONE))
                .set("datid", database.id())
                .set("datname", database.name())
                .set("stored_bytes", stored == null ? null : stored.ofDatabase(database.id()));
      }
    }
  }

  /// A role that cannot log in is listed if it owns tables.
  private void byRole() {
    Map<Integer, Usage> sums = sums(Tenant::role);
    StoredBytes stored = storedBytes();
    for (RoleDescriptor role : catalog.roles()) {
      boolean listed =
          role.is(RoleDescriptor.Attribute.LOGIN)
              || sums.containsKey(role.id())
              || (stored != null && stored.byOwner().containsKey(role.id()));
      if (listed && role.id() != RoleDescriptor.PUBLIC.id() && maySee(null, role)) {
        var _ =
            next(sums.getOrDefault(role.id(), Usage.NONE))
                .set("usesysid", role.id())
                .set("usename", role.name())
                .set("stored_bytes", stored == null ? null : stored.ofRole(role.id()));
      }
    }
  }

  private Map<Integer, Usage> sums(ToIntFunction<Tenant> group) {
    Map<Integer, Usage> sums = new HashMap<>();
    tenants.forEach((tenant, usage) -> sums.merge(group.applyAsInt(tenant), usage, Usage::plus));
    return sums;
  }

  private @Nullable StoredBytes storedBytes() {
    return session.services().inspection() instanceof StoredBytesListing listing
        ? listing.storedBytes()
        : null;
  }

  private SystemRows next(Usage usage) {
    Work total = usage.total();
    Work perMinute = usage.perMinute();
    long since = Math.max(report.completeSinceMillis(), usage.resetMillis());
    return rows.next()
        .set("statements", total.statements())
        .set("failed", total.failed())
        .set("total_time", total.nanos() / NANOS_PER_MILLI)
        .set("rows_read", total.rowsRead())
        .set("rows_written", total.rowsWritten())
        .set("spilled_bytes", total.spilledBytes())
        .set("running", usage.running())
        .set("load", rounded(perMinute.nanos() / NANOS_PER_MINUTE))
        .set("statements_per_second", rounded(perMinute.statements() / SECONDS_PER_MINUTE))
        .set("rows_read_per_second", rounded(perMinute.rowsRead() / SECONDS_PER_MINUTE))
        .set("rows_written_per_second", rounded(perMinute.rowsWritten() / SECONDS_PER_MINUTE))
        .set("memory_bytes", usage.space().memoryBytes())
        .set("temp_bytes", usage.space().temporaryBytes())
        .set("stats_reset", StatisticsReports.time(since));
  }

  private static double rounded(double rate) {
    return Math.rint(rate * 1_000) / 1_000;
  }
}
