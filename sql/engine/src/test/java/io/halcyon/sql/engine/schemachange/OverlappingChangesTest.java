package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.Tier;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.error.SqlError;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/// A block changes the schema, and another change commits before it does
/// (docs/internals/catalog-and-ddl.md#concurrent-ddl).
class OverlappingChangesTest {
  private static final String SCHEMA =
      """
      create user test superuser
      create user alice
      create role idle
      create schema s
      create schema empty
      create type s.mood as enum ('fine')
      create type unused as enum ('x')
      create domain age as int
      create sequence numbers
      create table a (id int primary key, m s.mood, u int unique, w int)
      create table b (id serial primary key, years age)
      create table child (b int references b)
      create table s.t (id int)
      create view v1 as select 1 as x
      create view v3 as select 1 as x
      create view v2 as select x from v3
      create view v4 as select x from v1
      create materialized view kept as select id from s.t
      grant select on a to alice
      """;

  private static final List<String> CHANGES =
      """
      create table n (id int primary key)
      create table n2 (id serial, a int references a (u))
      create table n3 (m s.mood[], a int references a)
      create table empty.n (id int default nextval('numbers'))
      create table n4 (t text check (t::unused is not null))
      create table n5 (years age)
      create type n as enum ('x')
      create domain empty.d as unused
      create sequence n_pkey owned by a.w
      create view w1 as select w from a
      create view w2 as select id, 'x'::unused is null as none from s.t
      create or replace view v1 as select x from v2
      create or replace view v3 as select x from v4
      create index n on b (years)
      create index on s.t (('x'::unused is null))
      create schema fresh
      create role fresh
      alter schema empty rename to fresh
      alter schema s rename to renamed
      alter role alice nologin
      alter table a drop column w
      alter table a drop constraint a_u_key
      alter table a rename to n
      alter table a owner to idle
      alter table a set schema empty
      alter table b add extra int
      alter table s.t add foreign key (id) references b
      alter type s.mood add value 'tired'
      alter type unused rename to n
      alter domain age set not null
      alter sequence numbers increment 2
      alter default privileges grant select on tables to idle
      comment on table s.t is null
      truncate a
      truncate b, child
      refresh materialized view kept
      grant select on b to alice
      grant insert on a to alice
      grant usage on schema s to alice
      grant idle to alice
      revoke select on a from alice
      drop table a
      drop table child
      drop table b cascade
      drop view v4
      drop sequence numbers
      drop type unused
      drop type s.mood cascade
      drop domain age cascade
      drop schema empty
      drop schema s cascade
      drop role idle
      grant alice to idle
      comment on schema s is 'text'
      create policy p on b to idle
      grant usage on schema s to idle
      alter table child add extra int
      """
          .lines()
          .toList();

  private static final InMemoryStorage MADE = new InMemoryStorage();

  private final InMemoryStorage storage = copy();
  private final EngineRunner block = new EngineRunner(storage);
  private final EngineRunner other = new EngineRunner(storage);

  @BeforeAll
  static void make() {
    SCHEMA.lines().forEach(new EngineRunner(MADE)::run);
  }

  private static InMemoryStorage copy() {
    InMemoryStorage copy = new InMemoryStorage();
    MADE.committed().forEach(copy::store);
    return copy;
  }

  /// So that a statement makes the same objects, whether it runs first or second.
  static void numberFrom(InMemoryStorage storage, int first) {
    for (CatalogIndex counter : List.of(CatalogIndex.NEXT_ID, CatalogIndex.NEXT_NUMBER)) {
      int next = counter == CatalogIndex.NEXT_ID ? first : (1 << 30) + first / 2;
      storage.store(
          counter.key().distributedBy(0, 0).toBytes(),
          ByteBuffer.allocate(Integer.BYTES).putInt(next).array());
    }
    int group = StorageLocation.colocatedWith(DatabaseDescriptor.FIRST).colocationGroup();
    storage.store(
        CatalogIndex.NEXT_NUMBER
            .key()
            .appendInt4(StoredKey.firstColocatedStorageId(group), KeyOrder.ASC_NULLS_LAST)
            .distributedBy(0, 0)
            .toBytes(),
        ByteBuffer.allocate(Integer.BYTES).putInt(first).array());
  }

  /// Returns null if the block has lost.
  private static @Nullable List<Descriptor> overlapping(String first, String second) {
    InMemoryStorage storage = copy();
    EngineRunner sql = new EngineRunner(storage);
    numberFrom(storage, 20_000);
    try {
      sql.block(() -> runFirst(storage, first), second, "meanwhile");
    } catch (SqlError e) {
      assertThat(e.sqlState()).as("%s: %s", first, e).isEqualTo(SqlState.SERIALIZATION_FAILURE);
      return null;
    }
    return List.copyOf(sql.engine.catalog().all());
  }

  private static void runFirst(InMemoryStorage storage, String first) {
    numberFrom(storage, 30_000);
    new EngineRunner(storage).run(first);
  }

