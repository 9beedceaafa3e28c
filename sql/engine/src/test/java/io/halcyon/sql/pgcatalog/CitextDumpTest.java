package io.halcyon.sql.pgcatalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Where the search path lacks `citext`, PostgreSQL compares its values as `text`. A definition
/// must mean the same there, which the test imitates with operators that shadow the extension's.
class CitextDumpTest {
  private final SessionRunner sql = new SessionRunner();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(a.email, a.n) in (select email, n from b)",
        "not (a.n, a.email) not in (select n, email from b where n = a.n)",
        "(a.email, a.n) >= all (select email, n from b)",
        "(a.email, a.n) = (select email, n from b)",
        "(a.email, a.n) = (b.email, b.n)",
        "(a.email, a.n) > (b.email, 0)",
        "(a.email, a.n) in (('x', 2), ('ANN', 1))",
        "(a.email, a.n) is not distinct from (b.email, b.n)",
        "(a.email, a.n) between (b.email, 0) and (b.email, 2)",
        "a.email between b.email and 'z'::text",
        "a.email in (b.n::text, b.email)",
        "case a.email when 'x'::text then false when b.email then true end",
        "not (a.email in ('ann', 'x') and a.n = 2)",
        "not (a.email not between 'b' and 'c' and a.n = 2)",
        "(a.email in ('x', 'ann')) = (a.email like 'an_' escape '!')",
        "a.email is not distinct from b.email",
        "exists (select from a join b using (email, n))"
      })
  void comparisonWithOtherTypesStaysCaseInsensitive(String condition) {
    sql.run(
        """
        create extension citext;
        create table a (email citext, n int); create table b (email citext, n int);
        insert into a values ('Ann', 1); insert into b values ('ann', 1);
        create view v as select count(*) from a, b where %s;
        set search_path = ''
        """
            .formatted(condition));
    String definition = sql.run("select pg_get_viewdef('public.v')").getFirst();
    assertThat(sql.run(definition)).containsExactly("1");

    sql.run("create schema shadow; set search_path = shadow, pg_catalog");
    for (String each : new String[] {"=", "<>", "<", "<=", ">", ">="}) {
      sql.run(
          """
          create function "%1$s"(public.citext, public.citext) returns bool language sql
            as 'select $1::text %1$s $2::text';
          create operator %1$s (leftarg = public.citext, rightarg = public.citext, function = "%1$s")
          """
              .formatted(each));
    }
    assertThat(sql.run("select count(*) from public.a, public.b where a.email = b.email"))
        .containsExactly("0");
    assertThat(sql.run(definition)).as(definition).containsExactly("1");
  }
}
