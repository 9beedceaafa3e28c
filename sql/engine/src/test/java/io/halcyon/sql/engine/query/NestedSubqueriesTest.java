package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Subqueries that refer two levels up, or join values of the outer row, run for batches of rows.
class NestedSubqueriesTest {
  private static final SessionRunner SQL = new SessionRunner();
  private static final Pattern LOOPS = Pattern.compile(" on part .*loops=(\\d+)");

  @BeforeAll
  static void table() {
    SQL.run("create table part (id int primary key, bin int, maker int)");
    SQL.run("insert into part select g, g % 400, g % 50 from generate_series(1, 2000) g");
    SQL.run("create index on part (bin); analyze part");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "exists (select from part b where b.maker = a.maker and not exists (select from part c where c.bin = a.id))",
        "not exists (select from part b where b.bin = a.bin and a.id in (select c.id from part c where c.bin = a.maker))",
        "bin in (select b.bin from part b where exists (select from part c where c.id = a.id + 900))",
        "exists (select from part b where b.id = (select max(c.id) from part c where c.bin = a.bin))",
        "2 < (select count(*) from part b where b.bin = a.bin and exists (select from part c where c.id = a.id + 1))",
        "exists (select from part b where b.bin = a.bin and not exists (select from part c where c.id = a.id and c.maker = b.maker))",
        "exists (select from part b join (values (a.id), (a.bin)) v(x) on b.id = x)"
      })
  void noTableIsReadForEachRow(String predicate) {
    String plan =
        String.join(
            "\n", SQL.run("explain analyze select count(*) from part a where " + predicate));

    assertThat(LOOPS.matcher(plan).results().map(loops -> Integer.parseInt(loops.group(1))))
        .as(plan)
        .isNotEmpty()
        .allMatch(loops -> loops < 20);
  }
}
