package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.restore.RestoreScope;
import io.halcyon.sql.restore.TableRestore;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A plain role's code does not come to run as the superuser where an owner is missing. What
/// PostgreSQL answers where none is missing is in `answers/owners-code.txt`.
class OwnersCodeTest {
  private static final String TABLES =
      """
      create %1$s table parent (id int primary key);
      create %1$s table child (id int references parent on delete cascade);
      create trigger t before delete on child for each row execute function who()
      """;

  private SessionRunner admin = new SessionRunner();

  @BeforeEach
  void createRoles() {
    admin.run(
        """
        create user ann; create user bob;
        grant create on schema public to ann, bob;
        set role ann;
        create function who() returns trigger language plpgsql as $$ begin
          raise notice '%', current_user; return old;
        end $$;
        reset role
        """);
  }

  private List<String> cascade() {
    admin.notices.clear();
    admin.run("insert into parent values (1); insert into child values (1); delete from parent");
    return admin.notices;
  }

  private SavedCatalog backUp() {
    return SavedCatalog.read(
        admin.storage.committed().entrySet().stream()
            .filter(row -> SavedCatalog.contains(row.getKey()))
            .map(row -> new SavedCatalog.Row(row.getKey(), row.getValue()))
            .toList());
  }

  private void run(TableRestore restore) {
    InMemoryStorage storage = admin.storage;
    Map<Integer, Integer> numbers = restore.begin(storage);
    storage.update(transaction ->
        assertThat(restore.finish(transaction, restore.inspect(storage, numbers))).isNotEmpty());
    admin = new SessionRunner(storage);
  }

  @Test
  void aTemporaryTableOfADroppedRoleRunsItsTriggersAsPublic() {
    admin.run("set role bob; " + TABLES.formatted("temp") + "; reset role");
    admin.run("grant all on parent, child to public");
    assertThat(cascade()).containsExactly("NOTICE: bob");

    new SessionRunner(admin.storage)
        .run("drop owned by bob; drop user bob; create user bob superuser");

    assertThat(cascade()).containsExactly("NOTICE: public");
  }

  @Test
  void ownersOfTemporaryTablesAreNotStored() {
    long version = backUp().snapshot().version();

    admin.run("set role ann; create temp table t (id serial); grant select on t to bob");
    admin.run("reset role; alter table t owner to bob");

    assertThat(backUp().snapshot().version()).isEqualTo(version);
  }

  @Test
  void aGrantOfRowsGivesNoOtherRightOnATemporaryTable() {
    admin.run("create temp table t (id serial); grant select, insert on t to ann");
    admin.run("set role ann; insert into t default values");

    assertThat(admin.run("table t")).containsExactly("1");
    assertThat(admin.ask("create temp table u (id int references t (id))").error()).isNotNull();
    assertThat(admin.ask("alter table t add n int").error())
        .extracting(Answer.Failure::sqlState)
        .isEqualTo("42501");
  }

  @Test
  void aCallerAttachesNoTriggerToADefinersTemporaryTable() {
    admin.run(
        """
        create procedure prepare() language sql security definer as 'create temp table work (n int)';
        set role ann; call prepare()
        """);

    assertThat(admin.ask("create trigger t before insert on work execute function who()").error())
        .extracting(Answer.Failure::sqlState)
        .isEqualTo("42501");
  }

  /// The superuser's later statements would run what the view's owner has left behind.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          create temp table shadow (n int)                             | 0A000
          execute 'create temp view shadow as select 1'                | 0A000
          insert into late values (1)                                  | 0A000
          perform writes()                                             | 0A000
          reset role                                                   | 42501
          set session authorization default                            | 42501
          perform set_config('role', 'none', true)                     | 42501
          perform set_config('session_authorization', 'test', false)   | 42501
          """)
  void aRefreshLeavesNothingInTheSession(String statement, String state) {
    String function =
        "create or replace function f() returns int language plpgsql as $$ begin %s; return 1; end $$;";
    admin.run(
        """
        set role ann;
        create table late (n int);
        create constraint trigger t after insert on late initially deferred for each row execute function who();
        create function writes() returns void language sql security definer set search_path = public as 'insert into late values (1)';
        %s create materialized view shown as select f(); %s
        reset role
        """
            .formatted(function.formatted("null"), function.formatted(statement)));

    assertThat(admin.ask("refresh materialized view shown").error())
        .extracting(Answer.Failure::sqlState)
        .isEqualTo(state);
    assertThat(admin.notices).isEmpty();
  }

  /// The releases stored a restored table just like one of the first role.
  @Test
  void aTableWithoutARecordedOwnerRunsAPlainRolesFunctionAsThatRole() {
    admin.run(TABLES.formatted(""));
    assertThat(cascade()).containsExactly("NOTICE: ann");

    admin.run("alter function who owner to halcyon");
    assertThat(cascade()).containsExactly("NOTICE: halcyon");
  }

  @Test
  void aTableWithoutARecordedOwnerLendsItsChecksNoPrivileges() {
    admin.run(
        """
        create function secret() returns int immutable return 42;
        revoke execute on function secret from public;
        create function guess(n int) returns boolean immutable return n = secret();
        alter function guess owner to ann;
        create type pair as (a int);
        create table parent (n int primary key);
        create table t (n int references parent on update cascade, p pair, check (guess(n + (p).a)));
        create index on t (((p).a));
        insert into parent values (42); insert into t values (42, row(0)); grant all on parent to bob
        """);

    assertThat(admin.ask("set role bob; update parent set n = 41").error())
        .extracting(Answer.Failure::sqlState)
        .isEqualTo("42501");
    assertThat(admin.sqlState("reset role; alter type pair add attribute b int"))
        .isEqualTo("42501");
  }

  @Test
  void aRestoredTableKeepsItsOwner() {
    admin.run("set role bob; " + TABLES.formatted("") + "; alter table child add n serial");
    SavedCatalog saved = backUp();
    admin.run("reset role; drop owned by bob; drop user bob; create user bob");

    run(new TableRestore(saved, List.of("parent", "child")));
    run(new TableRestore(saved, new RestoreScope(List.of("child"), "", "copy")));

    assertThat(cascade()).containsExactly("NOTICE: bob");
    assertThat(
            admin.run(
                "select relname from pg_class where relowner = 'bob'::regrole and relkind <> 'i'"))
        .containsExactlyInAnyOrder("parent", "child", "child_n_seq", "copy", "copy_n_seq");
  }

  @Test
  void aMissingOwnerIsNamedAndRefusedWhereItsTriggersWouldRunAsTheSuperuser() {
    admin.run("set role bob; " + TABLES.formatted(""));
    SavedCatalog saved = backUp();
    admin.run("reset role; drop owned by bob; drop user bob");
    TableRestore parent = new TableRestore(saved, List.of("parent"));

    assertThat(parent.notes(admin.storage))
        .contains("parent will belong to halcyon: the cluster has no role bob");
    run(parent);
    assertThatThrownBy(() -> new TableRestore(saved, List.of("child")).begin(admin.storage))
        .hasMessageContaining("its owner bob, which the cluster does not have");
  }
}
