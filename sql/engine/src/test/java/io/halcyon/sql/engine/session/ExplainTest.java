package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExplainTest {
  private final EngineRunner sql = new EngineRunner();

  @BeforeEach
  void tables() {
    sql.run("create table users (id int primary key, name text, age int)");
    sql.run("create table orders (id int primary key, user_id int, total numeric)");
    sql.run("create index orders_user on orders (user_id)");
    sql.run("insert into users select i, 'u' || i, i % 50 from generate_series(1, 20) i");
    sql.run("insert into orders select i, i % 20 + 1, i from generate_series(1, 60) i");
  }

  private List<String> explain(String statement) {
    return sql.run("explain " + statement);
  }

  @Test
  void aPointIsReadByThePrimaryKey() {
    assertThat(explain("(costs off) select name from users where id = 7 and age > 3"))
        .containsExactly(
            "Index Scan using users_pkey on users",
            "  Index Cond: (id = 7)",
            "  Filter: (age > 3)",
            "  Shards: one",
            "  Placement: colocated");
  }

  @Test
  void sortsGroupsAndLimitsAreShown() {
    assertThat(
            explain(
                "(costs off) select age, count(*) from users where name like 'u%' group by age"
                    + " having count(*) > 1 order by count(*) desc limit 3"))
        .containsExactly(
            "Limit",
            "  ->  Top-N Sort",
            "        Sort Key: count(*) DESC",
            "        ->  HashAggregate",
            "              Group Key: age",
            "              Filter: (count(*) > 1)",
            "              ->  Seq Scan on users",
            "                    Filter: (name ~~ 'u%'::text)",
            "                    Shards: one",
            "                    Placement: colocated");
  }

  @Test
  void joinsSayHowTheyAreDone() {
    assertThat(
            explain(
                "(costs off) select u.name, o.total from users u join orders o on o.user_id = u.id"
                    + " where u.id = 3"))
        .anyMatch(line -> line.contains("Lookup Join") || line.contains("Hash Join"))
        .anyMatch(line -> line.contains("Index Scan using users_pkey on users"))
        .anyMatch(line -> line.contains("on orders"));
    assertThat(
            explain(
                "(costs off) select * from users u left join orders o on o.total = u.age"
                    + " and o.id > u.id"))
        .contains("Hash Left Join", "  Join Filter: (id > id)");
  }

  @Test
  void analyzeCountsRowsAndLoops() {
    assertThat(
            explain("(analyze, timing off, summary off) select count(*) from users where age < 5"))
        .map(line -> line.replaceAll("\\d+\\.\\d\\d\\.\\.\\d+\\.\\d\\d", "C"))
        .containsExactly(
            "Aggregate  (cost=C rows=1 width=8) (actual rows=1 loops=1)",
            "  ->  Seq Scan on users  (cost=C rows=300 width=0) (actual rows=4 loops=1)",
            "        Filter: (age < 5)",
            "        Shards: one",
            "        Placement: colocated");
    assertThat(explain("(analyze) select 1"))
        .anyMatch(line -> line.startsWith("Planning Time: "))
        .anyMatch(line -> line.startsWith("Execution Time: "));
  }

  @Test
  void subqueriesAreSubPlans() {
    assertThat(
            explain(
                "(analyze, costs off, timing off, summary off) select (select max(total) from"
                    + " orders o where o.user_id < u.id) from users u where u.id < 3"))
        .contains("  SubPlan 1")
        .anyMatch(line -> line.contains("Aggregate (actual rows=1 loops=2)"));
  }

  @Test
  void subqueriesThatAskForEqualValuesRunForManyRowsAtOnce() {
    assertThat(
            explain(
                "(analyze, costs off, timing off, summary off) select (select max(total) from"
                    + " orders o where o.user_id = u.id) from users u where u.id < 3"))
        .containsExactly(
            "Index Scan using users_pkey on users (actual rows=2 loops=1)",
            "  Index Cond: (id < 3)",
            "  Shards: one",
            "  Placement: colocated",
            "  SubPlan 1",
            "        ->  HashAggregate (actual rows=2 loops=1)",
            "              Group Key: user_id",
            "              ->  Index Scan using orders_user on orders (actual rows=6 loops=1)",
            "                    Index Cond: (user_id = ANY ($keys))",
            "                    Shards: one",
            "                    Placement: colocated");
  }

  @Test
  void rowsThatThereMustBeAreJoined() {
    assertThat(
            explain(
                "(costs off) select name from users u where exists (select 1 from orders o"
                    + " where o.user_id = u.id and o.total > 5 and o.id <> u.age)"))
        .containsExactly(
            "Hash Semi Join",
            "  Hash Cond: (user_id = id)",
            "  Join Filter: (id <> age)",
            "  ->  Seq Scan on users",
            "        Shards: one",
            "        Placement: colocated",
            "  ->  Seq Scan on orders",
            "        Filter: (total > numeric(5))",
            "        Shards: one",
            "        Placement: colocated");
    assertThat(
            explain(
                "(costs off) select name from users u where u.id = 7"
                    + " and not exists (select 1 from orders o where o.user_id = u.id)"))
        .containsExactly(
            "Lookup Anti Join",
            "  Lookup Cond: (user_id = id)",
            "  ->  Index Scan using users_pkey on users",
            "        Index Cond: (id = 7)",
            "        Shards: one",
            "        Placement: colocated",
            "  ->  Index Only Scan using orders_user on orders",
            "        Index Cond: (user_id = ANY ($keys))",
            "        Shards: one",
            "        Placement: colocated");
  }

  @Test
  void ofRowsThatThereMustBeEachKeyIsEnough() {
    sql.run("drop index orders_user");
    sql.run("insert into orders select i, i % 20 + 1, i from generate_series(61, 1500) i");
    sql.run("analyze orders");
    assertThat(
            explain(
                "(costs off) select name from users u where exists (select 1 from orders o"
                    + " where o.user_id = u.id and o.total > 5)"))
        .containsExactly(
            "Hash Semi Join",
            "  Hash Cond: (user_id = id)",
            "  ->  Seq Scan on users",
            "        Shards: one",
            "        Placement: colocated",
            "  ->  HashAggregate",
            "        Group Key: user_id",
            "        ->  Seq Scan on orders",
            "              Filter: (total > numeric(5))",
            "              Shards: one",
            "              Placement: colocated");
  }

  @Test
  void valuesAmongManyAreJoined() {
    String members = "select name from users u where age in (select i from generate_series(1, 3) i";
    assertThat(explain("(costs off) " + members + ")").getFirst()).startsWith("Seq Scan on users");
    String many = members + " union all select 4 from generate_series(1, 10000))";
    assertThat(explain("(costs off) " + many).getFirst()).isEqualTo("Hash Semi Join");
    assertThat(sql.run(many)).containsExactly("u1", "u2", "u3", "u4");
  }

  @Test
  void theFirstRowsStayInTheirOrder() {
    assertThat(
            explain(
                "(costs off) select name from users u where exists (select 1 from orders o"
                    + " where o.user_id = u.id) order by id limit 1"))
        .startsWith("Limit", "  ->  Lookup Semi Join");
  }

  @Test
  void whatIsExplainedHasNoEffectUnlessAnalyzed() {
    assertThat(explain("(costs off) delete from users where id = 1"))
        .first()
        .isEqualTo("Delete on users");
    assertThat(sql.run("select count(*) from users")).containsExactly("20");
    assertThat(
            explain("(analyze, costs off, timing off, summary off) delete from users where id = 1"))
        .startsWith("Delete on users (actual rows=0 loops=1)");
    assertThat(sql.run("select count(*) from users")).containsExactly("19");
    assertThat(explain("(costs off) insert into users values (100)").getFirst())
        .isEqualTo("Insert on users");
    assertThat(explain("(costs off) update users set age = 1 where id = 2").getFirst())
        .isEqualTo("Update on users");
  }

  @Test
  void withQueriesSetOperationsAndWindowsAreShown() {
    assertThat(
            explain(
                "(costs off) with recursive n(i) as (select 1 union all select i + 1 from n where"
                    + " i < 5) select i, rank() over (order by i) from n"))
        .contains("WindowAgg", "  ->  Recursive Union")
        .anyMatch(line -> line.contains("WorkTable Scan"));
    assertThat(
            explain("(costs off) select id from users union all select id from orders").getFirst())
        .isEqualTo("Append");
    assertThat(
            explain(
                "(costs off) with x as (select * from users) select * from x a join x b using"
                    + " (id)"))
        .anyMatch(line -> line.contains("CTE Scan"));
  }

  @Test
  void changesWithinWithAreShown() {
    String gone = "with gone as (delete from orders where id = 1 returning user_id) ";
    assertThat(
            explain(
                "(costs off) "
                    + gone
                    + "update users set age = 0 from gone"
                    + " where users.id = gone.user_id"))
        .startsWith("Update on users", "  CTE gone", "        ->  Delete on orders")
        .anyMatch(line -> line.endsWith("->  CTE Scan on gone"));
    assertThat(sql.run("select count(*) from orders")).containsExactly("60");
    assertThat(
            explain("(analyze, costs off, timing off, summary off) " + gone + "select * from gone"))
        .startsWith(
            "CTE Scan on gone (actual rows=1 loops=1)",
            "  CTE gone",
            "        ->  Delete on orders (actual rows=0 loops=1)");
    assertThat(sql.run("select count(*) from orders")).containsExactly("59");
  }

  @Test
  void jsonIsJson() {
    assertThat(explain("(format json, costs off) select name from users where id = 7"))
        .singleElement()
        .asString()
        .contains("\"Node Type\" : \"Index Scan using users_pkey on users\"")
        .contains("\"Index Cond\" : \"(id = 7)\"");
  }

  @Test
  void verboseNamesTheColumnsAndBuffersAreWhatShardsWereAsked() {
    assertThat(explain("(analyze, verbose, buffers, summary off) select name, age from users"))
        .contains("  Output: name, age")
        .anyMatch(line -> line.startsWith("Shard Requests"))
        .noneMatch(line -> line.startsWith("Planning Time"));
  }

  @Test
  void whatThereIsNotIsRefused() {
    assertThatThrownBy(() -> explain("(wal) select 1"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("0A000"));
    assertThatThrownBy(() -> explain("(format yaml) select 1"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("0A000"));
    assertThatThrownBy(() -> explain("(nonsense) select 1"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("42601"));
    assertThatThrownBy(() -> explain("(timing) select 1"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("22023"));
  }
}
