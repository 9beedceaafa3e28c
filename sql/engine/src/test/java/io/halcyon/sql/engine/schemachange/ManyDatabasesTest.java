package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Grant;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/// A tenant's work does not depend on the number of other databases and roles.
class ManyDatabasesTest {
  /// Leaves nothing behind, so it can be repeated.
  private static final List<String> STATEMENTS =
      List.of(
          "create user extra",
          "create table a (id serial primary key, p int references t)",
          "create view v as table a",
          "alter table a add note text",
          "create index on a (note)",
          "grant select on a to extra",
          "revoke select on a from extra",
          "grant extra to owner0 with admin option",
          "alter table a owner to extra",
          "revoke extra from owner0",
          "drop owned by extra cascade",
          "create database more owner extra",
          "drop database more",
          "drop user extra",
          "select count(*) from t");

  private final EngineRunner admin = new EngineRunner();
  private final InMemoryStorage storage = admin.storage;

  private void addTenants(int from, int to) {
    for (int i = from; i < to; i++) {
      admin.run("create user owner%d createdb createrole".formatted(i));
      admin.run("create database tenant%d owner owner%d".formatted(i, i));
      admin
          .in("tenant" + i)
          .as("owner" + i)
          .block(
              "create table t (id serial primary key)",
              "create policy p on t to current_user using (id > 0)",
              "alter default privileges grant select on tables to public");
    }
  }

  private Map<String, Long> objectsVisited(EngineRunner router, List<String> statements) {
    Map<String, Long> costs = new LinkedHashMap<>();
    for (String statement : statements) {
      CatalogSnapshot catalog = router.engine.catalog();
      long before = catalog.objectsVisited();
      router.run(statement);
      // What each router does in the background after a change of the catalog.
      var _ = router.engine.catalog();
      var _ = router.maintenance().removeUnused();
      costs.put(statement, catalog.objectsVisited() - before);
    }
    return costs;
  }

  @Test
  void aStatementVisitsNoOtherTenant() {
    addTenants(0, 2);
    EngineRunner router = admin.in("tenant0");
    var _ = objectsVisited(router, STATEMENTS);
    Map<String, Long> few = objectsVisited(router, STATEMENTS);

    addTenants(2, 22);
    // The choice of a colocation group counts the databases.
    few.merge("create database more owner extra", 20L, Long::sum);

    SoftAssertions softly = new SoftAssertions();
    objectsVisited(router, STATEMENTS)
        .forEach((statement, visited) ->
            softly.assertThat(visited).as(statement).isEqualTo(few.get(statement)));
    softly.assertAll();
  }

  /// These list the roles and databases, which all databases share, but no other tenant's objects.
  @Test
  void listingsVisitNoOtherTenantsTables() {
    addTenants(0, 2);
    EngineRunner router = admin.in("tenant0");
    List<String> statements =
        List.of(
            "select relname, relowner, relacl from pg_class",
            "select count(*) from information_schema.columns",
            "select count(*) from pg_tables",
            "select count(*) from pg_db_role_setting");
    EngineRunner other = admin.in("tenant1").as("owner1");
    var _ = objectsVisited(router, statements);
    // Both counts are of a new catalog version, which has nothing cached.
    other.run("create table more (id serial primary key)");
    Map<String, Long> few = objectsVisited(router, statements);

    for (int i = 0; i < 30; i++) {
      other.run("create table more%d (id serial primary key)".formatted(i));
    }

    assertThat(objectsVisited(router, statements)).isEqualTo(few);
  }

  @Test
  void sessionsOfANewRouterShareOneCopyOfTheCatalog() throws Exception {
    addTenants(0, 5);
    EngineRunner router = new EngineRunner(storage);
    CountDownLatch start = new CountDownLatch(1);
    List<Future<CatalogSnapshot>> loads = new ArrayList<>();
    try (ExecutorService sessions = Executors.newCachedThreadPool()) {
      for (int i = 0; i < 8; i++) {
        loads.add(
            sessions.submit(() -> {
              start.await();
              return router.engine.catalog();
            }));
      }
      start.countDown();
    }

    for (Future<CatalogSnapshot> load : loads) {
      assertThat(load.get()).isSameAs(loads.getFirst().get());
    }
  }

  @SeededTest(runs = 4)
  void grantsAndUsageFollowEveryChange(RandomGenerator random) {
    RandomDdl.SETUP.forEach(admin::run);
    EngineRunner user = admin.as("r0");
    for (int i = 0; i < 150; i++) {
      try {
        (random.nextInt(4) == 0 ? user : admin).run(RandomDdl.next(random));
      } catch (SqlError e) {
        assertThat(e.sqlState()).doesNotStartWith("XX");
      }
    }
    CatalogSnapshot refreshed = admin.engine.catalog();
    CatalogSnapshot loaded = storage.readSnapshot(CatalogStore::load);

    assertThat(refreshed.usage().totalBytes()).isEqualTo(loaded.usage().totalBytes());
    for (Descriptor object : refreshed.all()) {
      int id = object.id();
      assertThat(refreshed.usage().bytesOf(id)).isEqualTo(loaded.usage().bytesOf(id));
      assertThat(refreshed.usage().decodedBytesOf(id)).isEqualTo(loaded.usage().decodedBytesOf(id));
      List<RoleDescriptor> scanned =
          refreshed.roles().stream()
              .filter(role -> !role.grantOn(id).equals(Grant.none(role.id(), id)))
              .toList();
      assertThat(refreshed.grantees(id)).isEqualTo(scanned);
    }
  }
}
