package io.halcyon.router.feed;

import io.halcyon.router.access.Access;
import io.halcyon.router.access.Caller;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.engine.FedSchema;
import io.halcyon.sql.engine.StoredEngine;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.privilege.KeyRights;
import io.halcyon.sql.privilege.KeyUse;

/// Checks that a change feed's caller may read its sources. Thread-safe; blocks.
record FeedRights(Access access, StoredEngine engine, Caller caller) {
  /// Checks the current privileges, whatever past timestamp the feed is at. For a table that has
  /// since been dropped, the privileges at that timestamp apply.
  ///
  /// @throws io.halcyon.sql.error.SqlError 42501 if the caller may not read a source
  void require(Position position, FedSchema then) {
    if (access.isOpen()) {
      return;
    }
    CatalogSnapshot now = engine.catalog();
    KeyRights keys = Authority.of(now, caller.name()).keys();
    for (Source source : position.sources()) {
      if (source instanceof Source.Pairs pairs) {
        KeyUse use = KeyUse.ofPrefix(KeyRight.READ, pairs.stored().toByteArray());
        told(use.right().name(), use.area(), () -> keys.require(use));
      }
    }
    for (Source.Table table : position.tables()) {
      if (!table.gone() && !table.implied()) {
        CatalogSnapshot catalog = now.find(table.id()) == null ? then.catalog() : now;
        Authority authority = Authority.of(catalog, caller.name());
        told(
            Privilege.SELECT.name(),
            table.name(),
            () -> {
              authority.require(Privilege.CONNECT, catalog.databaseOf(catalog.table(table.id())));
              authority.requireOn(Privilege.SELECT, table.id());
              if (authority.isUnderPoliciesOf(catalog.table(table.id()))) {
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
  private void told(String operation, String object, Runnable check) {
    boolean allowed = false;
    try {
      check.run();
      allowed = true;
    } finally {
      access.oversight(caller).used(operation, object, allowed);
    }
  }
}
