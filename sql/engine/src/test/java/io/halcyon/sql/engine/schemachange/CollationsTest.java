package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.restore.TableRestore;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.PredefinedCollations;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.CollatedText;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// What recorded answers cannot show of collations: plans, shards, databases, versions and
/// restores.
class CollationsTest {
  private static final String CASELESS =
      "create collation ci (provider = icu, locale = 'und-u-ks-level2', deterministic = false)";

  private final SessionRunner sql = SessionRunner.spreadingTables();

  private static void fails(SessionRunner session, String statement, String state) {
    assertThatThrownBy(() -> session.run(statement))
        .as(statement)
        .isInstanceOfSatisfying(
            SqlError.class, e -> assertThat(e.sqlState()).as(e.getMessage()).isEqualTo(state));
  }

  private void fill() {
    sql.run(CASELESS);
    sql.run(
        "create table t (id int primary key, c text, de text collate \"de_DE.UTF-8\", ci text collate ci)");
    sql.run(
        "insert into t select i, w || i, w || i, w from generate_series(1, 3000) i, substr('aÄAbZ', i % 5 + 1, 1) w");
  }

  @Test
  void anIndexServesTheRangesAndTheOrderOfItsCollation() {
    fill();
    sql.run(
        "create index on t (de); create index on t (c collate \"sv-x-icu\"); create index on t (de text_pattern_ops)");
    Map.of(
            "select de from t order by de desc limit 1", "Z999",
            "select max(de) from t", "Z999",
            "select de from t where de > 'z998'", "Z999",
            "select c from t order by c collate \"sv-x-icu\" desc limit 1", "Ä996",
            "select c from t where c = 'a5'", "a5",
            "select de from t where de like 'Z999%'", "Z999")
        .forEach((query, row) -> {
          InMemoryStorage.Counts counts = sql.storage.count();
          assertThat(sql.run(query)).as(query).containsExactly(row);
          assertThat(counts.rowsRead).as(query).isLessThan(50);
          assertThat(sql.run("explain " + query).toString())
              .as(query)
              .contains("Index")
              .doesNotContain("Sort");
        });
  }

  @Test
  void shardsFilterGroupAndRankByTheCollation() {
    fill();
    Map.of(
            "select count(*), max(de), max(de collate \"C\") from t", "3000,Z999,Ä996",
            "select count(*) from t where de < 'b'", "1800",
            "select count(*) from t where ci = 'A'", "1200",
            "select count(*) from t group by ci order by ci limit 1", "1200",
            "select de from t order by de desc limit 1", "Z999")
        .forEach((query, row) -> {
          sql.storage.evaluatedPages.clear();
          assertThat(sql.run(query)).as(query).containsExactly(row);
          assertThat(sql.storage.evaluatedPages.stream().mapToInt(size -> size).sum())
              .as(query)
              .isBetween(1, 5_000);
        });
  }

  @Test
  void shardsJoinByTheCollation() {
    sql.run(CASELESS);
    sql.run(
        """
        create table de (w text collate "de-x-icu" primary key, n int, letter text);
        insert into de select w || i, i, w from generate_series(1, 6000) i, substr('aÄAbZ', i % 5 + 1, 1) w;
        create table plain (w text primary key, n int);
        insert into plain select w, n from de;
        create table letters (letter text collate ci primary key, n int);
        insert into letters values ('a', 1), ('ä', 1), ('B', 1), ('z', 1)
        """);
    sql.run("analyze");
    String join = "select count(*), avg(a.n * b.n) > 0 from de a join ";

    for (String right :
        List.of("de b using (w)", "plain b using (w)", "letters b using (letter)")) {
      assertThat(sql.run(join + right)).as(right).containsExactly("6000,t");
    }
    assertThat(sql.run("explain analyze " + join + "de b using (w)").toString())
        .contains("Colocated Join")
        .doesNotContain("at Router");
    assertThat(sql.run("explain " + join + "plain b using (w)").toString())
        .doesNotContain("Colocated");
    String caseless = join + "letters b on b.letter = left(a.w, 1) collate ci";
    assertThat(sql.run(caseless)).containsExactly("6000,t");
    assertThat(sql.run("explain analyze " + caseless).toString())
        .contains("Broadcast Join")
        .doesNotContain("at Router");
  }

  /// PostgreSQL 15 filters first, and so counts too few.
  @Test
  void aStricterPredicateDoesNotShrinkAPartition() {
    fill();
    assertThat(
            sql.run(
                "select distinct n from (select ci, count(*) over (partition by ci) n from t) w where ci = 'a' collate \"C\""))
        .containsExactly("1200");
  }

  @Test
  void aDatabaseGivesItsLocaleToAllItsTexts() {
    EngineRunner first = new EngineRunner();
    first.run("create database libc locale 'en_US.UTF-8'");
    first.run("create database icu template template0 locale_provider icu icu_locale 'en'");
    for (EngineRunner in : List.of(first.in("libc"), first.in("icu"))) {
      in.run("create table t (w varchar(9) primary key, c text collate \"C\", j jsonb)");
      in.run("insert into t values ('B', 'B', '{\"B\": 1}'), ('a', 'a', '{\"a\": 1}')");
      in.run("create type pair as (w text)");
      in.run("create view v as select jsonb_object_keys(j) from t");
      for (String rows :
          List.of(
              "select w from t",
              "table v",
              "values ('B'), ('a')",
              "select 'B' union select 'a'",
              "select * from unnest('{B,a}'::text[])",
              "select key from t, jsonb_each(j)",
              "select chr(ascii(c)) from t",
              "select c collate \"default\" from t",
              "select (jsonb_populate_record(null::pair, to_jsonb(t))).* from t",
              "select r.* from t, jsonb_to_record(to_jsonb(t)) r(w text)",
              "select distinct w || '' from t group by w || ''")) {
        assertThat(in.run(rows + " order by 1")).as(rows).containsExactly("a", "B");
      }
      assertThat(in.run("select c from t order by 1")).containsExactly("B", "a");
      assertThat(in.run("select 'a' < 'B', 'a'::name < 'B'")).containsExactly("t,f");
    }
    assertThat(first.run("select 'a' < 'B'")).containsExactly("f");
    assertThat(
            first.run(
                "select datlocprovider, coalesce(daticulocale, datcollate) from pg_database order by datname"))
        .containsExactly("c,C", "i,en", "c,en_US.UTF-8");
  }

