package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.TestClusters;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What a subscription makes of Halcyon's own changes. The subscriber is a second database.
@Tag("smoke")
class HalcyonSourceIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(3).spreadTables();

  private static final String PUBLISHER = "published";
  private static final List<String> TABLES =
      List.of(
          "create table keyed (id int primary key, n numeric(6, 2), big text, twice numeric"
              + " generated always as (n * 2) stored)",
          "create table heap (a int, b text)",
          "create table swapped (id int primary key, place int unique)",
          "create table parted (id int primary key, v text) partition by range (id)",
          "create table low partition of parted for values from (0) to (10)",
          "create table high partition of parted for values from (10) to (99)");

  private final String name = "copied";
  private final SqlClient source = CLUSTER.sql().with(SqlOptions.DEFAULT.in(PUBLISHER));
  private final SqlClient target = source.with(SqlOptions.DEFAULT.in(name));

  @Test
  void copiesAndFollowsEveryKindOfChange() {
    CLUSTER.sql().update("create database " + PUBLISHER);
    source.update("create database " + name);
    TABLES.forEach(source::update);
    TABLES.forEach(target::update);
    write(
        "alter table heap replica identity full",
        "insert into keyed values (1, 1, repeat('x', 90000)), (2, 2, E'tab\\t\\\\ é')",
        "insert into heap values (1, null), (1, null), (2, '')",
        "insert into swapped values (1, 1), (2, 2)",
        "insert into parted values (1, 'a'), (11, 'b')",
        "create publication p for all tables");
    target.update(
        "create subscription %s connection 'postgresql://halcyon@%s/%s' publication p"
            .formatted(name, CLUSTER.routerPostgresAddress(), PUBLISHER));
    assertSame();

    write(
        "update keyed set n = n + 0.5",
        "update keyed set id = 3 where id = 1",
        "delete from keyed where id = 2",
        "update heap set b = 'one' where a = 1",
        "do $$ begin update swapped set place = -place; update swapped set place = 3 + place; end $$",
        "update parted set id = 12 where id = 1");
    assertSame();

    write(
        "do $$ begin truncate heap, parted; insert into heap values (6); end $$",
        "insert into swapped select i, -i from generate_series(3, 4200) i",
        "delete from swapped where id between 3 and 99");
    assertSame();

    assertThatThrownBy(() -> target.update("drop database " + PUBLISHER + " with (force)"))
        .hasMessageContaining("is used by an active logical replication slot");

    write("alter publication p rename to q", "insert into heap values (7)");
    Eventually.holds("the stop", () -> status("state = 'stopped'").getBoolean(0));
    assertThat(status("error").getString(0)).contains("publication \"p\"");
    target.update("alter subscription %s set publication q".formatted(name));
    Eventually.holds("the restart", () -> status("state = 'following'").getBoolean(0));
    assertSame();

    target.update("drop subscription " + name);
    assertThat(source.query("select 1 from pg_replication_slots where slot_name = $1", name))
        .isEmpty();
    source.update("drop database " + name + " with (force)");
  }

  private void write(String... statements) {
    List.of(statements).forEach(source::update);
  }

  private void assertSame() {
    String end = source.query("select pg_current_wal_lsn()").getFirst().getString(0);
    String drained =
        "coalesce(state = 'stopped' or state = 'following' and applied_lsn >= '%s', false)"
            .formatted(end);
    Eventually.holds("the drain", () -> status(drained).getBoolean(0));
    assertThat(status("concat(error, missing_rows)").getString(0)).isEqualTo("0");
    for (String table : List.of("keyed", "heap", "swapped", "low", "high")) {
      assertThat(rows(target, table)).as(table).isEqualTo(rows(source, table));
    }
  }

  private SqlRow status(String column) {
    return target
        .query("select " + column + " from halcyon_subscriptions where subname = $1", name)
        .getFirst();
  }

  private static List<String> rows(SqlClient side, String table) {
    return side.query("select t::text from " + table + " t order by 1").stream()
        .map(SqlRow::toString)
        .toList();
  }
}
