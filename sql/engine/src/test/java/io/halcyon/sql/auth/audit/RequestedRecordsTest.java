package io.halcyon.sql.auth.audit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.session.ReusableStatement;
import io.halcyon.sql.session.SilentClient;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The records that `pgaudit.log` and `pgaudit.role` ask for.
class RequestedRecordsTest {
  private static final String READ_P = "event READ SELECT public.p";

  private final InMemoryStorage storage = new InMemoryStorage();
  private final AuditedSession admin = new AuditedSession(storage);

  @BeforeEach
  void create() {
    admin.run(
        """
        create extension pgaudit;
        create role auditor; create role team; grant team to auditor;
        create table p (id int primary key, a text, b text);
        create table c (id int references p on delete cascade on update set null);
        create view v as select id, a from p;
        create function a_of(i int) returns text language sql stable
          as 'select a from p where id = i';
        insert into p values (1, 'a', 'b'), (2, 'a', 'b'), (3, 'a', 'b');
        insert into c values (1), (2), (3)
        """);
  }

  private void log(String classes) {
    admin.run("set pgaudit.log = '%s'".formatted(classes));
  }

  @Test
  void classesAreAddedAndRemovedFromLeftToRight() {
    String sql =
        "select from p; update p set b = 'x'; show work_mem; set work_mem = 99; do 'begin end'";
    log("all, -misc, misc_set");
    assertThat(admin.run(sql))
        .containsExactly(
            READ_P, "event WRITE UPDATE public.p", "event MISC SET work_mem", "event FUNCTION DO");
    log("Misc,-misc_set");
    assertThat(admin.run(sql)).containsExactly("event MISC SHOW");
    log("ddl, role");
    assertThat(admin.run(sql)).isEmpty();
    assertThat(admin.run("create table t ()")).hasSize(2);
  }

  @Test
  void everyWayToReadIsRecorded() {
    admin.run("prepare q as select * from p; execute q; select a_of(1)");
    admin.run("create materialized view m as select * from p");
    log("read");
    Map.of(
            "execute q; execute q", List.of(READ_P, READ_P),
            "select * from v", List.of("event READ SELECT public.v, public.p"),
            "select a_of(1)", List.of("event READ SELECT", READ_P),
            "copy p to stdout", List.of("event READ COPY public.p"),
            "begin; declare k cursor for table p; fetch k; commit", List.of(READ_P),
            "explain analyze table p", List.of("event READ EXPLAIN public.p"),
            "explain table p", List.of(),
            "update p set b = b returning a", List.of("event READ UPDATE public.p"),
            "update p set b = b", List.of(),
            "insert into c select id from p", List.of("event READ INSERT public.p, public.c"))
        .forEach((sql, records) -> assertThat(admin.run(sql)).as(sql).isEqualTo(records));
    assertThat(admin.run("create table t as table p"))
        .contains("event READ CREATE TABLE AS public.p");
    assertThat(admin.run("refresh materialized view m"))
        .contains("event READ REFRESH MATERIALIZED VIEW public.p");
  }

  @Test
  void aFunctionIsRecordedAtEachCall() {
    admin.run("select a_of(id) from c");
    log("read, function");
    assertThat(admin.run("select a_of(id) from c"))
        .filteredOn(List.of(READ_P, "event FUNCTION EXECUTE public.a_of")::contains)
        .hasSize(6);
    admin.run("create procedure w() language sql as 'delete from c'");
    assertThat(admin.run("call w()")).containsExactly("event FUNCTION CALL w");
  }

  @Test
  void writesOfCopyTriggersAndCascadesAreRecorded() {
    admin.run(
        """
        create table history (id int);
        create function keep() returns trigger language plpgsql
          as $$ begin insert into history values (old.id); return null; end $$;
        create trigger keep after delete on c for each row execute function keep()
        """);
    log("write");
    assertThat(admin.run("copy c from stdin")).containsExactly("event WRITE COPY public.c");
    assertThat(admin.run("delete from p where id = 1"))
        .containsExactly(
            "event WRITE DELETE public.p",
            "event WRITE DELETE public.c",
            "event WRITE INSERT public.history");
    assertThat(admin.run("with d as (update p set id = 9 where id = 2) select"))
        .containsExactly("event WRITE SELECT public.p", "event WRITE UPDATE public.c");
  }

  @Test
  void eachExecutionOfABatchIsRecorded() {
    log("write");
    admin.lines.clear();
    List<Function<List<SqlType>, @Nullable Object[]>> rows =
        IntStream.range(10, 15)
            .<Function<List<SqlType>, @Nullable Object[]>>mapToObj(i -> _ -> new Object[] {i})
            .toList();
    ReusableStatement.of("insert into p values ($1)", List.of(Types.INT4))
        .runEach(admin.session, rows, SilentClient.INSTANCE);
    assertThat(admin.details("statement")).hasSize(5).containsOnly("INSERT INTO p VALUES ($1)");
  }

