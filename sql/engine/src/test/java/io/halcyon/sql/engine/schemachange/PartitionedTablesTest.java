package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a comparison with one PostgreSQL session cannot show.
class PartitionedTablesTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void tables() {
    sql.run(
        "create table t (id int primary key, n int) partition by range (id); create table low partition of t for values from (0) to (10); create table rest partition of t default; create table loose (like t including all)");
  }

  @Test
  void attachingAndDetachingKeepRowsWhereTheyAre() {
    EngineRunner observer = new EngineRunner(sql.storage);
    sql.run("insert into loose values (15)");
    int id = Integer.parseInt(sql.run("select 'loose'::regclass::oid").getFirst());
    TableDescriptor before = observer.engine.catalog().table(id);
    assertThat(
            sql.run(
                "alter table t attach partition loose for values from (10) to (20); select id from t"))
        .containsExactly("15");
    sql.run("alter table t detach partition loose");
    assertThat(observer.engine.catalog().table(id).unversioned()).isEqualTo(before.unversioned());
  }

  @Test
  void copyRoutesRowsAndChecksBounds() {
    sql.toCopy.add("1\t1\n50\t2\n2\t3\n".getBytes(StandardCharsets.UTF_8));
    sql.run("copy t from stdin");
    assertThat(sql.run("select tableoid::regclass from t order by n"))
        .containsExactly("low", "rest", "low");
    sql.toCopy.add("51\t1\n".getBytes(StandardCharsets.UTF_8));
    assertThat(sql.ask("copy low from stdin").lines().toString()).contains("23514");
  }

  @Test
  void aBulkLoadChecksBounds() {
    assertThat(
            sql.ask("truncate rest; insert into rest select generate_series(15000, 9, -1)")
                .lines()
                .toString())
        .contains("23514");
  }

  @Test
  void partitionsInheritAVectorIndex() {
    sql.run(
        "create table v (id int primary key, e vector(2)) partition by range (id); create index near on v using hnsw (e vector_l2_ops); create table v1 partition of v for values from (0) to (10); create table v2 (e vector(2), id int primary key); alter table v attach partition v2 default; insert into v select i, array[i, 0]::vector from generate_series(1, 20) i");
    String nearest = "select id from v order by e <-> '[9.6,0]' limit 3";
    assertThat(sql.run("explain " + nearest).toString()).contains("near");
    assertThat(sql.run(nearest)).containsExactly("10", "9", "11");
    sql.run("reindex index near; reindex index v2_e_idx");
    assertThat(sql.run(nearest)).containsExactly("10", "9", "11");
  }

  @Test
  void largeJoinsReadThePartitions() {
    sql.run("insert into t select i, 1 from generate_series(1, 8000) i; insert into loose table t");
    sql.run("analyze");
    assertThat(sql.run("select count(*), sum(t.n) from t join loose using (id)"))
        .containsExactly("8000,8000");
    assertThat(sql.run("select count(*) from t join low using (n)")).containsExactly("72000");
  }

  @Test
  void aRowHasOneVersionThroughItsParentAndItsPartition() {
    List<String> version = sql.run("insert into t values (1) returning xmin");
    assertThat(sql.run("select xmin from t"))
        .isEqualTo(version)
        .isEqualTo(sql.run("select xmin from low"));
    assertThat(
            sql.run(
                "insert into t values (1), (50) on conflict (id) do update set n = 1 returning xmax = 0"))
        .containsExactly("f", "t");
  }
}
