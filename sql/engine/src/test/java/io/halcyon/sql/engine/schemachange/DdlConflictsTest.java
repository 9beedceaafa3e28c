package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.ActingRoles;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.engine.EngineRunner;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which tables' transactions conflict with each DDL statement (ADR 48).
class DdlConflictsTest {
  private final EngineRunner sql = new EngineRunner();

  @BeforeEach
  void make() {
    sql.run("create type mood as enum ('fine')");
    sql.run("create domain age as int");
    sql.run("create table a (id int primary key, m mood)");
    sql.run("create table b (id int primary key, years age)");
    sql.run("create table child (b int references b)");
    sql.run("create view v as select * from a");
    sql.run("create user alice");
    sql.run("grant select on a, b, v to alice");
    sql.block("create user admin superuser", "create role team superuser", "grant team to alice");
    sql.as("admin")
        .block(
            "create sequence q",
            "create sequence own",
            "create sequence inherited",
            "create function f() returns int return 1",
            "create function definer() returns int security definer return 1",
            "create view called as select f() from a",
            "create view tableless as select 1",
            "grant all on q, called, tableless to alice",
            "alter sequence own owner to alice",
            "alter sequence inherited owner to team");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          create table c (id int)                    |
          create view w as select * from b           |
          create role bob                            |
          grant insert on a to alice                 |
          alter user alice password 'other'          |
          create index on a (m)                      | a
          truncate a                                 | a
          drop table a cascade                       | a
          create table c (a int references a)        | a
          drop table child                           | b child
          alter type mood add value 'tired'          | a
          alter domain age add check (value >= 0)    | b
          """)
  void exactlyTheConcernedTablesBecomeOthers(String change, @Nullable String tables) {
    CatalogSnapshot before = sql.engine.catalog();
    sql.run(change);
    CatalogSnapshot after = sql.engine.catalog();
    assertThat(before.all())
        .filteredOn(old -> old instanceof TableDescriptor && !before.sameTable(old.id(), after))
        .extracting(Descriptor::name)
        .containsExactly(tables == null ? new String[0] : tables.split(" "));
  }

  /// @param tables those whose users conflict, whatever their role
  /// @param ofAlice the further ones whose use by alice conflicts
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          revoke select on b from alice                          |   | b
          revoke select on v from alice                          |   | a
          revoke usage on sequence q from alice                  |   | a b child
          revoke usage on schema public from public              |   | a b child
          grant create on schema public to alice; revoke create on schema public from alice | |
          alter function definer owner to alice | a b child |
          alter view v owner to alice | a |
          alter user alice nologin                               |   | a b child
          alter user admin nosuperuser                           | a |
          create user root superuser; drop user root             |   |
          create user bob; grant all on a to bob; drop owned by bob |  |
          create role g role alice; drop role g                  |   |
          create role g role alice; grant all on child to g; revoke g from alice | | child
          create role g; grant all on a to g; create user bob in role g; drop user bob | |
          create role g role alice; create policy p on b to g; revoke g from alice | | b
          alter view v owner to alice; revoke select on a from alice | a |
          """)
  void aRevocationConcernsOnlyTheRolesThatLose(
      String changes, @Nullable String tables, @Nullable String ofAlice) {
    List<String> statements = List.of(changes.split(";"));
    statements.subList(0, statements.size() - 1).forEach(sql::run);
    CatalogSnapshot before = sql.engine.catalog();
    ActingRoles alice = new ActingRoles();
    alice.add(new SecurityContext("alice", "alice", SecurityContext.Reason.LOGIN), true, before);
    sql.run(statements.getLast());
    CatalogSnapshot after = sql.engine.catalog();

    List<TableDescriptor> all = FullScans.all(before, TableDescriptor.class).toList();
    assertThat(all)
        .filteredOn(old -> !before.sameTable(old.id(), after))
        .extracting(Descriptor::name)
        .containsExactly(tables == null ? new String[0] : tables.split(" "));
    assertThat(all)
        .filteredOn(old ->
            before.sameTable(old.id(), after)
                && alice.revokedFrom(List.of(old.id()), DatabaseDescriptor.FIRST_ID, before, after)
                    != null)
        .extracting(Descriptor::name)
        .containsExactly(ofAlice == null ? new String[0] : ofAlice.split(" "));
  }
}
