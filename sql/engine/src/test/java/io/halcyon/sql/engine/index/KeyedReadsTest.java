package io.halcyon.sql.engine.index;

import static io.halcyon.sql.engine.index.IndexedShop.INDEXED;
import static io.halcyon.sql.engine.index.IndexedShop.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.index.IndexedShop.Reads;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements read little more than the rows that decide their answers.
class KeyedReadsTest {
  private static final SessionRunner SPREAD =
      IndexedShop.filled(SessionRunner.spreadingTables(), true);

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      value = {
        "6  ; 1 ; select * from items where (tenant, doc) in ((1, 5), (2, 7), (3, 9))",
        "6  ; 1 ; select * from items where (doc, tenant) in ((5, 1), (7, 2), (5000000000, 3), (null, 4), (5, 1))",
        "4  ; 1 ; select * from items where 1 = tenant and 5 = doc or 2 = tenant and 7 = doc",
        "6  ; 1 ; select * from items where (tenant, doc) in (values (1, 5), (2, 7), (3, 9), (1, 5), (4, null))",
        "4  ; 1 ; select * from items where (tenant, doc) in (select * from unnest(array[1, 2], array[5, 7]))",
        "15 ; 2 ; select * from items where (tenant, doc) in (select tenant, id from docs where tenant = 2 and owner = 3)",
        "12 ; 2 ; select * from items where (tenant, doc) in (select tenant, id from docs where tenant = 2 order by id desc limit 3)",
        "8  ; 2 ; select * from tags where (kind, ref) in (values ('k1', 5), ('k2', 7))",
        "8  ; 2 ; select * from tags where (kind, ref) in (values ('k1'::varchar, 5::bigint), ('k2', 7))",
        "12 ; 2 ; select * from tags where (mood, ref) in (values ('low'::mood, 5), ('high', 7))",
        "6  ; 1 ; select * from items join (values (1, 5), (2, 7), (3, 9), (null, 1)) v (tenant, doc) using (tenant, doc)",
        "10 ; 2 ; select id from docs where tenant = 1 and owner = 5 and (tenant, id) in (select tenant, doc from items)",
        "10 ; 2 ; select id from docs where tenant = 1 and owner = 5 and id in (select doc from items where tenant = 1)",
        "9  ; 2 ; select * from tenants t where exists (select from items where tenant = t.id)",
        "9  ; 2 ; select * from tenants t where not exists (select from items where tenant = t.id)",
        "9  ; 2 ; select * from tenants where id in (select tenant from items)",
        "9  ; 2 ; select * from tenants where id in (select distinct tenant from items)",
        "45 ; 6 ; select * from tenants t where exists (select from items where tenant = t.id and doc <> t.id) order by id limit 3",
        "20 ; 2 ; select exists (select from docs d join items i on (i.tenant, i.doc) = (d.tenant, d.id))",
        "9  ; 2 ; select id, exists (select from items where tenant = t.id) from tenants t",
        "40 ; 2 ; select * from tenants t where exists (select from items where tenant = t.id and doc > 300)",
        "40 ; 2 ; select * from tenants t where id < 4 and exists (select from items where tenant = t.id and qty = 2)",
        "40 ; 2 ; select id from tenants t where id = 1 or exists (select from items where tenant = t.id and n = 2)",
        "9  ; 6 ; select id, (select max(doc) from items where tenant = t.id) from tenants t",
        "17 ; 2 ; select count(*) from tenants t, lateral (select * from docs where tenant = t.id order by owner desc limit 3) d",
        "9  ; 1 ; select id from tags where id between 1 and 3 or id between 2 and 4 or id = 900 or id > 1996 or id = 3",
        "40 ; 3 ; select id from tags where kind = 'k1' and (ref between 3 and 4 or ref > 330 or ref is null or ref < 1) order by ref, id",
        "4  ; 2 ; select id from docs, lower('TITLE 1077') t where title = t",
        "20 ; 2 ; with p as (select 'title 107%' as pattern) select id, pattern from p, docs where title like pattern",
        "9  ; 2 ; with p as (select 5 lo, 6 hi) select * from p cross join tags a left join tags b on b.id = a.at + lo where a.id between lo and hi",
        "20 ; 2 ; select id from docs where title ~ '^title 107.'",
        "20 ; 2 ; select id from docs where title ~ '^title\\ 1077?'",
        "20 ; 2 ; select id from docs where title similar to 'title 107_'",
        "20 ; 2 ; select id from docs where starts_with(title, 'title 107')"
      })
  void fewRowsAreReadInFewRequests(int rowsMax, int requestsMax, String query) {
    for (SessionRunner sql : new SessionRunner[] {INDEXED, SPREAD}) {
      Reads reads = answer(sql, query);
      assertThat(reads.entries() + reads.keys()).isLessThanOrEqualTo(rowsMax);
      assertThat(reads.requests()).isLessThanOrEqualTo(requestsMax);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from tenants t where exists (select from items where tenant = t.id and qty = 2)",
        "select * from tenants t where not exists (select from items where tenant = t.id and qty is null and n = 2)",
        "select * from tenants t where exists (select from items where tenant = t.id and doc < t.id)",
        "select * from tenants t where exists (select from items where tenant = t.id and qty = t.id)",
        "select t.id, i.* from tenants t, lateral (select doc, n from items where tenant = t.id and qty = 1 order by doc desc limit 9 offset 1) i",
        "select t.id, i.* from tenants t, lateral (select n, doc from items where tenant = t.id and n in (1, 2) order by n desc, doc limit 2) i",
        "select t.id, i.doc from tenants t left join lateral (select * from items where tenant = t.id and qty > 0 order by doc, n limit 3) i on i.n = 2",
        "select count(*) from items where (tenant, doc) in (values (1, 5), (2, 7)) and (doc, n) in (values (7, 1), (5, 2))",
        "select count(*) from items where (tenant, n) in (select tenant, owner from docs where id = items.doc)",
        "select count(*) from items where (tenant, doc) not in (values (1, 5), (2, null))",
        "select count(*) from items where (tenant, doc) in (select tenant, id from docs order by random() limit 7)",
        "select count(*) from tags where at < 300 or kind = 'k1' and ref < 100",
        "select id, title from docs where title ~ '^title 10?77' or title ~ '^title 2077|3077'",
        "select id from docs where title ~ '^title 1077|3077'",
        "select id from docs where title ~ '^title 19{0}077'",
        "select id from docs where title ~ '^(title 9)?title 1077$'",
        "select id from docs where title ~ '^title \\d077'",
        "select * from tenants left join (select 1 as one) c on id = one",
        "select * from (select 9 as nine) c left join tenants on id = nine",
        "select * from tags where kind = 'k1' order by ref desc, id offset 650",
        "select * from items where tenant = 2 and n = 1 order by doc offset 490 limit 20",
        "select * from items where qty = 1 order by tenant, doc offset 1495 limit 20",
        "select * from tags order by at offset 5000 limit 1"
      })
  void noNeededRowIsLeftOut(String query) {
    assertThat(answer(query).requests()).isPositive();
    assertThat(answer(SPREAD, query).requests()).isPositive();
  }

  @Test
  void aLongListOfRowsReadsNoOtherCombinations() {
    String keys =
        IntStream.range(1, 101)
            .mapToObj(i -> "(%d, %d)".formatted(1 + i % 4, i))
            .collect(Collectors.joining(", "));
    for (String list : new String[] {keys, "values " + keys}) {
      assertThat(
              answer("select * from items where (tenant, doc) in (%s)".formatted(list)).entries())
          .isEqualTo(200);
    }
  }

  @Test
  void aLongDisjunctionOfRangesIsOneRequest() {
    String ranges =
        IntStream.range(0, 20)
            .mapToObj(i -> "id between %d and %d".formatted(100 * i + 1, 100 * i + 2))
            .collect(Collectors.joining(" or "));
    assertThat(answer("select * from tags where " + ranges)).isEqualTo(new Reads(40, 0, 1));
  }

  @Test
  void shardsStopScanningARangeOnceItHasAMatch() {
    String query =
        "select * from tenants t where id = 1 and exists (select from items where tenant = t.id and doc + 0 > 400)";
    assertThat(answer(query).entries()).isBetween(800L, 950L);
  }

  @Test
  void aLockingSubqueryRunsOnceAndItsKeysAreLookedUp() {
    INDEXED.run("begin");
    try {
      int before = INDEXED.storage.rowsRead.get();
      assertThat(
              INDEXED.run(
                  "delete from items where (tenant, doc) in (select tenant, id from docs"
                      + " where tenant = 2 order by id limit 2 for update skip locked) returning doc"))
          .containsExactlyInAnyOrder("1", "1", "2", "2");
      assertThat(INDEXED.storage.rowsRead.get() - before).isLessThan(50);
    } finally {
      INDEXED.run("rollback");
    }
  }

  @Test
  void partitionsShareOneExecutionOfAVolatileSubquery() {
    SessionRunner sql = new SessionRunner();
    sql.run(
        """
        create table p (a int, b int, primary key (a, b)) partition by range (a);
        create table p1 partition of p for values from (0) to (10);
        create table p2 (b int not null, a int not null);
        alter table p attach partition p2 for values from (10) to (20);
        insert into p select i % 20, i / 20 from generate_series(0, 999) i;
        create sequence s;
        analyze
        """);
    assertThat(
            sql.run(
                "select a, b from p where (a, b) in (values (nextval('s'), 1), (nextval('s') + 10, 2))"))
        .containsExactlyInAnyOrder("1,1", "12,2");
    assertThat(sql.run("select nextval('s')")).containsExactly("3");
  }

  @Test
  void skippedRowsAreNotFetched() {
    assertThat(answer("select * from tags order by at desc offset 1000 limit 20").keys())
        .isEqualTo(20);
    assertThat(answer("select * from tags where at > 9 order by at offset 150 limit 5").keys())
        .isEqualTo(5);
  }

  @Test
  void skippedRowsStillRaiseTheirErrors() {
    assertThat(INDEXED.sqlState("select 1 / (id - 5) from tags order by id offset 500 limit 1"))
        .isEqualTo("22012");
  }

  @Test
  void aMalformedPatternFailsThoughNoRowHasItsPrefix() {
    assertThat(INDEXED.sqlState("select from docs where title ~ '^none('")).isEqualTo("2201B");
  }

  @Test
  void aUnionOfIndexesFetchesNoRowsToCount() {
    Reads reads = answer("select count(*) from tags where kind = 'k1' and ref = 3 or at < 150");
    assertThat(reads.keys()).isZero();
    assertThat(reads.entries()).isLessThan(160);
  }

  @Test
  void aRecursionReadsItsUnchangingInputOnce() {
    assertThat(
            answer(
                    "with recursive t as (select 1 as id union select c.id from tags c join t on c.ref = t.id)"
                        + " select count(*) from t")
                .entries())
        .isEqualTo(2000);
  }

  @Test
  void castsFromTextRunAtTheShards() {
    String query =
        "select count(*), sum(substr(title, 7)::numeric) from docs where substr(title, 7)::int > 1100";
    assertThat(10 * bytesFromShards(query))
        .isPositive()
        .isLessThan(bytesFromShards("select title from docs"));
    assertThat(
            INDEXED.sqlState(
                "select count(*) from docs where replace(substr(title, 7), '4499', 'x')::int > 0"))
        .isEqualTo("22P02");
  }

  private static int bytesFromShards(String query) {
    INDEXED.storage.evaluatedPages.clear();
    answer(query);
    return INDEXED.storage.evaluatedPages.stream().mapToInt(Integer::intValue).sum();
  }
}
