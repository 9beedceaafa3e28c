package io.halcyon.bench.databases;

import io.halcyon.bench.cluster.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;

/// Creates the tenants' databases as copies of a template, each with its own owner.
///
/// @param tables each has ten columns, a serial primary key, an index and three more defaults; all
///   but the first have a foreign key
/// @param progress has the number of complete tenants, from which an interrupted load continues
record TenantLoader(KeptCluster cluster, int tables, Path progress) {
  static final String FIRST_TABLE = "items0";

  private static final int BATCH = 20;
  private static final int SESSIONS = 4;
  private static final String TABLE =
      """
      create table items%1$d (
        id bigserial primary key, parent_id bigint %2$s, title text not null,
        code varchar(40), amount numeric(12, 2) default 0, quantity int,
        active boolean not null default true, details jsonb, due_on date,
        created_at timestamptz not null default now());
      create index on items%1$d (parent_id);
      """;

  /// Returns the name of a tenant's database and of its owner.
  static String name(int tenant) {
    return "tenant" + tenant;
  }

  /// @param loaded receives the number of complete tenants after each batch
  void load(int databases, IntConsumer loaded)
      throws IOException, InterruptedException, SQLException {
    int done = readProgress();
    if (done == 0) {
      createTemplate();
    }
    try (ExecutorService sessions = Executors.newFixedThreadPool(SESSIONS)) {
      while (done < databases) {
        List<Callable<String>> batch = new ArrayList<>();
        for (int end = Math.min(databases, done + BATCH); done < end; done++) {
          String name = name(done);
          batch.add(() -> create(name));
        }
        for (Future<String> each : sessions.invokeAll(batch)) {
          var _ = each.get();
        }
        Files.writeString(progress, Integer.toString(done));
        loaded.accept(done);
      }
    } catch (ExecutionException e) {
      throw new SQLException("cannot create a tenant: " + e.getMessage(), e);
    }
  }

  private int readProgress() throws IOException {
    try {
      return Integer.parseInt(Files.readString(progress));
    } catch (NoSuchFileException _) {
      return 0;
    }
  }

  private void createTemplate() throws SQLException {
    try (Sql admin = cluster.admin()) {
      admin.execute("drop database if exists model");
      for (int i = 0; i < BATCH; i++) {
        admin.execute("drop database if exists " + name(i));
      }
      admin.execute("drop user if exists model");
      admin.execute("create user model");
      admin.execute("create database model");
    }
    StringBuilder script = new StringBuilder("grant create on schema public to model; set role model;");
    for (int i = 0; i < tables; i++) {
      script.append(TABLE.formatted(i, i == 0 ? "" : "references items" + i / 2));
    }
    try (Sql sql = cluster.adminIn("model")) {
      sql.execute(script.toString());
    }
  }

  private String create(String name) throws SQLException {
    try (Sql admin = cluster.admin()) {
      admin.execute("drop database if exists " + name);
      admin.execute("drop user if exists " + name);
      admin.execute("create user " + name);
      admin.execute("create database %s owner %s template model".formatted(name, name));
    }
    try (Sql sql = cluster.adminIn(name)) {
      sql.execute("reassign owned by model to " + name);
    }
    return name;
  }
}
