package io.halcyon.integration.sql.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// User-defined types and objects, and transaction ids, while each server is lost in turn.
class ExtendedTypesFailoverIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final String SCHEMA =
      """
      create extension ltree; create extension unaccent;
      create type spot as (x int, note text);
      create type span as range (subtype = float8);
      create function beside(a spot, x int) returns boolean immutable return abs((a).x - x) = 1;
      create operator <~> (leftarg = spot, rightarg = int, function = beside);
      create text search configuration plain (copy = simple);
      alter text search configuration plain alter mapping for word with unaccent, simple;
      create table visits (
        s spot primary key, r span, path ltree, price money, tx bigint unique default txid_current());
      create index paths on visits using gist (path);
      create index words on visits using gin (to_tsvector('plain', (s).note))\
      """;

  @Test
  void rowsIndexesAndTheOrderOfTransactionIdsSurvive() throws IOException {
    try (EmbeddedCluster cluster =
        Halcyon.cluster(3).shards(2).spreadTables().readyWithin(TIMEOUT).start()) {
      SqlClient sql = cluster.client().withTimeout(TIMEOUT).sql();
      sql.update(SCHEMA);
      insert(sql, 0);
      for (EmbeddedNode node : cluster.nodes()) {
        node.kill();
        insert(sql, node.number());
        node.start();
        cluster.awaitReady(TIMEOUT);
      }
      cluster.stopRouter();
      cluster.startRouter();
      cluster.awaitReady(TIMEOUT);
      insert(sql, 4);

      assertThat(sql.query("select (s).x from visits order by tx"))
          .extracting(row -> row.getLong(0))
          .containsExactly(0L, 1L, 2L, 3L, 4L);
      assertThat(
              sql.query(
                  """
                  select concat_ws(' ', s, r, path, price) from visits
                  where s <~> 2 and path <@ 'top' and to_tsvector('plain', (s).note) @@ 'cafe' order by s\
                  """))
          .extracting(row -> row.getString(0))
          .containsExactly("(1,Café) [1,1.5) top.n1 $1.00", "(3,Café) [3,3.5) top.n3 $3.00");
      sql.query(
          "select bt_index_check(indexrelid) from pg_index where indrelid = 'visits'::regclass");
    }
  }

  private static void insert(SqlClient sql, int x) {
    sql.update(
        "insert into visits values ('(%1$d,Café)', span(%1$d, %1$d.5), 'top.n%1$d', %1$d)"
            .formatted(x));
  }
}
