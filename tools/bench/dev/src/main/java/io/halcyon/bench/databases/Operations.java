package io.halcyon.bench.databases;

import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.cluster.Waits;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Times what a service does for its tenants, on one cluster. Not thread-safe.
final class Operations {
  /// Coprime to the usual numbers of databases, so that the rounds visit all.
  private static final int STRIDE = 7919;

  private final KeptCluster cluster;
  private final int databases;
  private final int tables;
  private final Map<String, List<Double>> millis = new LinkedHashMap<>();
  private long rounds;

  Operations(KeptCluster cluster, int databases, int tables) {
    this.cluster = cluster;
    this.databases = databases;
    this.tables = tables;
  }

  /// Removes what an interrupted round has left.
  void clean(Sql admin) throws SQLException {
    admin.execute("drop database if exists extra");
    admin.execute("drop user if exists extra");
  }

  /// Runs each operation once, in the next tenant's database, and leaves nothing behind.
  void round(Sql admin) throws SQLException {
    String tenant = TenantLoader.name((int) (rounds++ * STRIDE % databases));
    record("CREATE USER", admin.time("create user extra"));
    record("CREATE DATABASE", admin.time("create database extra owner extra"));
    long start = System.nanoTime();
    try (Sql sql = cluster.sql(tenant)) {
      sql.expect("select count(*) from " + TenantLoader.FIRST_TABLE, List.of(0L));
      record("connect and query", Waits.secondsSince(start) * 1e3);
      start = System.nanoTime();
      sql.expect(
          "select count(*) from information_schema.columns where table_name like 'items%'",
          List.of(10L * tables));
      record("list all columns", Waits.secondsSince(start) * 1e3);
      sql.execute("drop table if exists scratch");
      record(
          "CREATE TABLE",
          sql.time(
              "create table scratch (id serial primary key, item bigint references %s, note text)"
                  .formatted(TenantLoader.FIRST_TABLE)));
      record("ADD COLUMN", sql.time("alter table scratch add rank int default 0"));
      record("CREATE INDEX", sql.time("create index on scratch (rank)"));
      record("GRANT", sql.time("grant select on scratch to extra"));
      record("DROP TABLE", sql.time("drop table scratch"));
    }
    record("DROP DATABASE", admin.time("drop database extra"));
    record("DROP USER", admin.time("drop user extra"));
  }

  private void record(String operation, double time) {
    millis.computeIfAbsent(operation, _ -> new ArrayList<>()).add(time);
  }

  /// Returns the times of each operation since the last call.
  Map<String, List<Double>> takeMillis() {
    Map<String, List<Double>> taken = new LinkedHashMap<>(millis);
    millis.clear();
    return taken;
  }
}
