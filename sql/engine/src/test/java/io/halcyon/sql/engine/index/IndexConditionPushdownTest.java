package io.halcyon.sql.engine.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rows are not read whose entries in an index show that they are not wanted.
class IndexConditionPushdownTest {
  private static final SessionRunner SQL = new SessionRunner();

  @BeforeAll
  static void tables() {
    SQL.run(
        """
        create table plain as
          select i as id, i % 20 as room, int4range(i, i + 20) as during, nullif(i % 97, 5) as n, 'g' || i as guest,
            i % 2 as parts, repeat('x', 500) as notes
          from generate_series(1, 6000) i;
        create table indexed (like plain, primary key (id));
        insert into indexed table plain;
        create index on indexed (room, during, n) include (guest, parts)
        """);
    SQL.run("analyze");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from # where room = 7 and during && '[5000,5050)'",
        "select * from # where room = 7 and during @> 3000 for update",
        "select * from # where room in (7, 8) and n = 3 and length(notes) > 0",
        "select * from # where room = 7 and (n is null or guest like 'g7_7') order by during desc limit 5",
        "select x.* from (values (5000), (77)) v (at) join lateral (select * from # where room = 7 and during @> v.at offset 0) x on true",
        "update # set notes = notes where room = 7 and id <> 27 and n < 2 returning id"
      })
  void fewRowsAreRead(String query) {
    List<String> expected = SQL.run(query.replace("#", "plain"));
    int before = SQL.storage.keysRead.get();

    assertThat(SQL.run(query.replace("#", "indexed")))
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(expected);
    assertThat(SQL.storage.keysRead.get() - before).as("of the 300 rows of a room").isLessThan(60);
  }

  @Test
  void whatCanFailWaitsForTheRow() {
    assertThat(SQL.run("select id from indexed where room = 8 and notes = '' and 1 / parts = 1"))
        .isEmpty();
  }
}
