package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.auth.login.ScramVerifier;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.printer.Printer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests roles and privileges against PostgreSQL's messages and SQLSTATE codes.
class RolesTest {
  private final EngineRunner owner = new EngineRunner();
  private final EngineRunner alice = owner.as("alice");

  @BeforeEach
  void make() {
    owner.run("create user alice password 'secret'");
    owner.run("create role readers");
    owner.run("create table orders (id int primary key, note text)");
    owner.run("insert into orders values (1, 'a'), (2, 'b')");
  }

  private static void refused(EngineRunner who, String sql, String state, String message) {
    assertThatThrownBy(() -> who.run(sql))
        .as(sql)
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state))
        .hasMessage(message);
  }

  private void denied(String sql) {
    refused(alice, sql, "42501", "permission denied for table orders");
  }

  @Test
  void whoMayNotChangeATableLearnsNothingOfItsRowsByTrying() {
    owner.run("insert into orders values (3, 'a')");
    for (String sql :
        List.of(
            "alter table orders alter note type int using note::int",
            "create unique index on orders (note)",
            "create index on orders ((note::int))",
            "alter table orders add check (note <> 'a')")) {
      refused(alice, sql, "42501", "must be owner of table orders");
    }
    owner.run("grant create on schema public to alice");
    alice.run("create table guesses as select 7 as id");
    denied("alter table guesses add foreign key (id) references orders");
  }

  @Test
  void theCatalogTellsOwnersAndPrivileges() {
    owner.run("alter table orders owner to readers");
    owner.run("grant update, select on orders to alice");

    assertThat(
            alice.run(
                "select pg_get_userbyid(relowner), relacl from pg_class where relname = 'orders'"))
        .containsExactly("readers,{readers=arwdDxt/readers,alice=rw/readers}");
    assertThat(
            alice.run(
                "select tableowner, pg_get_userbyid(7) from pg_tables where tablename = 'orders'"))
        .containsExactly("readers,unknown (OID=7)");
  }

  @Test
  void theSequenceOfANewColumnIsItsTablesOwners() {
    owner.run("alter table orders owner to alice");
    owner.run("alter table orders add column n serial");

    alice.run("alter sequence orders_n_seq restart 9");
    alice.run("drop table orders");
  }

  @Test
  void whereASequenceStandsIsNotForEverybody() {
    owner.run("create sequence s start 4");
    refused(alice, "select * from s", "42501", "permission denied for sequence s");
    refused(
        alice, "select pg_sequence_last_value('s')", "42501", "permission denied for sequence s");

    owner.run("grant select on s to alice");
    assertThat(alice.run("select last_value, is_called, pg_sequence_last_value('s') from s"))
        .containsExactly("4,f,NULL");
    owner.run("select nextval('s')");
    assertThat(alice.run("select last_value, is_called, pg_sequence_last_value('s') from s"))
        .containsExactly("4,t,4");
  }

  @Test
  void aTableIsLockedByThoseWhoMayReadItAndAgainstOthersByThoseWhoMayChangeIt() {
    owner.block("lock orders in access share mode", "lock orders in row exclusive mode");
    assertThatThrownBy(() -> alice.block("lock orders in access share mode"))
        .hasMessage("permission denied for table orders");
    refused(
        owner,
        "lock orders in row share mode",
        "25P01",
        "LOCK TABLE can only be used in transaction blocks");
    owner.run("grant select, insert on orders to alice");
    assertThatThrownBy(() -> alice.block("select", "lock orders in share mode"))
        .hasMessage("permission denied for table orders");
    owner.run("grant delete on orders to alice");
    alice.block("select", "lock orders");
  }

  @Test
  void eachPrivilegeAllowsItsOwnStatements() {
    denied("select * from orders");
    denied("insert into orders values (3, 'c')");

    owner.run("grant insert on orders to alice");
    alice.run("insert into orders values (3, 'c')");
    denied("insert into orders values (4, 'd') returning id");
    alice.run("insert into orders values (3, 'c') on conflict do nothing");
    denied("insert into orders values (3, 'c') on conflict (id) do nothing");
    denied("update orders set note = 'x' where id = 1");

    owner.run("grant select, update on table orders to alice");
    alice.run("update orders set note = 'x' where id = 1");
    assertThat(alice.run("select count(*) from orders where note = 'x'")).containsExactly("1");
    denied("delete from orders where id = 1");
    denied("with gone as (delete from orders returning id) select * from gone");

    owner.run("revoke all on orders from alice");
    denied("select 1 where exists (select from orders)");
  }

  @Test
  void rightsComeThroughRolesAndFromEverybody() {
    owner.run("grant select on orders to readers");
    denied("select * from orders");
    owner.run("grant readers to alice");
    assertThat(alice.run("select count(*) from orders")).containsExactly("2");
    owner.run("revoke readers from alice");
    denied("select * from orders");

    owner.run("grant select on all tables in schema public to public");
    assertThat(alice.run("select count(*) from orders")).containsExactly("2");
    refused(
        owner,
        "grant readers to readers",
        "0LP01",
        "role \"readers\" is a member of role \"readers\"");
  }

  @Test
  void aViewShowsWhatItsMakerMayRead() {
    owner.run("create view notes as select note from orders");
    refused(alice, "select * from notes", "42501", "permission denied for view notes");
    owner.run("grant select on notes to alice");
    assertThat(alice.run("select note from notes order by note")).containsExactly("a", "b");
    denied("select * from notes, orders");

    owner.run("grant create on schema public to alice");
    alice.run("create view mine as select * from orders");
    denied("select * from mine");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create table t (n text default (select max(note) from orders))",
        "create table t (n text check (n in (select note from orders)))",
        "create domain d as text default (select max(note) from orders)",
        "alter table mine alter n set default array(select note from orders)::text",
        "alter table mine add m text default (select max(note) from orders)"
      })
  void defaultsAndChecksReadNoTables(String sql) {
    owner.run("grant create on schema public to alice");
    alice.run("create table mine (n text)");
    refused(alice, sql, "0A000", "cannot use subquery in a default or check constraint");
  }

  @Test
  void onlyATablesOwnerGivesItASequence() {
    owner.run("grant create on schema public to alice");
    refused(
        alice, "create sequence s owned by orders.id", "42501", "must be owner of table orders");
    alice.run("create table mine (id serial, n int)");
    alice.run("create sequence s owned by mine.n");
  }

  @Test
  void aRoleIsNotRenamed() {
    refused(
        owner, "alter user alice rename to eve", "0A000", "ALTER ROLE … RENAME is not supported");
  }

  @Test
  void aViewEndsWithItsOwnersRights() {
    owner.run("grant create on schema public to alice");
    owner.run("grant select on orders to alice");
    alice.run("create view mine as select note from orders");
    alice.run("create materialized view kept as select note from orders");
    owner.run("create view around as select * from mine");
    assertThat(alice.run("select * from mine")).hasSize(2);

    owner.run("revoke select on orders from alice");
    denied("select * from mine");
    denied("create table copied as select * from mine");
    denied("refresh materialized view kept");
    for (String sql : List.of("select * from around", "refresh materialized view kept")) {
      refused(owner, sql, "42501", "permission denied for table orders");
    }
    owner.run("alter view mine owner to current_user");
    assertThat(owner.run("select * from around")).hasSize(2);
  }

  @Test
  void aViewReadsTheTablesThatItWasMadeWithWhateverTheirNamesMeanLater() {
    owner.run("create schema own");
    owner.run("grant all on schema own to alice");
    EngineRunner inOwn = alice.searching("own");
    inOwn.run("create table orders as select 7 as id, 'hers' as note");
    inOwn.run("create view v as select orders.note from orders");
    inOwn.run("create materialized view m as select note from orders");

    assertThat(alice.run("select * from own.v")).containsExactly("hers");
    owner.run("refresh materialized view own.m");
    assertThat(alice.run("select * from own.m")).containsExactly("hers");
    alice.run("alter table own.orders rename to former");
    assertThat(alice.run("select * from own.v")).containsExactly("hers");
  }

  @Test
  void aTableMovesOnlyToWhereItsOwnerMayMakeOne() {
    owner.run("create schema own");
    owner.run("grant all on schema own to alice");
    alice.run("create table own.t (id int)");
    refused(
        alice,
        "alter table own.t set schema public",
        "42501",
        "permission denied for schema public");
  }

  @Test
  void whoMayChangeRowsButNotReadThemIsNotToldOfThem() {
    owner.run("alter table orders add check (id < 100)");
    owner.run("grant update on orders to alice");
    denied("update orders set id = note::int");
    denied("update orders set id = (select note::int)");
    assertThatThrownBy(() -> alice.run("update orders set id = 100"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.detail()).isNull())
        .hasMessageContaining("violates check constraint");
  }

  @Test
  void whatOneMakesIsOnesOwn() {
    refused(
        alice,
        "create table mine (id int primary key)",
        "42501",
        "permission denied for schema public");
    owner.run("grant create on schema public to alice");
    alice.run("create table mine (id serial primary key, at int)");
    alice.run("insert into mine (at) values (1)");
    alice.run("create index on mine (at)");
    owner.run("create user bob");
    EngineRunner bob = owner.as("bob");
    refused(bob, "select * from mine", "42501", "permission denied for table mine");
    refused(bob, "grant select on mine to bob", "42501", "permission denied for table mine");
    alice.run("grant select on mine to bob");
    assertThat(bob.run("select at from mine")).containsExactly("1");
    refused(
        owner,
        "drop role alice",
        "2BP01",
        "role \"alice\" cannot be dropped because some objects depend on it");
    alice.run("drop table mine");
    owner.run("revoke create on schema public from alice");
    owner.run("drop role alice");
    refused(alice, "select * from orders", "42501", "permission denied for table orders");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "drop table orders",
        "alter table orders add column more int",
        "alter table orders rename to others",
        "create index on orders (note)",
        "comment on table orders is 'x'"
      })
  void onlyItsOwnerChangesATable(String sql) {
    owner.run("grant all on orders to alice");
    refused(alice, sql, "42501", "must be owner of table orders");
  }

  @Test
  void rowsOfOthersAreNotLookedAtByReference() {
    owner.run("grant create on schema public to alice");
    denied("create table spy (id int primary key references orders)");
    owner.run("grant references on orders to alice");
    alice.run("create table spy (id int primary key references orders)");
  }

  @Test
  void rolesAreMadeByThoseWhoMay() {
    refused(alice, "create role x", "42501", "permission denied to create role");
    refused(alice, "grant halcyon to alice", "42501", "must be superuser to alter superusers");
    refused(
        alice,
        "alter role halcyon password 'x'",
        "42501",
        "must be superuser to alter superuser roles or change superuser attribute");
    alice.run("alter role alice password 'mine'");
    owner.run("alter role alice createrole");
    owner.run("grant readers to alice with admin option");
    alice.run("create role x login in role readers");
    refused(alice, "create role y superuser", "42501", "must be superuser to create superusers");
    refused(owner, "create role x", "42710", "role \"x\" already exists");
    refused(owner, "drop role nobody", "42704", "role \"nobody\" does not exist");
    refused(owner, "create role node", "42939", "role name \"node\" is reserved");
  }

  @Test
  void rolesMayBeLimited() {
    owner.run("create role busy login request limit 100 connection limit 5");
    owner.run("alter role busy request limit 50");
    RoleDescriptor busy = Objects.requireNonNull(owner.engine.catalog().role("busy"));
    assertThat(busy.requests()).isEqualTo(50);
    assertThat(busy.connections()).isEqualTo(5);
    owner.run("alter role busy request limit -1");
    busy = Objects.requireNonNull(owner.engine.catalog().role("busy"));
    assertThat(busy.requests()).isZero();
    refused(owner, "alter role busy request limit -2", "22023", "invalid request limit: -2");
    assertThat(Printer.print(Parser.parse("ALTER ROLE busy REQUEST LIMIT 50").getFirst()))
        .isEqualTo("ALTER ROLE busy REQUEST LIMIT 50");
  }

  @Test
  void clientsCanAskWhatIsAllowed() {
    owner.run("grant select on orders to readers");
    owner.run("grant readers to alice");
    assertThat(
            alice.run(
                "select has_table_privilege('orders', 'select') and has_any_column_privilege('orders', 'select'),"
                    + " has_table_privilege('orders', 'insert, delete'),"
                    + " has_table_privilege('halcyon', 'orders', 'INSERT'),"
                    + " has_schema_privilege('public', 'usage'),"
                    + " has_schema_privilege('public', 'create'),"
                    + " has_database_privilege('halcyon', 'connect'),"
                    + " pg_has_role('readers', 'member'), pg_has_role('halcyon', 'usage')"))
        .containsExactly("t,f,t,t,f,t,t,f");
    assertThat(
            alice.run(
                "select rolname, rolsuper, rolcanlogin from pg_roles where rolname !~ '^pg_' order by 1"))
        .containsExactly("alice,f,t", "halcyon,t,t", "halcyon_kv,f,f", "readers,f,f");
  }

  @Test
  void passwordsAreNotStored() {
    RoleDescriptor role =
        Objects.requireNonNull(
            new DistributedSqlEngine(owner.storage, EngineConfig.DEFAULT, SystemClock.INSTANCE)
                .catalog()
                .role("alice"));
    String stored = Objects.requireNonNull(role.password());

    assertThat(stored).startsWith("SCRAM-SHA-256$4096:").doesNotContain("secret");
    assertThat(role.toString()).doesNotContain("SCRAM");
    ScramVerifier verifier = ScramVerifier.parse(stored).orElseThrow();
    assertThat(verifier.matches("secret")).isTrue();
    assertThat(verifier.matches("Secret")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "md50123456789abcdef0123456789abcdef",
        "SCRAM-SHA-256$2000000:c2FsdA==$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="
            + ":AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="
      })
  void anUnsupportedHashFromADumpLeavesARoleWithoutAPassword(String hash) {
    SessionRunner session = new SessionRunner(owner.storage);

    session.run("alter role alice with createdb login password '" + hash + "'");

    assertThat(
            session.run("select rolcreatedb, rolpassword from pg_authid where rolname = 'alice'"))
        .containsExactly("t,NULL");
    assertThat(session.notices)
        .singleElement()
        .asString()
        .startsWith("WARNING: role \"alice\" now has no password")
        .doesNotContain(hash);
  }

  @Test
  void aPasswordMayBeginLikeAHash() {
    assertThat(ScramVerifier.ofPasswordOrVerifier("md5 is broken"))
        .hasValueSatisfying(verifier -> assertThat(verifier.matches("md5 is broken")).isTrue());
  }

  @Test
  void ownersGiveWhatTheyHaveToRolesTheyAreMembersOf() {
    owner.run("create schema shop");
    owner.run("create view all_orders as select * from orders");
    owner.run("alter schema shop owner to alice");
    for (String object : List.of("table orders", "table all_orders", "view all_orders")) {
      owner.run("alter " + object + " owner to alice");
    }
    assertThat(alice.run("select count(*) from orders")).containsExactly("2");
    alice.run("create table shop.items (id serial)");
    refused(
        alice,
        "alter table shop.items owner to readers",
        "42501",
        "must be member of role \"readers\"");
    owner.run("grant readers to alice");
    owner.run("grant create on schema shop to readers");
    alice.run("alter table shop.items owner to readers");
    assertThat(alice.run("insert into shop.items default values returning id"))
        .containsExactly("1");
    refused(alice, "alter table orders owner to nobody", "42704", "role \"nobody\" does not exist");

    // This session is not authenticated, and its user has no role.
    owner.run("alter table orders owner to current_user");
    denied("select * from orders");
  }

  @Test
  void onlyASuperuserSwitchesForeignKeysOff() {
    owner.run("grant create on schema public to alice");
    alice.run("create table tree (id int primary key, up int references tree)");
    refused(
        alice,
        "alter table tree disable trigger all",
        "42501",
        "permission denied: the triggers of foreign keys are system triggers");
    refused(
        alice,
        "select set_config('session_replication_role', 'replica', false)",
        "42501",
        "permission denied to set parameter \"session_replication_role\"");

    SessionRunner said = new SessionRunner(owner.storage, "alice", Map.of());
    assertThatThrownBy(() -> said.run("set session_replication_role = replica"))
        .hasMessageContaining("permission denied");
    SessionRunner connected =
        new SessionRunner(owner.storage, "alice", Map.of("session_replication_role", "replica"));
    assertThatThrownBy(() -> connected.run("insert into tree values (1, 2)"))
        .hasMessageContaining("permission denied");
  }

  @Test
  void statisticsShowValuesOnlyToWhoMayReadThem() {
    String count = "select count(*) > 0 from pg_stats where tablename = 'orders'";
    SessionRunner reader = new SessionRunner(owner.storage, "alice", Map.of());
    owner.run("alter table orders owner to alice");
    reader.run("analyze orders");
    assertThat(reader.run(count)).containsExactly("t");
    owner.run("alter table orders owner to halcyon");
    assertThat(reader.run(count)).containsExactly("f");
  }
}
