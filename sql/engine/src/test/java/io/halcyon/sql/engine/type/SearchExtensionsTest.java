package io.halcyon.sql.engine.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The indexes, limits and compatibility of `ltree`, `intarray`, `cube` and `btree_gist`.
class SearchExtensionsTest {
  private final SessionRunner sql = new SessionRunner();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "gist (path); path <@ 'n7'",
        "gist (path); path @> 'n7.n107.x'",
        "gist (path); path ~ 'n7.*'",
        "btree (path); path <@ any ('{n7,n9}')",
        "btree (path desc); 'n7' @> path",
        "gist (paths); paths <@ 'n7'::ltree",
        "gist (path, tags); path <@ 'n7'",
        "gin (tags gin__int_ops); tags @@ '7 & 107 | 9'",
        "gist (path, tags); path = 'n7.n107'",
        "gin ((array[cube(n)])); cube(7) = any (array[cube(n)])",
        "btree (n) where tags && '{7}'; tags && '{7}' and n = 7",
        "gist (tags); tags @> '{7}'",
        "gin (n, tags); n in (7, 9)",
        "gist (span, n); n = 7 and span && '[1,500)'",
        "gist (n, id); n between 7 and 8 and id > 100",
        "gist (ll_to_earth(n, id)); earth_box(ll_to_earth(7, 107), 3e5) @> ll_to_earth(n, id)"
      })
  void anIndexIsUsedAndFindsTheRowsOfAScan(String example) {
    String[] parts = example.split("; ", -1);
    fill();
    String query = "select * from t where " + parts[1];
    var expected = sql.run(query);

    sql.run("create index chosen on t using " + parts[0]);

    assertThat(sql.run("explain " + query)).anyMatch(line -> line.contains("using chosen"));
    assertThat(sql.run(query)).isNotEmpty().containsExactlyInAnyOrderElementsOf(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"<@", "@>"})
  void aJoinSearchesTheIndex(String operator) {
    fill();
    sql.run("create index chosen on t using gist (path)");
    String query = "select b.id from t a join t b on b.path " + operator + " a.path where a.id = 7";

    assertThat(sql.run("explain " + query)).anyMatch(line -> line.contains("using chosen"));
    assertThat(sql.run(query)).containsExactly("7");
  }

  private void fill() {
    sql.run(
        """
        create extension intarray;
        create table t (id int primary key, n int, path ltree, paths ltree[], tags int[], span int4range);
        insert into t select i, i % 100, p, array[p], array[i % 100, i], int4range(i, i + 2)
        from generate_series(1, 600) i, text2ltree('n' || i % 100 || '.n' || i) p\
        """);
    sql.run("analyze t");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 <-> 2 | btree_gist
          point(0, 0) <@> point(1, 1) | cube earthdistance
          null::earth is null | cube earthdistance
          cube(1.5)::text | cube
          sort('{1}'::int[]) | intarray
          """)
  void aDumpListsAnExtensionThatIsUsedButNotCreated(String value, String extensions) {
    sql.run("create view v as select " + value + " as x");

    assertThat(sql.run("select extname from pg_extension where extname <> 'plpgsql'"))
        .containsExactlyInAnyOrder(extensions.split(" "));
  }

  @Test
  void theConstructorOfAUserDefinedRangeBelongsToNoExtension() {
    sql.run(
        """
        create type span as range (subtype = int);
        create view v as select span(1, 2) as s;
        set search_path = ''\
        """);

    assertThat(sql.run("select pg_get_viewdef('public.v')").getFirst()).contains("public.span(");
  }

  @Test
  void deepAndRepetitiveQueriesTakeBoundedWork() {
    assertThat(
            sql.run(
                "select 'a'::ltree @ (repeat('!(', 50000) || 'a' || repeat(')', 50000))::ltxtquery"))
        .containsExactly("t");
    assertThat(
            sql.run(
                "select (repeat('a.', 200) || 'a')::ltree ~ (repeat('*.a.', 90) || 'b')::lquery"))
        .containsExactly("f");
    assertThat(
            sql.ask(
                    "select (repeat('a.', 60000) || 'a')::ltree ~ (repeat('*.', 60000) || 'b')::lquery")
                .lines()
                .getFirst())
        .startsWith("! 54001");
  }

  @Test
  void earlierObjectsKeepTheirMeaning() {
    sql.run(
        """
        create domain ltree as text; create table earth (n int);
        create function idx(anyarray, anyelement) returns int language sql as 'select 42';
        create view v as select '{1,NULL}'::int[] @> '{1}' has\
        """);
    assertThat(sql.run("select 'a b'::ltree, row(1)::earth, idx('{1}'::int[], 1)"))
        .containsExactly("a b,(1),42");

    sql.run("create extension intarray");

    assertThat(sql.run("table v")).containsExactly("t");
  }
}
