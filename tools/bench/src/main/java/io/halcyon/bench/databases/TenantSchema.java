package io.halcyon.bench.databases;

import io.halcyon.bench.cluster.Sql;
import java.sql.SQLException;

/// The database of one tenant. No two tenants have a table or column name in common, so a router
/// cannot save memory by sharing them.
///
/// @param tables each has ten columns, a serial primary key, an index and three more defaults; all
///   but the first have a foreign key
record TenantSchema(int number, int tables) {
  private static final String TABLE =
      """
      create table %1$s (
        id bigserial primary key, parent%2$d_id bigint %3$s, title%2$d text not null,
        code%2$d varchar(40), amount%2$d numeric(12, 2) default 0, quantity%2$d int,
        active%2$d boolean not null default true, details%2$d jsonb, due%2$d_on date,
        created%2$d_at timestamptz not null default now());
      create index on %1$s (parent%2$d_id);
      """;

  /// The name of the database and of its owner.
  String name() {
    return "tenant" + number;
  }

  String table(int index) {
    return "items%d_%d".formatted(number, index);
  }

  /// Creates the role, the database and the tables, in place of any that exist.
  void load(KeptCluster cluster, Sql admin) throws SQLException {
    admin.execute("drop database if exists " + name());
    admin.execute("drop user if exists " + name());
    admin.execute("create user " + name());
    admin.execute("create database %s owner %s".formatted(name(), name()));
    StringBuilder script = new StringBuilder("begin;");
    for (int i = 0; i < tables; i++) {
      script.append(TABLE.formatted(table(i), number, i == 0 ? "" : "references " + table(i / 2)));
    }
    try (Sql sql = cluster.sql(name())) {
      sql.execute(script + "commit");
    }
  }
}
