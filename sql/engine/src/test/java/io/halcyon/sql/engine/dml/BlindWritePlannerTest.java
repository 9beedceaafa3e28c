package io.halcyon.sql.engine.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.answer.Answer;
import io.halcyon.sql.encoding.RowPatch;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests blind writes, whose commit checks that a key is absent or that a row exists
/// (docs/internals/two-phase-commit.md#blind-writes). Clients must see no difference.
class BlindWritePlannerTest {
  private final SessionRunner sql = new SessionRunner();

  @BeforeEach
  void create() {
    sql.run("create table parent (id int primary key)");
    sql.run("create table t (id int primary key, code int unique, parent int references parent)");
    sql.run("insert into t values (1, 1)");
  }

  private int requests(String statement) {
    // The first statement after DDL reads the catalog.
    sql.run("table t");
    sql.storage.requestsOf.clear();
    sql.run(statement);
    return sql.storage.requestsOf.getOrDefault(Thread.currentThread(), 0);
  }

  private String error(String statement) {
    Answer.Failure error = Objects.requireNonNull(sql.ask(statement).error());
    return error.sqlState() + " " + error.detail();
  }

  @Test
  void anInsertByItselfAsksNobodyAndOneInABlockDoes() {
    assertThat(requests("insert into t values (2, 2), (3, 3) returning id")).isZero();
    sql.run("begin");
    assertThat(requests("insert into t values (4, 4)")).isOne();
    assertThat(error("insert into t values (1, 5)")).startsWith("23505");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          values (1, 1); (id)=(1)
          values (2, 2), (3, 1); (code)=(1)
          values (1, 2, 404); (id)=(1)
          values (1, 2) returning 1 / (id - 1); (id)=(1)
          """)
  void aKeyThatIsTakenIsTheFirstThingWrong(String rest, String key) {
    assertThat(error("insert into t " + rest)).isEqualTo("23505 Key " + key + " already exists.");
    assertThat(sql.run("select id from t")).containsExactly("1");
  }

  @Test
  void theStatementIsNotRunAgainWithOtherValues() {
    sql.run("create table s (id serial primary key)");
    sql.run("insert into s values (1)");
    assertThat(error("insert into s default values"))
        .isEqualTo("23505 Key (id)=(1) already exists.");
    assertThat(sql.run("insert into s default values returning id")).containsExactly("2");
  }

  @Test
  void keysThatFollowFromRowsAreLookedForInTheSameSnapshot() {
    int reading = requests("select id + 1 from t");
    assertThat(requests("insert into parent select id + 1 from t")).isEqualTo(reading + 1);
  }

  /// The existing key may be the statement's own write.
  @Test
  void anOutcomeThatIsNotKnownIsNoDuplicate() {
    sql.storage.committing =
        key -> {
          sql.storage.store(key, new byte[] {1});
          throw new HalcyonException(new Failure.Ambiguous("the answer was lost"));
        };
    assertThat(error("insert into parent values (1)")).startsWith("40003");
  }

  @Test
  void aFunctionCanCatchItsOwnDuplicate() {
    sql.run(
        """
        create function tried() returns int language plpgsql as $$
        begin insert into t values (1, 9); return 0;
        exception when unique_violation then return 7; end $$\
        """);
    sql.run("create table d (id int primary key, n int default tried())");
    assertThat(sql.run("insert into d values (1) returning n")).containsExactly("7");
  }

  @Test
  void whoHasMetADuplicateAsksFirstForAWhile() {
    assertThat(error("insert into t values (1, 2)")).startsWith("23505");
    for (int i = 0; i < BlindWritePlanner.BACKOFF_STATEMENTS; i++) {
      assertThat(requests("insert into parent values (" + i + ")")).isOne();
    }
    assertThat(requests("insert into parent values (-1)")).isZero();
  }

  private static final String WIDE =
      """
      create table w (
        a smallint, b text, note varchar(5), n numeric not null default 0, flag bool, f float8, gone int,
        indexed int, included int, partial int, computed text, doubled int,
        twice int generated always as (2 * doubled) stored, parent int references parent,
        positive positive, tags int[], primary key (a, b))
      """;

  private static final List<String> COLUMNS =
      List.of(
          "a",
          "note",
          "n",
          "flag",
          "f",
          "added",
          "indexed",
          "included",
          "partial",
          "computed",
          "doubled",
          "parent",
          "positive",
          "tags");

  private static void makeWide(SessionRunner session) {
    session.run(
        "create table if not exists parent (id int primary key); insert into parent values (1)");
    session.run("create domain positive as int check (value > 0)");
    session.run(WIDE);
    session.run("insert into w (a, b, gone) select g, 'b', 7 from generate_series(1, 5) g");
    session.run("alter table w drop gone, add added int default 5");
    session.run("create unique index w1 on w (indexed) include (included)");
    session.run("create index w2 on w (lower(computed)) where partial > 0");
    session.run("create index w3 on w using gin (tags)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          set note = upper('x'), added = null, n = default where a = 1 and b = 'b'; false
          set n = n + a, added = added * 2, note = note || 'x' where a = 1 and b = 'b'; false
          set note = repeat(note, added) where a = 1 and b = 'b'; true
          set n = n + 1 where a = 1 and b = 'b' returning pg_sleep(0); true
          set f = random() where a = 1 and b = 'b'; true
          set note = 'x' where a = 1 and b = 'b' and flag; true
          set note = 'x' where a = 1; true
          set note = 'x' where a = 1 and b = 'b' returning *, n + 1, now(); false
          set note = 'x', included = 1 where a = 1 and b = 'b'; true
          """)
  void anUpdateOfLooseColumnsOfOneRowReadsNothing(String rest, boolean reads) {
    makeWide(sql);
    assertThat(requests("update w " + rest) > 0).isEqualTo(reads);
  }