  /// If this fails after an upgrade of ICU4J, set `Collation.ICU_VERSION` and record the key again.
  @Test
  void keysBelongToTheirVersion() {
    byte[] key = CollatedText.key(Types.TEXT.collated(PredefinedCollations.find("de-x-icu")), "Ä1");
    assertThat(Collation.ICU_VERSION + " " + HexFormat.of().formatHex(key))
        .isEqualTo("79.1 2b140145960501dc0600c38431");
  }

  @Test
  void keysOfAnotherVersionAreNeitherSearchedNorWrittenUntilTheyAreRebuilt() {
    sql.run("create table t (w text collate \"sv-x-icu\" primary key, n int unique)");
    sql.run("create table u (w text); create unique index on u (w collate \"sv-x-icu\")");
    sql.run("insert into t values ('ä', 1), ('z', 2); insert into u select w from t");
    // As if an earlier release had sorted German as Swedish.
    sql.storage
        .committed()
        .forEach((key, value) ->
            sql.storage.store(
                key,
                new String(value, StandardCharsets.ISO_8859_1)
                    .replace("\"sv\"", "\"de\"")
                    .replace('"' + Collation.ICU_VERSION + '"', "\"60.2\"")
                    .getBytes(StandardCharsets.ISO_8859_1)));
    SessionRunner upgraded = new SessionRunner(sql.storage);

    assertThat(upgraded.run("select * from t where n = 1")).containsExactly("ä,1");
    for (String table : List.of("t", "u")) {
      String sorted = "select w from %s order by w collate \"de-x-icu\" limit 9".formatted(table);
      assertThat(upgraded.run(sorted)).containsExactly("ä", "z");
      assertThat(upgraded.run("select w from %s where w = 'ä'".formatted(table)))
          .containsExactly("ä");
      fails(upgraded, "insert into %s values ('ä')".formatted(table), "55000");

      upgraded.run("reindex table " + table);

      fails(upgraded, "insert into %s values ('ä')".formatted(table), "23505");
      upgraded.run("insert into %s values ('b')".formatted(table));
      assertThat(upgraded.run(sorted)).containsExactly("ä", "b", "z");
    }
  }

  @Test
  void aRestoredTableBringsItsCollation() {
    sql.run(CASELESS + "; create table t (w text collate ci primary key)");
    SavedCatalog saved =
        SavedCatalog.read(
            sql.storage.committed().entrySet().stream()
                .filter(row -> SavedCatalog.contains(row.getKey()))
                .map(row -> new SavedCatalog.Row(row.getKey(), row.getValue()))
                .toList());
    TableRestore restore = new TableRestore(saved, List.of("t"));
    sql.run("drop table t; drop collation ci; create collation ci from \"C\"");
    assertThatThrownBy(() -> restore.begin(sql.storage))
        .hasMessageContaining("defined differently");
    sql.run("drop collation ci");

    Map<Integer, Integer> numbers = restore.begin(sql.storage);
    sql.storage.update(transaction ->
        assertThat(restore.finish(transaction, restore.inspect(sql.storage, numbers))).hasSize(1));

    SessionRunner restored = new SessionRunner(sql.storage);
    fails(restored, "insert into t values ('a'), ('A')", "23505");
    fails(restored, "drop collation ci", "2BP01");
  }

  @Test
  void onlyItsOwnerChangesOne() {
    sql.run(CASELESS + "; create user ann; create schema closed");
    SessionRunner ann = new SessionRunner(sql.storage, "ann", Map.of(), true);
    for (String statement :
        List.of(
            "drop collation ci",
            "alter collation ci rename to x",
            "alter collation ci refresh version",
            "create collation closed.x from ci")) {
      fails(ann, statement, "42501");
    }
  }

  @Test
  void compositeValuesAreEqualByTheCollationsOfTheirAttributes() {
    sql.run(CASELESS + "; create type p as (w text collate ci); create table t (v p primary key)");
    sql.run("insert into t values (row('Ab'))");

    fails(sql, "insert into t values (row('aB'))", "23505");
    assertThat(sql.run("select v from t where v = '(AB)'::p")).containsExactly("(Ab)");
    assertThat(sql.run("select v from t union select '(ab)'::p")).hasSize(1);
  }

  @Test
  void whatWouldIgnoreACollationIsRefused() {
    sql.run(CASELESS + "; create table t (w text collate ci primary key)");
    for (String statement :
        List.of(
            "select array[w] @> '{a}' from t",
            "select array_position('{a}', w) from t",
            "select width_bucket(w, '{a}'::text[]) from t",
            "create index on t using gin (w gin_trgm_ops)",
            "create table u (w text references t)")) {
      fails(sql, statement, "0A000");
    }
    fails(sql, "create collation bad (provider = icu, locale = '@colStrength=other')", "22023");
    fails(sql, "create database bad locale 'Klingon'", "22023");
  }
}
