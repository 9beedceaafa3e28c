package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.SessionRunner;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What searches by inverted indexes read (ADR 73). That they find the right rows is shown by
/// `answers/inverted.txt` and by `InvertedIndexTest` of `tests/cluster`.
class InvertedIndexTest {
  private static final int ROWS = 6_000;

  private static final SessionRunner sql = new SessionRunner();

  @BeforeAll
  static void fill() {
    sql.run(
        "create table t (tenant int, id int, tags int[], doc jsonb, name text, primary key (tenant, id))");
    sql.run(
        """
        insert into t select g %% 3, g, array[0, 1 + g %% 2, 100 + g %% 1000],
          jsonb_build_object('n', g), 'n' || g from generate_series(1, %d) g\
        """
            .formatted(ROWS));
    sql.run("create index on t using gin (tags, doc, name gin_trgm_ops)");
    sql.run("create index on t using gin (to_tsvector('simple', 'any ' || reverse(name)))");
    sql.run("analyze t");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          tags @> '{105}'; 6; 12
          105 = any (tags); 6; 12
          tags && '{105,106}'; 12; 24
          tags @> '{0,2,105}'; 6; 700
          tags @> '{105}' and tenant = 2; 2; 4
          tags @> '{105}' and doc @> '{"n": 5}'; 1; 8
          doc @> '{"n": 5}' or doc @> '{"n": 6}'; 2; 4
          name like '%5432%'; 1; 40
          to_tsvector('simple', 'any ' || reverse(name)) @@ '(5n | 6n) & any & !6n'; 1; 600
          to_tsvector('simple', 'any ' || reverse(name)) @@ '234:*'; 6; 12
          tags @> '{0}'; 6000; 11000
          """)
  void fewRowsAreReadForFewFound(String condition, int found, int readMax) {
    long before = sql.storage.rowsRead.get();
    assertThat(sql.run("select id from t where " + condition)).hasSize(found);
    assertThat(sql.storage.rowsRead.get() - before).isLessThanOrEqualTo(readMax);
  }

  @Test
  void rowsComeInTheOrderOfTheirKeys() {
    String query =
        "select id from t where tags @> '{2}' and tenant = 1 and id > 100 order by id limit 3";
    assertThat(String.join("\n", sql.run("explain " + query)))
        .contains("Inverted Index Scan using t_tags_doc_name_idx", "Shards: one")
        .doesNotContain("Sort");
    assertThat(sql.run(query)).containsExactly("103", "109", "115");
  }

  @Test
  void aSearchThatFindsMostRowsGoesOnAsAScanFromWhereItIs() {
    assertThat(sql.run("select id from t where tags @> '{0}' order by tenant, id"))
        .isEqualTo(sql.run("select id from t order by tenant, id"));
  }

  @Test
  void noReleaseTakesATableThatItCannotUnderstandForAnother() {
    Descriptor table =
        sql.storage.readSnapshot(CatalogStore::load).all().stream()
            .filter(TableDescriptor.class::isInstance)
            .findAny()
            .orElseThrow();
    String stored = new String(DescriptorCodec.format(table), StandardCharsets.UTF_8);

    // As the releases before level 4 read it.
    assertThatThrownBy(() -> new ObjectMapper().readTree(stored))
        .hasMessageContaining("needs_level_");
    assertThatThrownBy(() ->
            DescriptorCodec.parse(
                stored.replaceFirst("level_\\d+", "level_99").getBytes(StandardCharsets.UTF_8)))
        .hasMessageContaining("install a newer release");
  }

  @Test
  void aMethodTakesNoParametersOfTheOther() {
    assertThatThrownBy(() -> sql.run("create index on t (name) with (fastupdate = off)"))
        .hasMessageContaining("fastupdate");
    assertThatThrownBy(() -> sql.run("create index on t using gin (doc) with (fillfactor = 70)"))
        .hasMessageContaining("fillfactor");
  }

  @Test
  void whatAsksForNoTermIsNotPlannedWithTheIndex() {
    assertThat(sql.run("explain select id from t where name like '%5%' and doc @> '{}'").getFirst())
        .startsWith("Seq Scan");
  }

  @Test
  void aChangeWritesOnlyTheTermsThatDifferAndAHugeValueOne() {
    SessionRunner own = new SessionRunner();
    own.run(
        "create table u (id int primary key, tags int[], n int); create index on u using gin (tags)");
    own.run("insert into u select 1, array(select generate_series(1, 100)), 0");
    List<byte[]> written = new ArrayList<>();
    own.storage.committing = written::add;

    own.run("update u set n = 1");
    assertThat(written).hasSize(1);
    own.run("update u set tags = tags || 101");
    assertThat(written).hasSize(1 + 2);
    own.run("insert into u select 2, array(select generate_series(1, 50000)), 0");
    assertThat(written).hasSize(1 + 2 + 2);

    assertThat(own.run("select id from u where tags @> '{7,101}'")).containsExactly("1", "2");
    assertThat(own.run("select id from u where tags @> '{0}'")).isEmpty();
  }
}