  @Test
  void norDoesTheDeletionOfARowThatGoesAlone() {
    sql.run("create table plain (id int primary key); insert into plain values (1), (2)");
    assertThat(requests("delete from plain where id = 1")).isZero();
    assertThat(sql.run("table plain")).containsExactly("2");
    assertThat(requests("delete from t where id = 1")).isPositive();
    sql.run("insert into parent values (1); insert into t values (2, 2, 1)");
    assertThat(error("delete from parent where id = 1")).startsWith("23503");
  }

  @Test
  void aRowThatWouldGrowTooLargeForAShardIsReadAfterAll() {
    sql.run(
        "create table large (id int primary key, a text, b text); insert into large values (1)");
    assertThat(requests("update large set a = repeat('x', 600000) where id = 1")).isZero();
    assertThat(requests("update large set b = repeat('x', 600000) where id = 1")).isPositive();
    assertThat(sql.run("select length(a || b) from large")).containsExactly("1200000");
  }

  @SeededTest(runs = 3)
  void updatesByThemselvesComeToWhatTheyDoInBlocks(RandomGenerator random) {
    SessionRunner alone = new SessionRunner();
    SessionRunner inBlocks = new SessionRunner();
    makeWide(alone);
    makeWide(inBlocks);
    for (int i = 0; i < 150; i++) {
      String update = update(random);
      // A new session has no blind-write backoff.
      Answer answer = new SessionRunner(alone.storage).ask(update);
      inBlocks.run("begin");
      assertThat(answer).as(update).isEqualTo(inBlocks.ask(update));
      inBlocks.run("commit");
      assertThat(new SessionRunner(alone.storage).run("table w"))
          .as(update)
          .isEqualTo(inBlocks.run("table w"));
    }
    alone.run(
        "select bt_index_check('w1'), bt_index_check('w2'), bt_index_check('w3'), bt_index_check('w_pkey')");
  }

  @SeededTest(runs = 2)
  void computedUpdatesComeToWhatTheyDoInBlocks(RandomGenerator random) {
    SessionRunner inBlocks = new SessionRunner();
    String tables =
        """
        create type mood as enum ('low', 'high');
        create domain positive as int check (value > 0);
        create table c (
          id int, k numeric, i smallint not null check (i <> id + 7), n numeric(6, 2), f float4,
          s varchar(4) check (s not in ('aab', 'b')), m mood, p positive, primary key (id, k));
        insert into c select g, 1.0, g, g, g, 'a', 'low', g from generate_series(1, 6) g;
        alter table c add added bigint default 5, add check (p <> 6) not valid
        """;
    sql.run(tables);
    inBlocks.run(tables);
    List<String> operands =
        List.of(
            "id",
            "k",
            "i",
            "n",
            "f",
            "p",
            "added",
            "0",
            "1",
            "2",
            "300",
            "null::int",
            "length(s)",
            "case i when 2 then 0 else 3 end",
            "coalesce(n, 1)");
    Supplier<String> number =
        () ->
            any(operands, random)
                + any(List.of(" + ", " - ", " * ", " / "), random)
                + any(operands, random);
    for (int i = 0; i < 200; i++) {
      String update =
          "update c set %s = %s%s where id = %d and k = 1 %s"
              .formatted(
                  any(List.of("i", "n", "f", "added"), random),
                  number.get(),
                  any(
                      List.of("", "", ", s = s || 'b'", ", s = 'aa'", ", m = 'high'", ", s = null"),
                      random),
                  random.nextInt(7),
                  any(
                      List.of(
                          "",
                          "returning *",
                          "returning id",
                          "returning c",
                          "returning " + number.get()),
                      random));
      SessionRunner alone = new SessionRunner(sql.storage);
      inBlocks.run("begin");
      assertThat(alone.ask(update)).as(update).isEqualTo(inBlocks.ask(update));
      inBlocks.run("commit");
      assertThat(alone.run("table c")).as(update).isEqualTo(inBlocks.run("table c"));
    }
  }

  private static String any(List<String> among, RandomGenerator random) {
    return among.get(random.nextInt(among.size()));
  }

  private static String update(RandomGenerator random) {
    List<String> values = List.of("null", "default", "'1'", "'0'", "'1234567'", "'{2}'");
    String sets =
        random
            .ints(random.nextInt(1, 3), 0, COLUMNS.size())
            .distinct()
            .mapToObj(i -> COLUMNS.get(i) + " = " + values.get(random.nextInt(values.size())))
            .collect(Collectors.joining(", "));
    int key = random.nextInt(10) == 0 ? 65_537 : random.nextInt(7);
    return "update w set %s where a = %d and b = 'b'".formatted(sets, key);
  }

  @SeededTest(runs = 300)
  void noDamagedPatchBreaksAShard(RandomGenerator random) {
    byte[] row = {1, 9, 2, 13, 1, 'x'};
    byte[] patch = new byte[random.nextInt(1, 12)];
    random.nextBytes(patch);
    patch[0] = 1;
    byte[] patched = RowPatch.apply(row, patch);
    if (patched != null) {
      assertThat(RowPatch.apply(patched, patch)).isEqualTo(patched);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"char(4); a; a\\n", "int[]; {1,2}; [0:1]={1,2}"})
  void anotherValueWithTheSameKeyNamesNoRow(String type, String stored, String other) {
    sql.run("create table alike (k %s primary key, v int)".formatted(type));
    sql.run("insert into alike values ('%s', 1)".formatted(stored));

    sql.run("update alike set v = 2 where k = E'%s'".formatted(other));
    sql.run("delete from alike where k = E'%s'".formatted(other));

    assertThat(sql.run("select v from alike")).containsExactly("1");
  }
}
