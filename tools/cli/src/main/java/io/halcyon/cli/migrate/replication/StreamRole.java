package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.core.runtime.Randomness;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The role as which PostgreSQL follows Halcyon. It can only replicate, and read a new table during
/// its copy, because PostgreSQL keeps its password in the subscription, and so in every dump.
record StreamRole(Database target, String name) {
  private static final int PASSWORD_BYTES = 24;

  private boolean exists() {
    return target.hasRows("select 1 from pg_roles where rolname = " + Sql.literal(name));
  }

  private String database() {
    return Sql.name(target.row("select current_database()").text(0));
  }

  /// Creates the role or gives it a new password, and returns the address that logs in as it. A
  /// user whom `--target-from-source` names instead of the command's own is kept.
  Address login(Addresses addresses) {
    Address given = addresses.targetFromSource();
    if (!given.user().equals(addresses.target().user())) {
      return given;
    }
    String password = HexFormat.of().formatHex(Randomness.secret(PASSWORD_BYTES));
    target.execute(
        "%s role %s login replication password '%s'; grant connect on database %s to %2$s"
            .formatted(exists() ? "alter" : "create", name, password, database()));
    // A client certificate names the superuser.
    Map<String, String> tls = new TreeMap<>(given.tls());
    tls.remove("sslcert");
    tls.remove("sslkey");
    return new Address(given.side(), given.hosts(), given.database(), name, password, tls);
  }

  /// Lets the role read all rows of some tables, until {@link #endCopying}.
  void allowCopying(List<Table> tables) {
    if (!tables.isEmpty() && exists()) {
      target.inTransaction(() -> {
        target.execute("alter role %s bypassrls".formatted(name));
        for (Table table : tables) {
          target.execute(
              "grant usage on schema %s to %s; grant select on %s to %2$s"
                  .formatted(Sql.name(table.schema()), name, table.sql()));
        }
      });
    }
  }

  void endCopying() {
    if (target.hasRows(
        "select 1 from pg_roles where rolbypassrls and rolname = " + Sql.literal(name))) {
      target.execute(
          "drop owned by %s; alter role %1$s nobypassrls; grant connect on database %s to %1$s"
              .formatted(name, database()));
    }
  }

  /// Drops the role, unless this database is a restored copy and the original's stream needs it.
  /// Each such copy has a grant to the role.
  void drop() {
    boolean ofAnother =
        target.hasRows(
            "select 1 from pg_replication_slots where database <> current_database()"
                + " and slot_name = "
                + Sql.literal(name));
    if (exists() && !ofAnother) {
      List<String> databases =
          target.texts(
              "select quote_ident(datname) from pg_database, aclexplode(datacl) a"
                  + " join pg_roles r on r.oid = a.grantee where rolname = "
                  + Sql.literal(name));
      target.inTransaction(() -> {
        databases.forEach(
            each -> target.execute("revoke all on database %s from %s".formatted(each, name)));
        target.execute("drop owned by %s; drop role %1$s".formatted(name));
      });
    }
  }
}
