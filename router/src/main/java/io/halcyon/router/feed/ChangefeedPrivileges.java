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
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Checks that a change feed's caller may read its sources. Thread-safe; blocks.
///
/// @param role the id of the role that opened the feed, which a later one of its name does not have
/// @param job null for a client's feed. A job has its role's privileges even without TLS
record ChangefeedPrivileges(
    Access access,
    DistributedSqlEngine engine,
    Caller caller,
    int role,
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
        KeyAccess access = accessTo(pairs);
        runAudited(access.privilege().name(), access.auditPrefix(), () -> keys.require(access));
      }
    }
    for (Source.Table table : position.tables()) {
      if (!table.gone() && !table.implied()) {
        runAudited(
            Privilege.SELECT.name(), table.name(), () -> requireTable(table, now, then.catalog()));
      }
    }
  }

  private void requireTable(Source.Table table, CatalogSnapshot now, CatalogSnapshot then) {
    if (now.find(table.id()) instanceof TableDescriptor) {
      requireReadable(table, now, checker(now));
    } else if (!(then.find(table.id()) instanceof TableDescriptor dropped)) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE, "the position names a table that does not exist");
    } else if (table.withheld()) {
      // The feed shows only its definition.
      requireConnect(then.databaseOf(dropped), now, then);
    } else if (!checker(now).isSuperuser()) {
      requireReadable(table, then, PrivilegeChecker.ofRole(then, role));
    }
  }

  /// Refuses a name in a database that is closed to the caller, before an error can show whether
  /// such a table exists.
  void requireDatabaseOf(String table, CatalogSnapshot then) {
    if (!isTrusted()) {
      int database = then.databaseNamedIn(QuotedName.parts(table)).id();
      try {
        requireConnect(database, engine.catalog(), then);
      } catch (SqlError refusal) {
        access.countAccess(caller, Privilege.SELECT.name(), table, false);
        throw refusal;
      }
    }
  }

  private void requireConnect(int database, CatalogSnapshot now, CatalogSnapshot then) {
    PrivilegeChecker present = checker(now);
    if (!present.isSuperuser()) {
      (now.find(database) == null ? PrivilegeChecker.ofRole(then, role) : present)
          .require(Privilege.CONNECT, database);
    }
  }

  /// Checks the privileges at each timestamp as of which a feed from a position reads data, as for
  /// any read of the past.
  ///
  /// @param schemaAt the timestamp of the position's catalog
  /// @throws SqlError 42501 if the caller could not read a source then
  void requireAtStart(Position start, long schemaAt, LongFunction<CatalogSnapshot> catalogs) {
    if (readsAllHistory()) {
      return;
    }
    Map<Long, List<Source>> needed = new TreeMap<>();
    for (Source source : start.sources()) {
      LongStream.of(
              source.withheld() ? 0 : schemaAt,
              // The rest of a timestamp shows the rows that it has replaced.
              source.unread() ? Position.readableAt(source) : start.cursor().resolved())
          .filter(at -> at > 0 && !source.gone())
          .forEach(at -> needed.computeIfAbsent(at, _ -> new ArrayList<>()).add(source));
    }
    needed.forEach((at, sources) ->
        sources.stream()
            .filter(hiddenIn(catalogs.apply(at), start))
            .findFirst()
            .ifPresent(this::refuseStart));
  }

  private void refuseStart(Source source) {
    String object =
        switch (source) {
          case Source.Table table -> {
            access.countAccess(caller, Privilege.SELECT.name(), table.name(), false);
            yield table.implied() ? "a partition" : "table \"%s\"".formatted(table.name());
          }
          case Source.Pairs pairs -> {
            KeyAccess keys = accessTo(pairs);
            access.countAccess(caller, keys.privilege().name(), keys.auditPrefix(), false);
            yield "keys";
          }
        };
    throw new SqlError(
        SqlState.INSUFFICIENT_PRIVILEGE,
        "permission denied for %s as of the feed's start; start it later".formatted(object));
  }

  /// Returns which sources of a position the caller could not read in a past catalog version. A
  /// partition is read with the privileges on the requested table.
  Predicate<Source> hiddenIn(CatalogSnapshot then, Position position) {
    if (readsAllHistory()) {
      return _ -> false;
    }
    PrivilegeChecker checker = PrivilegeChecker.ofRole(then, role);
    Set<Integer> requested = new HashSet<>();
    Set<Integer> partitions = new HashSet<>();
    for (Source.Table source : position.tables()) {
      if (!source.implied()
          && then.find(source.id()) instanceof TableDescriptor table
          && passes(() -> requireReadable(source, then, checker))) {
        requested.add(table.id());
        then.partitions().leaves(table).forEach(leaf -> partitions.add(leaf.id()));
      }
    }
    return source ->
        switch (source) {
          case Source.Table table ->
              !(table.implied() ? partitions : requested).contains(table.id());
          case Source.Pairs pairs ->
              !passes(() -> checker.keyPrivileges().require(accessTo(pairs)));
        };
  }

  private static boolean passes(Runnable check) {
    try {
      check.run();
      return true;
    } catch (SqlError e) {
      if (!e.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE)) {
        throw e;
      }
      return false;
    }
  }

  /// A superuser need not have existed in the past.
  private boolean readsAllHistory() {
    return isTrusted() || checker(engine.catalog()).isSuperuser();
  }

  private static KeyAccess accessTo(Source.Pairs pairs) {
    return KeyAccess.ofPrefix(KeyRight.READ, pairs.stored().toByteArray());
  }

  /// Records what a feed reads. The names are the catalog's, because a client may write any into a
  /// position. Blocks.
  ///
  /// @throws HalcyonException if the record cannot be written
  void recordStart(Position position, CatalogSnapshot catalog) {
    StringJoiner objects = new StringJoiner(", ");
    for (Source source : position.sources()) {
      if (source instanceof Source.Pairs pairs) {
        objects.add(accessTo(pairs).auditPrefix());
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

  private static void requireReadable(
      Source.Table table, CatalogSnapshot catalog, PrivilegeChecker checker) {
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
    if (job != null && catalog.find(role) == null) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE, "the role that created the feed does not exist");
    }
    return PrivilegeChecker.ofRole(catalog, role);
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
