package io.halcyon.bench.databases;

import io.halcyon.bench.cluster.Sql;
import io.halcyon.core.failure.SqlState;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Creates the tenants' databases as copies of a template. Each has its own owner, who is a member
/// of the role that owns all tables. An interrupted load continues where it ended.
///
/// @param tables each has ten columns, a serial primary key, an index and three more defaults; all
///   but the first have a foreign key
record TenantLoader(KeptCluster cluster, int tables) {
  static final String FIRST_TABLE = "items0";

  private static final int REPORTED_EVERY = 50;
  private static final int SESSIONS = 6;

  /// Returns the name of a tenant's database and of its owner.
  static String name(int tenant) {
    return "tenant" + tenant;
  }

  /// Returns whether any database was missing.
  ///
  /// @param progress now and then receives the number of complete tenants
  boolean load(int databases, IntConsumer progress) throws InterruptedException, SQLException {
    List<String> missing;
    try (Sql admin = cluster.admin()) {
      missing = missing(databases, admin.texts("select datname from pg_database"));
      if (missing.isEmpty()) {
        return false;
      }
      createTemplate(admin);
      String users =
          missing(databases, admin.texts("select rolname from pg_roles")).stream()
              .map("create user %s in role model;"::formatted)
              .collect(Collectors.joining());
      admin.execute(users);
    }
    ExecutorService sessions = Executors.newFixedThreadPool(SESSIONS);
    try {
      int done = databases - missing.size();
      for (Future<?> copy : missing.stream().map(name -> sessions.submit(copy(name))).toList()) {
        var _ = copy.get();
        if (++done % REPORTED_EVERY == 0) {
          progress.accept(done);
        }
      }
    } catch (ExecutionException e) {
      throw new SQLException("cannot create a tenant: " + e.getMessage(), e);
    } finally {
      var _ = sessions.shutdownNow();
    }
    return true;
  }

  private static List<String> missing(int tenants, List<String> existing) {
    Set<String> names = Set.copyOf(existing);
    return IntStream.range(0, tenants)
        .mapToObj(TenantLoader::name)
        .filter(name -> !names.contains(name))
        .toList();
  }

  private void createTemplate(Sql admin) throws SQLException {
    if (admin.texts("select datname from pg_database where datname = 'model'").isEmpty()) {
      admin.execute("create database model");
    }
    if (admin.texts("select rolname from pg_roles where rolname = 'model'").isEmpty()) {
      // One transaction, so the role exists exactly if the tables do.
      StringBuilder script =
          new StringBuilder(
              "create role model; grant create on schema public to model; set role model;");
      for (int i = 0; i < tables; i++) {
        script.append(table(i));
      }
      try (Sql sql = cluster.adminIn("model")) {
        sql.execute("begin; " + script + " commit");
      }
    }
  }

  private static String table(int number) {
    return """
    create table items%1$d (
      id bigserial primary key, parent_id bigint %2$s, title text not null,
      code varchar(40), amount numeric(12, 2) default 0, quantity int,
      active boolean not null default true, details jsonb, due_on date,
      created_at timestamptz not null default now());
    create index on items%1$d (parent_id);
    """
        .formatted(number, number == 0 ? "" : "references items" + number / 2);
  }

  private Callable<String> copy(String name) {
    return () -> {
      try (Sql admin = cluster.admin()) {
        admin.execute("create database %s owner %s template model".formatted(name, name));
      } catch (SQLException e) {
        // The job of an interrupted load has finished it.
        if (!SqlState.DUPLICATE_DATABASE.equals(e.getSQLState())) {
          throw e;
        }
      }
      return name;
    };
  }
}
