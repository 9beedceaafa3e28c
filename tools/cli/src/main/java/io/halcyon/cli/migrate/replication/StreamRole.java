package io.halcyon.cli.migrate.replication;

import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.core.runtime.Randomness;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/// The role as which PostgreSQL follows Halcyon. It can only replicate, because PostgreSQL keeps
/// its password in the subscription, and so in every dump.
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

  void drop() {
    if (exists()) {
      target.execute(
          "revoke all on database %s from %s; drop role %2$s".formatted(database(), name));
    }
  }
}
