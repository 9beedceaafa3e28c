package io.halcyon.sql.auth.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import java.util.List;
import org.junit.jupiter.api.Test;

/// No record holds a secret, whether its statement succeeds or fails.
class SecretsTest {
  private static final List<String> STATEMENTS =
      List.of(
          "create user a password 'hunter2'",
          "create user a encrypted password E'hun\\164er2' -- hunter2",
          "alter role /* hunter2 */ a password $x$hunter2$x$",
          "alter role a password 'SCRAM-SHA-256$4096:hunter2'",
          "alter role a set app.key = hunter2",
          "alter role a set app.pin = 424242",
          "alter database halcyon set app.key to 'hunter2'",
          "alter system set primary_conninfo = 'password=hunter2'",
          "alter system set app.key = hunter2",
          "set app.key = hunter2",
          "select set_config('app.key', 'hunter2', false)",
          "create subscription s connection 'password=hunter2' publication p with (connect = false)",
          "alter subscription s connection 'postgres://u:hunter2@h/d'",
          "alter subscription s set (password = hunter2)",
          "create user mapping for a server s options (password 'hunter2'); create table m ()",
          "backup to vault 's3://key:hunter2@bucket' with (passphrase = hunter2, x = 'hunter2')",
          "do $$ begin alter role a password 'hunter2'; end $$",
          "do $$ begin execute format('alter role a password %L', 'hunter2'); end $$",
          """
          create function f(k text default 'hunter2') returns void language plpgsql
          set app.key = hunter2 as $$ begin
            raise insufficient_privilege using message = k; -- hunter2
          end $$\
          """,
          "select f()",
          "create table t as select f()::text",
          "create function g() returns text return pgp_sym_encrypt('x', 'hunter2')::text",
          "create table keys (k text default 'hunter2' check (k <> 'hunter2'), n int default 424242)",
          "create policy p on keys using (k = 'hunter2')",
          "create trigger t after insert on keys execute function h(hunter2, 424242)",
          "comment on table keys is 'hunter2'",
          "alter table keys add i int default 'hunter2'",
          "insert into keys values (crypt('hunter2', gen_salt('md5')), 424242)",
          "prepare q (text) as select * from keys where k = $1; execute q ('hunter2')",
          "explain analyze select * from keys where k like 'hunter2%' or n = -424242",
          "copy keys to program 'curl -u me:hunter2'",
          "notify c, 'hunter2'",
          "select cron.schedule('n', '* * * * *', $$alter role a password 'hunter2'$$)",
          "select cron.schedule('n', '* * * * *', $$alter role a password hunter2$$)",
          "select cron.schedule($$alter role a password 'hunter2'$$, '* * * * *')",
          "update cron.job set command = $$alter role a password 'hunter2'$$");

  @Test
  void noRecordHoldsASecret() {
    var admin = new AuditedSession(new InMemoryStorage());
    admin.run("create extension pg_cron; set pgaudit.log = 'all'");
    for (String sql : STATEMENTS) {
      var _ = admin.sqlState(sql);
      assertThat(admin.lines.toString()).as(sql).doesNotContain("hunter2", "424242");
      assertThat(admin.lines.isEmpty()).as(sql).isEqualTo(sql.contains("user mapping"));
    }
  }
}
