package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EngineRunner;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queries of which an index can serve more than their conditions say outright read few rows, and
/// answer as they do when that is hidden: here `#` stands for nothing, or for `+ 0`.
class NarrowedReadsTest {
  private static final EngineRunner SQL = new EngineRunner();

  @BeforeAll
  static void tables() {
    SQL.block(
        "create table users (id int primary key, city int)",
        "create table orders (id int primary key, user_id int, total int)",
        "insert into users select i, i % 100 from generate_series(1, 6000) i where i % 7 > 0",
        "insert into orders select i, case when i % 500 > 0 then i * 13 % 4000 end, i % 31"
            + " from generate_series(1, 20000) i",
        "create index on orders (user_id)",
        "create index on users (city)");
    SQL.run("analyze");
    SQL.storage.evaluates = false;
  }

  /// Returns how many rows were read.
  private static int answersAsIfHidden(String query) {
    List<String> expected = SQL.run(query.replace("#", " + 0"));
    int before = SQL.storage.rowsRead.get();
    assertThat(SQL.run(query.replace("#", ""))).isEqualTo(expected);
    return SQL.storage.rowsRead.get() - before;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select user_id#, count(*) from orders group by 1 order by 1 limit 20",
        "select user_id#, sum(total) from orders where total > 3 group by 1 order by 1 limit 5 offset 9",
        "select user_id#, total from orders group by 1, 2 order by 1, 2 desc limit 7",
        "select user_id#, count(*) from orders where user_id is not null group by 1 order by 1 desc limit 3",
        "select distinct user_id# from orders order by 1 limit 20",
        "select u.id#, count(o.id) from users u left join orders o on o.user_id = u.id group by 1 order by 1 desc limit 20",
        "select u.id#, count(o.id) from users u left join orders o on o.user_id = u.id where u.id > 9 group by 1 order by 1 limit 20",
        "select u.id#, count(*) from users u join orders o on o.user_id = u.id group by 1 order by 1 limit 10",
        "select id from orders where user_id# = coalesce(5, user_id) order by id + 0",
        "select id from orders where case when 5 is null then true else user_id# = 5 end order by id + 0",
        "select id from orders where (user_id#, total) in (select id, 3 from users where city = 5) order by id + 0",
        "select count(*) from orders where (user_id#, total) in (select id, 3 from users where city = 5)",
        "select id from orders where user_id# > 3000 or user_id# = 3000 and id > 9000 order by user_id, id limit 9",
        "select id from orders where user_id# < 30 or user_id# = 30 and total < 9 order by user_id desc, id desc limit 9",
        "select count(*) from users u join orders o on o.id# = any (array[u.id, u.id + 1]) where city = 5",
        "select count(*) from users u left join orders o on o.id# = u.id or o.user_id# = u.id where city = 5",
        "select id from (select distinct on (user_id#) user_id# who, id from orders order by user_id#, id desc) o where who = 5",
        "select sum(o.id) from users u join (select distinct on (user_id) * from orders order by user_id, id) o on o.user_id# = u.id where city = 5",
        "select sum(n) from users u join (select user_id, rank() over (partition by user_id order by id) n from orders) o on o.user_id# = u.id where city = 5",
        "select count(*) from users u join (select user_id from orders union select id from users) o on o.user_id# = u.id where u.id = 5",
        "with o as not materialized (select * from orders) select count(*) from o a, o b where a.id# = 5 and b.id# = 6",
      })
  void fewRowsAreRead(String query) {
    assertThat(answersAsIfHidden(query)).isLessThan(1_500);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select user_id#, count(*) from orders group by 1 order by 1 desc limit 3",
        "select user_id#, count(*) from orders group by 1 order by 1 nulls first limit 3",
        "select user_id#, count(*) from orders where user_id + 0 > 3995 or user_id is null group by 1 order by 1 limit 9",
        "select user_id#, sum(total) from orders group by 1 having sum(total) > 90 order by 1 limit 9",
        "select user_id#, count(*) from orders group by 1 order by 2 desc, 1 limit 3",
        "select user_id#, count(*) from orders group by 1 order by 1 limit 1000",
        "select o.user_id#, count(*) from users u left join orders o on o.user_id = u.id group by 1 order by 1 desc limit 3",
        "select u.id#, count(*) from users u left join orders o on o.user_id = u.id where o.id is null group by 1 order by 1 limit 3",
        "select u.id#, count(*) from users u full join orders o on o.user_id = u.id group by 1 order by 1 desc limit 3",
        "select count(*) from orders where user_id# > 3990 or user_id# is null or user_id# = 3",
        "select count(*) from orders where user_id# > 3990 or user_id# < 5",
        "select count(*) from (select distinct on (user_id) * from orders order by user_id, id) o where total# = 5",
        "select sum(n) from users u join (select user_id, rank() over (order by id) n from orders) o on o.user_id# = u.id where city = 5",
        "select count(*) from orders where user_id# = coalesce(null, user_id)",
        "select count(*) from orders where case when null then false when total > 5 then user_id# = 5 else true end",
        "select count(*) from orders where (user_id#, total) not in (select id, 3 from users where city = 5)",
      })
  void whatCannotBeNarrowedStaysRight(String query) {
    answersAsIfHidden(query);
  }

  @Test
  void nothingIsReadForAPlan() {
    int before = SQL.storage.rowsRead.get();
    SQL.run("explain select distinct user_id from orders order by 1 limit 20");
    assertThat(SQL.storage.rowsRead.get()).isEqualTo(before);
  }

  /// Which rows a limit without an order leaves depends on the index that is read.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "select count(*) from orders where (user_id, total) in (select user_id, total from orders where user_id > 0 limit 1)",
        "select count(*) from orders o where exists (select from (select user_id, total from orders where user_id > 0 limit 1) x where x.user_id = o.user_id and x.total = o.total)"
      })
  void aSubqueryThatCouldGiveOtherRowsIsNotRunTwice(String query) {
    assertThat(SQL.run(query)).isNotEqualTo(List.of("0"));
  }
}
