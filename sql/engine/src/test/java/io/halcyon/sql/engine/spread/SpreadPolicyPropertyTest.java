package io.halcyon.sql.engine.spread;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Lists;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.catalog.TableMove.Cause;
import io.halcyon.sql.engine.spread.SpreadPolicy.Decision;
import io.halcyon.sql.engine.spread.SpreadPolicy.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SpreadPolicyPropertyTest {
  private static final SpreadSettings SETTINGS = SpreadSettings.DEFAULT;
  private static final SpreadPolicy POLICY = new SpreadPolicy(SETTINGS);
  private static final GroupLoad HOT = new GroupLoad(0, 5_000, 10, 5_000, 0.9, 0.1);

  @SeededTest(runs = 200)
  void comesToRestBelowTheLimitsWithoutANeedlessMove(long seed) {
    Random random = new Random(seed);
    List<Table> tables = new ArrayList<>();
    for (int id = random.nextInt(80); id >= 0; id--) {
      long bytes = random.nextLong(1L << random.nextInt(22, 30));
      tables.add(new Table(id, random.nextInt(6) > 0, bytes, 0, null));
    }
    for (List<Decision> ready = ready(tables); !ready.isEmpty(); ready = ready(tables)) {
      int id = ready.getFirst().table();
      Table moved = Lists.filter(tables, table -> table.id() == id).getFirst();
      assertThat(moved.automatic()).isTrue();
      assertThat(moved.bytes() >= SETTINGS.tableBytes() || bytes(tables) >= SETTINGS.groupBytes())
          .isTrue();
      assertThat(Lists.filter(tables, Table::automatic))
          .allMatch(table -> table.bytes() <= moved.bytes());
      tables.remove(moved);
    }
    List<Decision> heldBack = POLICY.decide(tables, null);
    for (Table table : Lists.filter(tables, each -> each.bytes() >= SETTINGS.tableBytes())) {
      assertThat(table.automatic()).isFalse();
      assertThat(heldBack).filteredOn(decision -> decision.table() == table.id()).hasSize(1);
    }
    if (bytes(tables) >= SETTINGS.groupBytes()) {
      assertThat(bytes(Lists.filter(tables, table -> !table.automatic())))
          .isGreaterThanOrEqualTo(SETTINGS.groupBytes());
      assertThat(heldBack).isNotEmpty();
    }
  }

  private static List<Decision> ready(List<Table> tables) {
    return Lists.filter(POLICY.decide(tables, null), decision -> decision.heldBack().isEmpty());
  }

  private static long bytes(List<Table> tables) {
    return tables.stream().mapToLong(Table::bytes).sum();
  }

  @Test
  void loadSpreadsATableOnlyWhereThatHelps() {
    List<Table> busy = List.of(new Table(1, true, 8 << 20, 0.9, null));
    assertThat(POLICY.decide(busy, HOT)).extracting(Decision::cause).containsExactly(Cause.LOAD);
    List<GroupLoad> useless =
        List.of(
            new GroupLoad(0, 1_000, 10, 1_000, 0.9, 0.1),
            new GroupLoad(0, 5_000, 4_000, 5_000, 0.9, 0.1),
            new GroupLoad(0, 5_000, 10, 20_000, 0.9, 0.1),
            new GroupLoad(0, 5_000, 10, 5_000, 0.5, 0.1),
            new GroupLoad(0, 5_000, 10, 5_000, 0.9, 0.7));
    assertThat(useless).allMatch(load -> POLICY.decide(busy, load).isEmpty());
    assertThat(POLICY.decide(List.of(new Table(1, true, 8 << 20, 0.3, null)), HOT)).isEmpty();
    assertThat(POLICY.decide(List.of(new Table(1, true, 1 << 10, 0.9, null)), HOT)).isEmpty();
  }

  @Test
  void aLinkedTableGoesBeforeTheNextLargeOne() {
    List<Table> tables =
        List.of(
            new Table(1, true, 1L << 30, 0, null),
            new Table(2, true, 0, 0, "orders"),
            new Table(3, false, 0, 0, "orders"));
    assertThat(POLICY.decide(tables, null)).extracting(Decision::table).containsExactly(2, 1);
  }
}
