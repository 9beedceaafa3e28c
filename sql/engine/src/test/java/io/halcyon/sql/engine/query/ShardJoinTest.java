package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ShardJoinTest {
  private static final SessionRunner SQL = SessionRunner.spreadingTables();
  private static final String TOTALS =
      "select o.shop, count(*), avg(l.price) from lines l join orders o on o.id = l.id group by 1";

  @BeforeAll
  static void tables() {
    SQL.run(
        """
        create table shops (id int primary key, region int, name text);
        create table orders (id int primary key, shop int, note text);
        create table lines (id int, n int, shop int, price numeric(9, 2), primary key (id, n));
        create table tags (t text, u int, n int, primary key (t, u, n)) distribute by (t, u);
        create table stale (id int primary key, shop int, name text);
        insert into shops select i, i % 5, 'shop ' || i from generate_series(0, 40) i;
        insert into stale select id, id, name from shops;
        insert into orders select i, i % 50, 'n' from generate_series(1, 6000) i where i % 11 > 0;
        insert into lines select i / 3 * 2, i % 3, nullif(i % 47, 3), i / 7.0
          from generate_series(1, 9500) i;
        insert into tags select 't' || i % 300, i % 7, i from generate_series(1, 6000) i;
        create role clerk;
        grant select on orders, lines to clerk;
        alter table orders enable row level security;
        create policy own on orders using (shop < current_setting('app.shops')::int)
        """);
    SQL.run("analyze");
  }

  @AfterEach
  void reset() {
    SQL.run("rollback");
  }

  /// Returns the plan that ran, after comparing the answer with that of the router's joins.
  private static String checked(String query) {
    SQL.run("set halcyon.disabled_rules = 'colocated_join, broadcast_join'");
    List<String> expected = SQL.run(query).stream().sorted().toList();
    SQL.run("reset halcyon.disabled_rules");
    assertThat(SQL.run(query).stream().sorted().toList()).isNotEmpty().isEqualTo(expected);
    return String.join("\n", SQL.run("explain analyze " + query));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Colocated Join | l.price, o.note from lines l join orders o on o.id = l.id and o.shop > l.shop
          Colocated Join | avg(price) from lines l join orders o using (id) where id between 99 and 5500
          Colocated Join | avg(a.n - 2 * b.n) from tags a join tags b on a.u = b.u and a.t = b.t
          Colocated Left Join | count(*), avg(price) from orders o left join lines l on l.id = o.id and l.shop < o.shop
          Colocated Semi Join | id from orders o where exists (select from lines l where l.id = o.id and l.shop > o.shop)
          Colocated Anti Join | id from orders o where not exists (select from lines l where l.id = o.id)
          Broadcast Join | name, avg(price) from lines l join orders o using (id) join shops s on s.id = o.shop group by 1
          Broadcast Left Join | name, avg(price) from lines l left join shops s on s.region = l.shop group by 1
          Broadcast Left Join | count(*), avg(s.id) from lines l left join shops s on s.id = l.shop and region = 9
          Broadcast Anti Join | id, n from lines l where not exists (select from shops s where s.id = l.shop)
          """)
  void shardsJoinAsTheRouterDoes(String method, String query) {
    assertThat(checked("select " + query)).contains(method).doesNotContain("at Router");
  }

  @Test
  void aPartOfAShardKeyDoesNotColocate() {
    assertThat(checked("select avg(b.u) from tags a join tags b on a.t = b.t and a.n = b.n"))
        .doesNotContain("Colocated");
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders", "lines"})
  void ownWritesAreJoined(String table) {
    List<String> before = SQL.run(TOTALS);
    SQL.run("begin; delete from " + table + " where id = 4000");
    assertThat(checked(TOTALS)).contains("Colocated").doesNotContain("at Router");
    assertThat(SQL.run(TOTALS)).anyMatch(row -> !before.contains(row));
  }

  @Test
  void policiesFilterRowsBeforeTheyAreJoined() {
    SQL.run("begin read only; set local app.shops = 40; set local role clerk");
    // Fails for the hidden rows of shop 44.
    String query =
        "select max(o.shop), avg(price) > 0 from lines l join orders o on o.id = l.id and l.n / (o.shop - 44) < 9";
    assertThat(checked(query)).contains("Shard Fragment").doesNotContain("at Router");
    assertThat(SQL.run(query)).containsExactly("38,t");
  }

  @Test
  void rowsWithOutOfLineValuesAreJoinedAtTheRouter() {
    SQL.run("update orders set note = repeat('x', 1500000) where id = 3000");
    try {
      for (String join : List.of("orders left join lines", "lines left join orders")) {
        assertThat(checked("select avg(length(note) + n) from " + join + " using (id)"))
            .contains("Colocated", "Rows Joined at Router");
      }
    } finally {
      SQL.run("update orders set note = 'n' where id = 3000");
    }
  }

  @Test
  void aBatchWithTooLargeAResultIsJoinedAtTheRouter() {
    SQL.run(
        "begin; insert into stale select i, 7, repeat('x', 20000) from generate_series(100, 189) i");
    assertThat(checked("select avg(ascii(name) + n) from lines join stale using (shop)"))
        .contains("Broadcast Join", "Rows Joined at Router");
  }

  @Test
  void anUnderestimatedInputIsNotBroadcast() {
    SQL.run(
        "begin; insert into stale select i, 99, repeat('x', 20000) from generate_series(100, 300) i");
    assertThat(checked("select avg(ascii(name) + n) from lines join stale using (shop)"))
        .contains("Given Up For: Join at Router");
  }

  @Test
  void aPartitionedTableIsReadByTheRouter() {
    SQL.run(
        """
        create table parts (id int primary key) partition by range (id);
        create table parts_all partition of parts default;
        insert into parts select id from orders
        """);
    SQL.run("analyze parts");
    assertThat(checked("select avg(price) from parts join lines using (id)"))
        .doesNotContain("Colocated");
  }
}