  @Test
  void theOtherSettingsAreImplementedOrRefused() {
    admin.run("set pgaudit.log = read; set pgaudit.log_relation = on");
    assertThat(admin.run("select from v, pg_class")).hasSize(3);
    admin.run("set pgaudit.log_catalog = off; set pgaudit.log_statement = off");
    assertThat(admin.run("select from v, pg_class"))
        .containsExactly("event READ SELECT public.v", READ_P);
    assertThat(admin.details("statement")).containsOnly("");
    for (String name : List.of("client", "parameter", "rows", "statement_once")) {
      assertThat(admin.sqlState("set pgaudit.log_%s = on".formatted(name))).isEqualTo("0A000");
      assertThat(admin.sqlState("set pgaudit.log_%s = off".formatted(name))).isNull();
    }
    assertThat(admin.sqlState("set pgaudit.log_level = notice")).isEqualTo("0A000");
    assertThat(admin.sqlState("set pgaudit.log = 'reed'")).isEqualTo("22023");
    assertThat(admin.sqlState("alter role team set pgaudit.logs = 'read'")).isEqualTo("42704");
  }

  @Test
  void theAuditRolesPrivilegesSelectRelationsAndColumns() {
    admin.run(
        """
        grant select (a), update (b) on p to team; grant delete on c to auditor;
        grant select on c to public; alter role auditor superuser; set pgaudit.role = auditor
        """);
    for (String sql :
        List.of(
            "select a from p",
            "select count(*) from p",
            "select p from p",
            "table v",
            "select a_of(1)")) {
      assertThat(admin.run(sql)).as(sql).containsExactly(READ_P);
    }
    assertThat(admin.run("select id from p; table c; update p set a = 'x' where id = 1")).isEmpty();
    assertThat(admin.run("update p set b = 'x'")).containsExactly("event WRITE UPDATE public.p");
    assertThat(admin.run("delete from p where id = 1"))
        .containsExactly("event WRITE DELETE public.c");
    assertThat(admin.details("type")).containsOnly("object");

    admin.run("prepare q as select id from p; execute q; grant select (id) on p to auditor");
    assertThat(admin.run("execute q")).containsExactly(READ_P);
  }

  @Test
  void aReadOfThePastCannotGoBackBeforeTheGrant() {
    long millis = System.currentTimeMillis() - 1_000;
    storage.passTime(HlcTimestamp.packMillis(millis) - storage.now);
    storage.passTime(HlcTimestamp.packMillis(1));
    admin.run("grant select on p to auditor; set pgaudit.role = auditor");
    String past = "select * from p as of system time '%s'".formatted(Instant.ofEpochMilli(millis));
    assertThat(admin.run(past)).containsExactly(READ_P);
  }

  @Test
  void aTenantCannotSwitchItOff() {
    admin.run(
        """
        create user app createrole; alter database halcyon owner to app; grant select on p to app;
        grant create on schema public to app;
        alter role app set pgaudit.log = read; alter database halcyon set pgaudit.role = auditor;
        create function quiet() returns int language sql set pgaudit.log = none as 'select 1';
        alter function quiet() owner to app
        """);
    var app = new AuditedSession(storage, "app", Map.of());
    for (String sql :
        List.of(
            "set pgaudit.log = none",
            "set local \"PGAUDIT.Log\" to default",
            "reset pgaudit.log",
            "set pgaudit.log_statement = off",
            "select set_config('pgaudit.log', 'none', false)",
            "select set_config('pgaudit.role', null, true)",
            "do $$ begin set pgaudit.log = none; end $$",
            "alter role app set pgaudit.log = none",
            "alter role app in database halcyon set pgaudit.log from current",
            "alter role app reset pgaudit.log",
            "alter database halcyon reset pgaudit.role",
            "alter system set pgaudit.log = none",
            "create function f() returns int language sql set pgaudit.log = none as 'select 1'",
            "select quiet()")) {
      assertThat(app.sqlState(sql)).as(sql).isEqualTo("42501");
      assertThat(app.briefs()).as(sql).last().asString().startsWith("REFUSED");
    }
    assertThatThrownBy(() -> new AuditedSession(storage, "app", Map.of("pgaudit.log", "none")))
        .hasMessageContaining("permission denied");
    app.run("alter role app reset all; alter database halcyon reset all; reset all");
    var _ = app.sqlState("drop extension pgaudit");
    assertThat(app.run("table p")).containsExactly(READ_P);

    var later = new AuditedSession(storage, "app", Map.of());
    assertThat(later.run("table p")).containsExactly(READ_P);
    assertThat(later.session.settings().get("pgaudit.role")).isEqualTo("auditor");
  }

