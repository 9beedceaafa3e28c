package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What applications ask all the time is answered from an index, and as a table without any answers
/// it.
class AccessPathsTest {
  private static final SessionRunner SQL = new SessionRunner();

  @BeforeAll
  static void tables() {
    SQL.run(
        """
        set timezone = 'Europe/Berlin';
        create table plain as
          select i as id, i % 500 as a, nullif(i % 997, 3) as b, ('n' || i || E'_\\\\')::varchar(20) as name,
            timestamp '2024-10-01' + i * interval '10 min' as local, timestamptz '2024-10-01' + i * interval '10 min' as at,
            date '2024-01-01' + i / 5 as day
          from generate_series(1, 4500) i;
        create table indexed (like plain, primary key (id));
        insert into indexed table plain;
        create index on indexed (a);
        create index on indexed (b);
        create index on indexed (name);
        create index on indexed (local);
        create index on indexed (at desc);
        create index on indexed (day)\
        """);
    SQL.run("analyze");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from # where id = (select max(a) from # where id < 40)",
        "select * from # where a in (select id from # where b = 7)",
        "select * from # where id > (select max(id) - 3 from #)",
        "select min(id), max(id), max(name) from #",
        "select max(b), min(b), min(at) from #",
        "select max(id) from # where a = 7",
        "select min(b) from # where b > 2000",
        "select * from # where (a, id) > (250, 2000) order by a, id limit 5",
        "select * from # where (b, id) <= (4, 2000) order by b desc, id desc limit 15",
        "select * from # where (id, a) in ((1, 1), (2, 3), (502, 2))",
        "select * from # where a = 1 or a = 2",
        "select * from # where (7 is null or id = 7) and (now() is not null or id = 'x'::text::int)",
        "select count(*) from # where 1 = 0 and b = 1",
        "select * from # order by id desc nulls last, name limit 3",
        "select * from (table # union all table #) x order by id limit 3",
        "select * from (select id, a, rank() over (partition by a order by b) r from #) x where a = 5 and r < 3",
        "select * from # x left join # y on y.a = x.id where y.id = 5",
        "select * from # x full join # y on y.a = x.id where y.id = 500",
        "select * from # y right join # x on y.a = x.id where x.id in (5, 600)",
        "select * from # x join (select a, count(*) from # group by a) y on y.a = x.id where x.id = 5",
        "select * from # x join (select a, id + 1 from # where b > 0) y on y.a = x.id where x.id = 5",
        "select * from # x join # y on y.a = x.id left join # z on z.b = y.id where x.id = 5",
        "select * from # y left join # z on z.b = y.id join # x on y.a = x.id where x.id = 5",
        "select * from # x where exists (select from # y where y.a = x.id and y.id = 505)",
        "select * from # where id = 7 or a = 7 or b is null",
        "select count(*) from # where (b = 1 or a = 3) and id > 10",
        "select * from # where name like 'n123%'",
        "select * from # where name like 'n12\\_\\\\'",
        "select * from # where name like 'n44_0%'",
        "select * from # where local between timestamptz '2024-10-27 00:10Z' and timestamptz '2024-10-27 01:20Z'",
        "select * from # where at >= timestamp '2024-10-27 02:30' and timestamp '2024-10-27 03:30' > at",
        "select * from # where at > date '2024-10-05' and at <= date '2024-10-05' + 1",
        "select * from # where day = timestamptz '2024-05-04 22:00Z'",
        "select * from # where day > timestamp '2026-06-10 12:00'",
        "select * from # where at > now() + interval '24 years 305 days 2 hours'",
      })
  void fewRowsAreRead(String query) {
    List<String> expected = SQL.run(query.replace("#", "plain"));
    String indexed = query.replace("#", "indexed");
    assertThat(SQL.run(indexed)).isNotEmpty().containsExactlyInAnyOrderElementsOf(expected);
    String plan = String.join("\n", SQL.run("explain analyze " + indexed));
    assertThat(Integer.parseInt(plan.replaceAll("(?s).*Shard Requests: ([0-9]+).*", "$1")))
        .as(plan)
        .isLessThan(50);
  }

  @Test
  void parametersArePlannedWithTheirValues() {
    SQL.run("prepare since (int) as select * from indexed where b > $1");
    int before = SQL.storage.requests.get();
    assertThat(SQL.run("execute since (995)")).hasSize(4);
    assertThat(SQL.storage.requests.get() - before).isLessThan(8);
  }

  @Test
  void aPreparedStatementIsExplainedWithItsArguments() {
    SQL.run("prepare named (int) as select * from indexed where a = $1");
    assertThat(String.join("\n", SQL.run("explain analyze execute named (3 + 4)")))
        .contains("Index Scan using indexed_a_idx", "(a = 7)", "rows=9 ");
  }

  @Test
  void aPlanAloneRunsNoSubquery() {
    assertThat(
            SQL.run("explain select * from indexed where id = (select id / 0 from plain)")
                .getFirst())
        .contains("Index Scan");
  }
}
