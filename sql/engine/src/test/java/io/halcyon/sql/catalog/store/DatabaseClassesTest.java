package io.halcyon.sql.catalog.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.LeaseStore.ExpiringEntry;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatabaseClassesTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final EngineRunner admin = new EngineRunner(storage);

  /// Returns a session of a plain role in its own database, which has some objects.
  private EngineRunner tenant() {
    admin.block("create role tenant login", "create role reader", "create role staff");
    admin.block("grant staff to reader", "grant read on keys 'a' to reader");
    admin.run("create database mine owner tenant");
    EngineRunner tenant = admin.in("mine").as("tenant");
    tenant.block(
        "create table t (id int primary key, v int)",
        "create table c (id int primary key) with (cached)",
        "create view w as table t",
        "create function f() returns int language sql return 1",
        "grant select on t, w to reader");
    return tenant;
  }

  private DatabaseClasses own() {
    return DatabaseClasses.ofDatabase(admin.engine.catalog().requireDatabase("mine").id());
  }

  /// Returns the classes that are fenced while a transaction's change of the catalog commits.
  private DatabaseClasses fencedBy(EngineRunner session, String statements) {
    AtomicReference<List<ExpiringEntry>> fences = new AtomicReference<>(List.of());
    storage.committing =
        key -> {
          if (Arrays.equals(key, CatalogStore.versionKey())) {
            fences.set(storage.readSnapshot(LeaseStore::fences));
          }
        };
    CatalogSnapshot before = admin.engine.catalog();
    session.block(statements.split(";", -1));
    assertThat(fences.get()).hasSize(1);
    DatabaseClasses fenced = fences.get().getFirst().classes();
    assertThat(fenced.containsAll(DatabaseClasses.changedBetween(before, admin.engine.catalog())))
        .as("the fence covers what routers find changed")
        .isTrue();
    return fenced;
  }

  @Test
  void ddlInADatabaseFencesOnlyItsClassThoughItWritesRoles() {
    EngineRunner tenant = tenant();

    for (String statements :
        List.of(
            "create table u (id serial primary key, t int references t)",
            "create table gone (); drop table gone; comment on table t is 'x'",
            "create schema s",
            "create type e as enum ('a')",
            "create index on t (v)",
            "truncate u",
            "lock table t; select 1",
            "insert into c values (1)",
            "grant update (v) on t to reader",
            "grant usage on schema s to public",
            "revoke select on t from reader",
            "revoke execute on function f from public",
            "alter default privileges grant select on tables to reader",
            "alter default privileges in schema s grant insert on tables to reader",
            "create table s.granted (); alter table t enable row level security",
            "create policy p on t to reader using (true)",
            "drop table t cascade",
            "drop schema s cascade")) {
      assertThat(fencedBy(tenant, statements)).as(statements).isEqualTo(own());
    }
    assertThat(fencedBy(admin.in("mine"), "alter table c owner to reader")).isEqualTo(own());
  }

  @Test
  void aChangeOfASharedObjectFencesAllClasses() {
    var _ = tenant();

    for (String statements :
        List.of(
            "create role other",
            "alter role reader login",
            "alter role reader password 'secret'",
            "alter role reader connection limit 1",
            "alter role reader set work_mem = '1MB'",
            "alter role reader in database mine set work_mem = '1MB'",
            "revoke staff from reader",
            "revoke read on keys 'a' from reader",
            "revoke connect on database mine from public",
            "grant connect on database mine to reader",
            "revoke connect on database mine from reader",
            "create table first (id int)",
            "alter table first add v int; drop role other",
            "alter database mine set work_mem = '1MB'",
            "alter database mine owner to staff",
            "alter database mine rename to yours",
            "create database more",
            "drop database yours")) {
      assertThat(fencedBy(admin, statements))
          .as(statements)
          .isEqualTo(
              statements.startsWith("create table")
                  ? DatabaseClasses.ofDatabase(DatabaseDescriptor.FIRST_ID)
                  : DatabaseClasses.ALL);
    }
  }

  @Test
  void entriesOfEarlierReleasesHaveAllClassesAndSuchEntriesAreStoredLikeThem() {
    storage.update(transaction -> {
      LeaseStore.putLease(transaction, 1, 7, 0, DatabaseClasses.ALL);
      LeaseStore.putLease(transaction, 2, 7, 6_000, DatabaseClasses.ALL);
      LeaseStore.putFence(transaction, 3, 7, DatabaseClasses.ALL);
    });

    byte[] plain = ByteBuffer.allocate(8).putLong(7).array();
    byte[] timed = ByteBuffer.allocate(16).putLong(7).putLong(6_000).array();
    assertThat(storage.committed().values()).containsExactly(plain, timed, plain);
    assertThat(storage.readSnapshot(LeaseStore::leases))
        .allMatch(lease -> lease.until() == 7 && lease.classes().equals(DatabaseClasses.ALL))
        .extracting(ExpiringEntry::timedMillis)
        .containsExactly(0L, 6_000L);
    assertThat(storage.readSnapshot(LeaseStore::fences))
        .extracting(ExpiringEntry::classes)
        .containsExactly(DatabaseClasses.ALL);
  }

  /// A class has 15.6 of 1,000 databases on average.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 55, 64, 89, 102, 128, 144, 1_024, 65_536})
  void evenlySpacedIdsSpreadOverAllClasses(int spacing) {
    int[] sizes = new int[DatabaseClasses.COUNT];
    for (int i = 0; i < 1_000; i++) {
      sizes[DatabaseClasses.classOf(CatalogSnapshot.FIRST_USER_ID + i * spacing)]++;
    }

    assertThat(IntStream.of(sizes)).allMatch(size -> size >= 3 && size <= 32);
  }

  /// Routers of different releases must agree on them.
  @Test
  void theClassesOfIdsNeverChange() {
    assertThat(IntStream.of(5, 16_384, 16_385, 1_000_000).map(DatabaseClasses::classOf))
        .containsExactly(6, 14, 8, 7);
    assertThat(admin.run("select datname, lease_class from halcyon_database_placement"))
        .containsExactly("halcyon," + DatabaseClasses.classOf(DatabaseDescriptor.FIRST_ID));
  }
}