  @Test
  void norTakeAnythingFromTheAuditRole() {
    admin.run(
        """
        create user app createrole; create user watched; alter table p owner to app;
        alter table c owner to app; grant create on schema public to app; create role other;
        grant select (a, b) on p to team; grant select on c to auditor; grant select on p to other;
        alter role watched set pgaudit.role = auditor; create role idle; grant idle to auditor;
        grant auditor, team, idle, other to app with admin option
        """);
    var app = new AuditedSession(storage, "app", Map.of());
    for (String sql :
        List.of(
            "revoke select on c from auditor",
            "revoke select (b) on p from team",
            "revoke all on p from team",
            "revoke team from auditor",
            "drop owned by team",
            "alter role auditor noinherit",
            "drop role idle")) {
      assertThat(app.sqlState(sql)).as(sql).isEqualTo("42501");
      assertThat(app.details("reason")).as(sql).last().asString().contains("audit role");
    }
    app.run(
        """
        revoke select on p from other; drop role other; grant update on p to auditor;
        alter table p alter b type varchar(9); alter table p drop b; alter table p rename to q;
        truncate c; drop table c
        """);
    admin.run("revoke all on q from team, auditor");
  }

  @Test
  void norUndoWhatADefinersFunctionHasSetForItsSession() {
    admin.run(
        """
        create user app; grant select on p to app; create role boss superuser;
        create function watch() returns void language sql security definer
          as 'set pgaudit.log = read';
        alter function watch() owner to boss
        """);
    var app = new AuditedSession(storage, "app", Map.of());
    app.run("select watch()");
    for (String sql : List.of("reset all", "discard all")) {
      app.run(sql);
      assertThat(app.run("table p")).as(sql).containsExactly(READ_P);
    }
  }

  @Test
  void whatAnEarlierReleaseLetATenantStoreHasNoEffect() {
    admin.run(
        """
        create user app; grant select on p to app; grant create on schema public to app;
        alter database halcyon set pgaudit.log = read
        """);
    new AuditedSession(storage, "app", Map.of())
        .run(
            """
            alter role app set earlier.log = none; alter role app set earlier.other = 1;
            alter role app in database halcyon set earlier.log_statement = off;
            create function quiet() returns bigint language sql set earlier.log = none
              as 'select count(*) from p'
            """);
    Map.copyOf(storage.committed())
        .forEach((key, value) ->
            storage.store(
                key,
                new String(value, ISO_8859_1)
                    .replace("earlier.", "pgaudit.")
                    .getBytes(ISO_8859_1)));

    var app = new AuditedSession(storage, "app", Map.of());
    assertThat(app.session.settings().find("earlier.log")).isNull();
    assertThat(app.run("table p")).containsExactly(READ_P);
    assertThat(app.details("statement")).doesNotContain("");
    for (var caller : List.of(app, new AuditedSession(storage))) {
      assertThat(caller.run("select quiet()")).contains(READ_P);
    }
    // A dump would restore them as a superuser.
    app.run(
        """
        do $$ begin
          assert array(select setconfig::text from pg_db_role_setting) = array['{pgaudit.log=read}'];
          assert (select rolconfig is null from pg_roles where rolname = 'app');
          assert (select proconfig is null from pg_proc where proname = 'quiet');
          assert pg_get_functiondef('quiet'::regproc) not like '%pgaudit%';
        end $$
        """);

    new AuditedSession(storage).run("alter role app set \"PGAUDIT.Log\" = none");
    assertThat(new AuditedSession(storage, "app", Map.of()).run("table p")).isEmpty();
    new AuditedSession(storage).run("alter role app reset pgaudit.log");
    assertThat(new AuditedSession(storage, "app", Map.of()).run("table p")).containsExactly(READ_P);
  }

  @Test
  void theRecordsOfABoundBodyHaveNames() {
    admin.run(
        """
        create function b_of(i int) returns text return (select b from p where id = i and a <> 'x');
        create procedure clear() begin atomic delete from c where id > 1; end;
        create user app; set pgaudit.log = read
        """);
    admin.run("select b_of(1)");
    assertThat(admin.details("statement"))
        .last()
        .asString()
        .contains("SELECT p.b", "FROM public.p", "p.a <> ?")
        .doesNotContain("{", "'x'");

    var app = new AuditedSession(storage, "app", Map.of());
    assertThat(app.sqlState("call clear()")).isEqualTo("42501");
    assertThat(app.briefs()).containsExactly("REFUSED WRITE DELETE public.c");
    assertThat(app.details("statement")).singleElement().asString().doesNotContain("{");
  }
}
