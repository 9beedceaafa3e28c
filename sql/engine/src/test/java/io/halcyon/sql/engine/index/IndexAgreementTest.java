package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A table with many indexes and one with none must always give the same rows, whatever is done to
/// both and whatever is asked: so every way to read a table is right, and every index is kept in
/// step with its rows.
class IndexAgreementTest {
  private static final List<String> INDEXES =
      List.of(
          "create index on indexed (a)",
          "create index on indexed (b, t) with (local)",
          "create index on indexed (t, id desc) include (a) with (local)",
          "create index on indexed (b desc, a)",
          "create index on indexed (t nulls first, b) include (n)",
          "create unique index on indexed (n, id)",
          "create index on indexed (a) where b > 2",
          "create index on indexed ((a + b), t desc)",
          "create index on indexed (n desc nulls last, t)");

  private static final String CHECK_ALL = "select bt_index_check(indexrelid) from pg_index";

  @Test
  void theCheckOfAnIndexFindsMissingWrongAndSurplusEntries() {
    EngineRunner engine = new EngineRunner();
    engine.run("create table t (id int primary key, a int, b int)");
    engine.run("create index by_a on t (a) include (b)");
    engine.run("insert into t values (1, 1, 1), (2, 2, 2)");
    InMemoryStorage stored = engine.storage;
    Map.Entry<byte[], byte[]> last = stored.committed().lastEntry();
    stored.remove(last.getKey());
    assertDiffers(engine, "is missing");
    stored.store(last.getKey(), stored.committed().lastEntry().getValue());
    assertDiffers(engine, "is not its row's");
    engine.run("delete from t where id = 2");
    engine.run(CHECK_ALL);
    stored.store(last.getKey(), last.getValue());
    assertDiffers(engine, "2 entries for 1 rows");
    assertThatThrownBy(() -> engine.as("stranger").run("select bt_index_check('by_a')"))
        .hasMessage("must be owner of table t");
    assertThatThrownBy(() -> engine.run("select bt_index_check('t')"))
        .hasMessage("\"t\" is not a committed index");
  }

  @Test
  void theCheckOfAnIndexIgnoresOnlyTheDroppedAttributesOfAnIncludedColumn() {
    EngineRunner engine = new EngineRunner();
    engine.run("create type pair as (kept int, dropped int)");
    engine.run("create table t (id int primary key, a int, b pair[])");
    engine.run("create index by_a on t (a) include (b)");
    engine.run("insert into t values (1, 1, array[(1, 1)::pair]), (2, 2, array[(2, 2)::pair])");
    InMemoryStorage stored = engine.storage;
    byte[] last = stored.committed().lastKey();
    engine.run("alter type pair drop attribute dropped");

    assertThat(engine.run(CHECK_ALL)).hasSize(2);

    stored.store(last, stored.committed().lowerEntry(last).getValue());
    assertDiffers(engine, "is not its row's");
  }

  private static void assertDiffers(EngineRunner engine, String how) {
    assertThatThrownBy(() -> engine.run("select bt_index_check('by_a', heapallindexed => true)"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.detail()).contains(how))
        .hasMessage("index \"by_a\" differs from table \"t\"");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void secondaryIndexesGiveWhatTheTableHas(long seed) {
    RandomGenerator random = Randomness.seeded(seed);
    EngineRunner engine = new EngineRunner();
    for (String table : List.of("plain", "indexed")) {
      engine.run(
          "create table "
              + table
              + " (id int primary key, a int, b bigint, t text, n numeric(6,2))");
    }
    int made = random.nextInt(INDEXES.size());
    INDEXES.subList(0, made).forEach(engine::run);
    for (int step = 0; step < 60; step++) {
      String change = change(random);
      engine.run(change.replace("$table", "plain"));
      engine.run(change.replace("$table", "indexed"));
      if (step == 30) {
        INDEXES.subList(made, INDEXES.size()).forEach(engine::run);
      }
      String query = query(random);
      assertThat(engine.run(query.replace("$table", "indexed")))
          .as("seed %d, step %d: %s", seed, step, query)
          .isEqualTo(engine.run(query.replace("$table", "plain")));
    }
    assertThat(engine.run(CHECK_ALL)).hasSize(INDEXES.size() + 2);
    engine.run("delete from indexed");
    engine.run("delete from plain");
    long left =
        engine.storage.committed().keySet().stream()
            .filter(key -> key[0] == 2 && key[4] != 1)
            .count();
    assertThat(left).as("entries without a row").isZero();
  }

  private static String change(RandomGenerator random) {
    return switch (random.nextInt(4)) {
      case 0, 1 -> {
        List<String> rows = new ArrayList<>();
        for (int i = 0; i < 1 + random.nextInt(6); i++) {
          rows.add(
              "(%d, %s, %s, %s, %s)"
                  .formatted(
                      random.nextInt(80),
                      maybe(random, Integer.toString(random.nextInt(6))),
                      maybe(random, Integer.toString(random.nextInt(6))),
                      maybe(random, "'" + "xyz".substring(random.nextInt(3)) + "'"),
                      maybe(random, random.nextInt(300) / 100.0 + "")));
        }
        yield "insert into $table values " + String.join(", ", rows) + " on conflict do nothing";
      }
      case 2 -> "update $table set a = b, b = a + 1, t = t || 'q' where " + condition(random);
      default -> "delete from $table where " + condition(random) + " and id % 3 = 0";
    };
  }

  private static String maybe(RandomGenerator random, String value) {
    return random.nextInt(6) == 0 ? "null" : value;
  }

  private static String query(RandomGenerator random) {
    List<String> orders =
        List.of(
            "id",
            "a, id",
            "b desc, a, id",
            "t nulls first, b, id",
            "n desc nulls last, id",
            "a + b, id");
    String order = orders.get(random.nextInt(orders.size()));
    String limit = random.nextBoolean() ? "" : " limit " + random.nextInt(5);
    return "select * from $table where "
        + condition(random)
        + (random.nextBoolean() ? " and " + condition(random) : "")
        + " order by "
        + order
        + limit;
  }

  private static String condition(RandomGenerator random) {
    int value = random.nextInt(6);
    List<String> conditions =
        List.of(
            "a = " + value,
            "b > 2",
            "b <= " + value,
            "a between 1 and " + value,
            "a in (1, " + value + ", null)",
            "t = 'yz'",
            "t >= 'x' and t < 'z'",
            "t is null",
            "n = 1.00",
            "n < 1.5",
            "a + b = " + value,
            "id = " + random.nextInt(80),
            "id > 40 and a = " + value,
            "b = 3 and a > " + value,
            "a = 3000000000",
            "a < 3000000000",
            "true");
    return conditions.get(random.nextInt(conditions.size()));
  }
}
