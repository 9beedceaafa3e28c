package io.halcyon.sql.engine.spread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.sql.catalog.TableMove.Cause;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class SpreaderTest {
  private static final SpreadSettings SETTINGS =
      new SpreadSettings(64 << 10, 100 << 10, 1, Duration.ofSeconds(15), Duration.ofMinutes(1));

  private final InMemoryStorage storage = new InMemoryStorage();
  private final DistributedSqlEngine engine = engine();
  private final SessionRunner sql = new SessionRunner(storage, engine, "halcyon");

  private DistributedSqlEngine engine() {
    EngineConfig usual = EngineConfig.DEFAULT;
    return new DistributedSqlEngine(
        storage,
        new EngineConfig(
            usual.statementBytesMax(),
            usual.memoryBytesMax(),
            usual.spillDirectory(),
            usual.spillBytesMax(),
            Duration.ZERO,
            Duration.ofHours(1),
            SETTINGS,
            usual.subscriber()),
        SystemClock.INSTANCE);
  }

  private void create(String table, int kibibytes) {
    create(sql, table, kibibytes);
  }

  private static void create(SessionRunner sql, String table, int kibibytes) {
    sql.run(
        "create table %s (id int primary key, v text) with (placement = auto)".formatted(table));
    sql.run(
        "insert into %s select i, repeat('x', 1000) from generate_series(1, %d) i"
            .formatted(table, kibibytes));
  }

  private void check() {
    engine.spreader().check(List::of);
  }

  private MoveReport awaitMove() {
    return Eventually.matches(
            "a move",
            engine::moves,
            moves -> moves.size() == 1 && moves.getFirst().state() == MoveReport.State.COMPLETE)
        .getFirst();
  }

  @Test
  void anIdleRouterSendsNothing() {
    create("t", 10);
    check();
    int before = storage.requests.get();
    for (int i = 0; i < 100; i++) {
      engine
          .spreader()
          .check(() -> {
            throw new AssertionError("the nodes were asked");
          });
    }
    assertThat(storage.requests).hasValue(before);
    assertThat(engine.moves()).isEmpty();
  }

  @Test
  void theLargestTableLeavesALargeGroup() {
    create("a", 30);
    create("b", 50);
    create("c", 40);
    check();
    MoveReport report = awaitMove();
    assertThat(report.table()).endsWith(".b");
    assertThat(report.move().cause()).isEqualTo(Cause.GROUP_SIZE);
    check();
    assertThat(engine.moves()).hasSize(1);
  }

  @Test
  void twoRoutersCopyOneTableOfADatabaseAtATimeAndNameTheOther() {
    create("a", 70);
    create("b", 80);
    Semaphore copying = new Semaphore(0);
    storage.loading = _ -> copying.acquireUninterruptibly();
    check();
    DistributedSqlEngine second = engine();
    var _ = second.catalog();
    second.spreader().check(List::of);
    assertThat(engine.moves())
        .extracting(MoveReport::state, MoveReport::heldBack)
        .containsExactly(
            tuple(MoveReport.State.HELD_BACK, "it waits for its turn after other tables"),
            tuple(MoveReport.State.RUNNING, ""));
    copying.release(1_000);
    awaitComplete(1);
    check();
    awaitComplete(2);
  }

  @Test
  void aDatabaseThatHasHadItsTurnGoesLast() {
    create("a", 70);
    check();
    awaitComplete(1);
    create("b", 70);
    for (int i = 1; i <= 4; i++) {
      sql.run("create database d" + i);
      create(SessionRunner.inDatabase(storage, "d" + i), "t", 70);
    }
    var _ = engine.catalog();
    Semaphore copying = new Semaphore(0);
    Set<Thread> arrived = ConcurrentHashMap.newKeySet();
    storage.loading =
        _ -> copying.acquireUninterruptibly(arrived.add(Thread.currentThread()) ? 1 : 0);
    check();

    assertThat(tablesIn(MoveReport.State.RUNNING)).hasSize(4);
    assertThat(tablesIn(MoveReport.State.HELD_BACK)).singleElement().asString().endsWith(".b");
    // This storage has no locks, so it would lose one of two overlapping commits.
    for (int complete = 2; complete <= 5; complete++) {
      copying.release();
      awaitComplete(complete);
    }
  }

  private List<String> tablesIn(MoveReport.State state) {
    return engine.moves().stream()
        .filter(move -> move.state() == state)
        .map(MoveReport::table)
        .toList();
  }

  private void awaitComplete(int moves) {
    Eventually.holds("the moves", () -> tablesIn(MoveReport.State.COMPLETE).size() == moves);
  }

  @Test
  void aPausedMoveHoldsNoOtherTableBack() {
    create("a", 70);
    create("b", 80);
    Semaphore copying = new Semaphore(0);
    storage.loading = _ -> copying.acquireUninterruptibly();
    check();
    sql.run("do $$ begin execute 'pause job ' || (select max(job_id) from halcyon_jobs); end $$");
    copying.release(1_000);
    check();
    assertThat(tablesIn(MoveReport.State.HELD_BACK)).singleElement().asString().endsWith(".b");
    engine.jobs().close();
  }

  @Test
  void aLastingLoadSpreadsTheTableThatIsReadByKey() {
    create("scanned", 20);
    create("fetched", 10);
    int group =
        Integer.parseInt(
            sql.run("select colocation_group from halcyon_table_placement").getFirst());
    for (int checks = 0; checks <= HotGroups.CHECKS; checks++) {
      assertThat(engine.moves()).isEmpty();
      sql.run("select count(*) from scanned");
      for (int id = 1; id <= 5; id++) {
        sql.run("select v from fetched where id = " + id);
      }
      engine.spreader().check(() -> List.of(new GroupLoad(group, 5_000, 10, 5_000, 0.9, 0.1)));
    }
    MoveReport report = awaitMove();
    assertThat(report.table()).endsWith(".fetched");
    assertThat(report.move().cause()).isEqualTo(Cause.LOAD);
  }
}
