package io.halcyon.router.feed;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.auth.privilege.KeyPrivileges;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.error.SqlError;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Checks that a change feed's caller may read its sources. Thread-safe; blocks.
///
/// @param job null for a client's feed. A job has its role's privileges even without TLS
record ChangefeedPrivileges(
    Access access,
    DistributedSqlEngine engine,
    Caller caller,
    FeedJobSpec.@Nullable Definition job) {
  /// Checks the current privileges, whatever past timestamp the feed is at. For a table that has
  /// since been dropped, the privileges at that timestamp apply.
  ///
  /// @throws io.halcyon.sql.error.SqlError 42501 if the caller may not read a source
  void require(Position position, ChangefeedSchema then) {
    if (isTrusted()) {
      return;
    }
    CatalogSnapshot now = engine.catalog();
    requireDestination(now);
    KeyPrivileges keys = checker(now).keyPrivileges();
    for (Source source : position.sources()) {
      if (source instanceof Source.Pairs pairs) {
        KeyAccess access = KeyAccess.ofPrefix(KeyRight.READ, pairs.stored().toByteArray());
        runAudited(access.privilege().name(), access.auditPrefix(), () -> keys.require(access));
      }
    }
    for (Source.Table table : position.tables()) {
      if (!table.gone() && !table.implied()) {
        CatalogSnapshot catalog = now.find(table.id()) == null ? then.catalog() : now;
        runAudited(Privilege.SELECT.name(), table.name(), () -> requireReadable(table, catalog));
      }
    }
  }

  /// Checks the tables' privileges at a feed's start too, as for any read of the past. A superuser
  /// need not have existed then.
  ///
  /// @throws SqlError 42501 if the caller could not read a table then
  void requireAtStart(Position start, ChangefeedSchema then) {
    if (isTrusted() || checker(engine.catalog()).isSuperuser()) {
      return;
    }
    for (Source.Table table : start.tables()) {
      if (!table.gone() && !table.implied()) {
        try {
          requireReadable(table, then.catalog());
        } catch (SqlError refusal) {
          access.countAccess(caller, Privilege.SELECT.name(), table.name(), false);
          throw new SqlError(
                  SqlState.INSUFFICIENT_PRIVILEGE,
                  "permission denied for table \"%s\" as of the feed's start; start it later"
                      .formatted(table.name()))
              .withDetail(refusal.message());
        }
      }
    }
  }

  /// Records what a feed reads. The names are the catalog's, because a client may write any into a
  /// position. Blocks.
  ///
  /// @throws HalcyonException if the record cannot be written
  void recordStart(Position position, CatalogSnapshot catalog) {
    StringJoiner objects = new StringJoiner(", ");
    for (Source source : position.sources()) {
      if (source instanceof Source.Pairs pairs) {
        objects.add(KeyAccess.ofPrefix(KeyRight.READ, pairs.stored().toByteArray()).auditPrefix());
      } else if (source instanceof Source.Table followed
          && !followed.implied()
          && catalog.find(followed.id()) instanceof TableDescriptor table) {
        CatalogSnapshot own = catalog.in(catalog.databaseOf(table));
        objects.add(
            String.join(".", own.database().name(), own.schemaName(table.schema()), table.name()));
      }
    }
    try {
      access
          .trail()
          .record(
              caller.actor("", ""), AuditEvent.of(AuditClass.FEED, "FOLLOW", objects.toString()));
    } catch (SqlError notWritten) {
      throw new HalcyonException(new Failure.Unavailable(notWritten.message()), notWritten);
    }
  }

  private boolean isTrusted() {
    return job == null ? access.isOpen() : job.role() == 0;
  }

  private void requireReadable(Source.Table table, CatalogSnapshot catalog) {
    PrivilegeChecker checker = checker(catalog);
    checker.require(Privilege.CONNECT, catalog.databaseOf(catalog.table(table.id())));
    checker.requireOn(Privilege.SELECT, table.id());
    if (checker.isSubjectToPoliciesOf(catalog.table(table.id()))) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          ("a feed would expose rows hidden by the row-level security policies of table "
                  + "\"%s\": it needs BYPASSRLS")
              .formatted(table.name()));
    }
  }

  /// @throws SqlError 42501 if a job's role may not write to its destination
  void requireDestination() {
    requireDestination(engine.catalog());
  }

  private void requireDestination(CatalogSnapshot now) {
    if (job != null && job.role() != 0 && !checker(now).mayUseDestination(job.to().name())) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied for destination \"%s\"".formatted(job.to().name()));
    }
  }

  private PrivilegeChecker checker(CatalogSnapshot catalog) {
    if (job == null) {
      return PrivilegeChecker.of(catalog, caller.name());
    }
    if (!(catalog.find(job.role()) instanceof RoleDescriptor role)) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "the role that created the feed does not exist");
    }
    return PrivilegeChecker.of(catalog, role.name());
  }

  /// Runs a check and records its result in the audit log.
  private void runAudited(String operation, String object, Runnable check) {
    boolean allowed = false;
    try {
      check.run();
      allowed = true;
    } finally {
      access.countAccess(caller, operation, object, allowed);
    }
  }
}
