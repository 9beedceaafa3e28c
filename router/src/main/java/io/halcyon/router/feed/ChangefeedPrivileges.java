package io.halcyon.router.feed;

import io.halcyon.core.failure.SqlState;
import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.auth.privilege.KeyPrivileges;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.error.SqlError;

/// Checks that a change feed's caller may read its sources. Thread-safe; blocks.
record ChangefeedPrivileges(Access access, DistributedSqlEngine engine, Caller caller) {
  /// Checks the current privileges, whatever past timestamp the feed is at. For a table that has
  /// since been dropped, the privileges at that timestamp apply.
  ///
  /// @throws io.halcyon.sql.error.SqlError 42501 if the caller may not read a source
  void require(Position position, ChangefeedSchema then) {
    if (access.isOpen()) {
      return;
    }
    CatalogSnapshot now = engine.catalog();
    KeyPrivileges keys = PrivilegeChecker.of(now, caller.name()).keyPrivileges();
    for (Source source : position.sources()) {
      if (source instanceof Source.Pairs pairs) {
        KeyAccess access = KeyAccess.ofPrefix(KeyRight.READ, pairs.stored().toByteArray());
        runAudited(access.privilege().name(), access.auditPrefix(), () -> keys.require(access));
      }
    }
    for (Source.Table table : position.tables()) {
      if (!table.gone() && !table.implied()) {
        CatalogSnapshot catalog = now.find(table.id()) == null ? then.catalog() : now;
        PrivilegeChecker privilegeChecker = PrivilegeChecker.of(catalog, caller.name());
        runAudited(
            Privilege.SELECT.name(),
            table.name(),
            () -> {
              privilegeChecker.require(
                  Privilege.CONNECT, catalog.databaseOf(catalog.table(table.id())));
              privilegeChecker.requireOn(Privilege.SELECT, table.id());
              if (privilegeChecker.isSubjectToPoliciesOf(catalog.table(table.id()))) {
                throw new SqlError(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    ("a feed would expose rows hidden by the row-level security policies of table "
                            + "\"%s\": it needs BYPASSRLS")
                        .formatted(table.name()));
              }
            });
      }
    }
  }

  /// Runs a check and records its result in the audit log.
  private void runAudited(String operation, String object, Runnable check) {
    boolean allowed = false;
    try {
      check.run();
      allowed = true;
    } finally {
      access.oversight(caller).onAccess(operation, object, allowed);
    }
  }
}