  @ParameterizedTest
  @FieldSource("CHANGES")
  void aBlockLosesOrComesToWhatItWouldHaveAfterTheOther(String second) {
    for (String first : Tier.configured().sample(CHANGES)) {
      List<Descriptor> together = overlapping(first, second);
      if (together != null) {
        InMemoryStorage inTurn = copy();
        // As in PostgreSQL, an object gets the default privileges that its statement saw.
        boolean before = first.startsWith("alter default") && second.startsWith("create");
        try {
          for (String each : before ? List.of(second, first) : List.of(first, second)) {
            numberFrom(inTurn, each.equals(second) ? 20_000 : 30_000);
            // One router would go on with the ids that it has left.
            new EngineRunner(inTurn).run(each);
          }
        } catch (SqlError e) {
          throw new AssertionError("it has committed beside " + first, e);
        }
        assertThat(together)
            .as(first)
            .containsExactlyElementsOf(new EngineRunner(inTurn).engine.catalog().all());
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          create table n (id serial primary key) | create table m (id serial primary key)
          create table n (a int references a)    | create table m (a int references a)
          create table n (m s.mood)              | create table s.n (m s.mood)
          create view n as select * from a       | create index on b (years)
          truncate a                             | truncate b, child
          alter table b add extra int            | drop schema s cascade
          grant select on b to alice             | revoke select on a from alice
          refresh materialized view kept         | create role bob
          create temp table n (id int)           | drop table a
          create temp table n (id int)           | drop role idle
          create table n (id int)                | drop role idle
          create table n (id int)                | grant idle to test
          create table n (id int)                | alter role alice nologin
          create table n (id int)                | alter database halcyon set work_mem = '8MB'
          create table n (id int)                | alter default privileges grant select on tables to idle
          create table s.n (id int)              | create extension citext schema s
          create table s.n (id int)              | grant usage on schema s to alice
          create table s.n (id int)              | comment on schema s is 'text'
          create view n as select * from a       | revoke select on a from alice
          alter table child add extra int        | alter table b add extra int
          create extension citext                | create extension pgcrypto
          grant usage on schema s to idle        | grant usage on schema s to alice
          alter role alice nologin               | grant idle to alice
          grant idle to test                     | grant alice to test
          create role x role alice               | alter role alice set work_mem = '8MB'
          """)
  void changesOfDifferentThingsBothCommit(String one, String another) {
    assertThat(overlapping(one, another)).isNotNull();
    assertThat(overlapping(another, one)).isNotNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          create table n (id int)   | create view n as select 1 | Both transactions use the name "n".
          drop view v4              | drop view v4              | Both change "v4".
          create table empty.n ()   | drop schema empty         | It changed "empty", which this transaction depends on.
          drop type unused          | create table n (u unused) | This transaction changes "unused", which the other depends on.
          grant select on b to idle | drop role idle            | It changed "idle", which this transaction depends on.
          drop role idle            | alter table b owner to idle | This transaction changes "idle", which the other depends on.
          drop role idle            | create policy p on b to idle | This transaction changes "idle", which the other depends on.
          grant idle to alice       | grant alice to idle       | Both change "idle".
          grant idle to alice       | grant test to idle        | It gave role "idle" the rights of a superuser.
          alter role idle login     | grant test to idle        | It gave role "idle" the rights of a superuser.
          create table n (id int)   | alter role test nosuperuser | It revoked a privilege of role "test".
          """)
  void aLoserIsToldWhatWasInItsWay(String own, String first, String why) {
    assertThatThrownBy(() -> block.block(() -> other.run(first), own, "meanwhile"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.detail()).endsWith(why));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          create table s.n ()                    | revoke create on schema s from makers
          create table s.n ()                    | revoke makers from alice
          create table s.n (id int references b) | revoke references on b from public
          create schema mine                     | revoke create on database halcyon from public
          create role other                      | alter role alice nocreaterole
          """)
  void aBlockLosesIfItsRoleLosesWhatItHasUsed(String own, String first) {
    other.block(
        "create role makers role alice",
        "alter role alice createrole",
        "grant all on schema s to makers",
        "grant references on b to public",
        "grant create on database halcyon to public");

    assertThatThrownBy(() -> block.as("alice").block(() -> other.run(first), own, "meanwhile"))
        .isInstanceOfSatisfying(
            SqlError.class, e -> assertThat(e.detail()).contains("It revoked a privilege"));
  }

  @Test
  void membershipsThatFormACycleOnlyTogetherDoNotBothCommit() {
    other.block("create role p", "create role q", "grant p to idle", "grant q to alice");

    assertThatThrownBy(
            () -> block.block(() -> other.run("grant alice to p"), "grant idle to q", "meanwhile"))
        .isInstanceOfSatisfying(
            SqlError.class, e -> assertThat(e.detail()).endsWith("a member of itself."));
  }

  @Test
  void whatIsRolledBackToLiesOnTopOfTheOtherChangeToo() {
    block.block(
        () -> other.run("create table theirs (id int)"),
        "create table mine (id int)",
        "savepoint",
        "create table undone (id int)",
        "meanwhile",
        "select from mine, theirs",
        "rollback to");
    assertThat(
            other.run(
                "select tablename, tableowner from pg_tables where tablename in ('mine', 'theirs', 'undone') order by 1"))
        .containsExactly("mine,test", "theirs,test");
  }

  @Test
  void aSequenceWithTheLongestOfIdsIsDependedOnToo() {
    numberFrom(storage, 1_000_000_000);
    block.run("create sequence late");
    assertThatThrownBy(() ->
            block.block(
                () -> other.run("drop sequence late"),
                "create table n (id int default nextval('late'))",
                "meanwhile"))
        .hasMessageContaining("could not serialize");
  }

  @Test
  void idsEndBeforeTheNumbersOfDraftsBegin() {
    numberFrom(storage, (1 << 30) - 1);
    block.run("create schema last");
    assertThatThrownBy(() -> block.run("create schema beyond"))
        .hasMessageContaining("object IDs are exhausted");
  }

  @Test
  void aNameThatASavepointWouldBringBackIsNotFree() {
    assertThatThrownBy(() ->
            block.block(
                () -> other.run("create table n (id int)"),
                "create table n (id int)",
                "savepoint",
                "alter table n rename to m",
                "meanwhile"))
        .hasMessageContaining("could not serialize");
  }
}
