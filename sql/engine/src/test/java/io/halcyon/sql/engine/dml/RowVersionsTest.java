package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Optimistic locking by `xmin`, between two routers.
class RowVersionsTest {
  private final InMemoryStorage storage = new InMemoryStorage();
  private final SessionRunner one = new SessionRunner(storage);
  private final SessionRunner other = new SessionRunner(storage);

  @BeforeEach
  void createTable() {
    one.run("create table t (id int primary key, n int, body text)");
  }

  private List<String> save(String version) {
    return one.run("update t set n = 5 where id = 1 and xmin = '" + version + "' returning xmin");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "update t set n = 1 where id = 1",
        "update t set n = n + 0 where id = 1",
        "update t set n = n",
        "update t set body = repeat('x', 2000000)",
        "insert into t values (1) on conflict (id) do update set n = 1",
        "delete from t; insert into t values (1, 1)",
        "truncate t; insert into t values (1, 1)"
      })
  void anyWriteMakesAVersionStale(String write) {
    String inserted = one.run("insert into t values (1, 1) returning xmin").getFirst();
    assertThat(other.run("select xmin from t where id = 1")).containsExactly(inserted);
    other.run(write);
    assertThat(save(inserted)).isEmpty();

    String current = one.run("select xmin from t").getFirst();
    assertThat(save(current))
        .hasSize(1)
        .doesNotContain(current)
        .isEqualTo(other.run("select xmin from t"));
  }

  @Test
  void aVersionIsFourUnsignedBytesInTheBinaryFormat() {
    one.run("create table versions (v xid)");
    one.run("copy (select '4294967294'::xid) to stdout (format binary)");
    assertThat(HexFormat.of().formatHex(one.copied.toByteArray())).endsWith("00000004fffffffeffff");
    one.toCopy.add(one.copied.toByteArray());
    one.run("copy versions from stdin (format binary)");
    assertThat(one.run("table versions")).containsExactly("4294967294");
  }

  @Test
  void aHeldCursorHasVersions() {
    List<String> version = one.run("insert into t values (1) returning xmin");
    one.run("declare c cursor with hold for select xmin from t");
    assertThat(one.run("fetch c")).isEqualTo(version);
  }

  @Test
  void aPartitionedTableShowsTheVersionsOfItsPartitions() {
    one.run("drop table t; create table t (id int primary key, n int) partition by list (id)");
    one.run("create table first partition of t for values in (1)");
    one.run("create table rest partition of t default");
    String version = one.run("insert into t values (1, 1) returning xmin").getFirst();
    assertThat(one.run("select xmin from t union all select xmin from first"))
        .containsExactly(version, version);
    assertThat(save(version)).hasSize(1).isEqualTo(one.run("select xmin from t"));
    assertThat(save(version)).isEmpty();
    assertThat(one.run("update t set id = 2 returning xmin"))
        .isEqualTo(one.run("select xmin from rest"));
    assertThat(
            one.run(
                "insert into t values (3), (1), (2) on conflict (id) do update set n = 0 returning id, xmax = 0"))
        .containsExactly("3,t", "1,t", "2,f");
    one.run("create view v as select id, xmin as version from t");
    assertThat(one.run("select version from v where id = 3"))
        .isEqualTo(one.run("delete from v where id = 3 returning version"));
  }

  @Test
  void longScansAndIndexScansHaveVersions() {
    one.run("create index on t (n); insert into t values (0, 0)");
    one.run("insert into t select g, g from generate_series(1, 3000) g");
    one.run("analyze t");
    String version =
        one.run("update t set body = '' where id % 1000 = 0 returning xmin").getFirst();
    assertThat(one.run("select count(*) from t group by xmin order by 1"))
        .containsExactly("4", "2997");
    assertThat(one.run("select count(*) from t where xmin = " + version)).containsExactly("4");
    assertThat(one.run("select xmin from t where n = 2000")).containsExactly(version);
    assertThat(one.run("select xmin from t order by -n limit 1")).containsExactly(version);
    assertThat(one.run("select count(*) from t a join t b using (id) where a.xmin = b.xmin"))
        .containsExactly("3001");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "alter table t alter n type bigint",
        "reindex table t",
        "truncate t",
        "delete from t"
      })
  void aRewriteOrReloadRevivesNoVersion(String change) {
    load();
    String loaded = one.run("select xmin from t where id = 1").getFirst();
    one.run("update t set n = 9 where id = 1");
    one.run(change);
    if (one.run("select from t limit 1").isEmpty()) {
      load();
    }
    assertThat(save(loaded)).isEmpty();
  }

  private void load() {
    one.toCopy.add(
        IntStream.range(0, 6_000)
            .mapToObj(id -> id + "\n")
            .collect(Collectors.joining())
            .getBytes(StandardCharsets.UTF_8));
    one.run("copy t (id) from stdin");
  }
}
