package io.halcyon.sql.engine.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Merge joins, and joins of which only the first rows are wanted, answer as hash joins of all rows
/// do.
class JoinMethodsTest {
  private static final long STATEMENT_BYTES = 400 << 10;

  @TempDir private static Path directory;

  private static final EngineRunner AMPLE = new EngineRunner();
  private static ProcessMemory memory;
  private static EngineRunner tight;

  @BeforeAll
  static void tables() {
    memory =
        new ProcessMemory(STATEMENT_BYTES, STATEMENT_BYTES, new SpillSpace(directory, 1L << 30));
    tight = new EngineRunner(AMPLE.storage, memory);
    AMPLE.block(
        "create table users (id int primary key, name text, city int)",
        "create table orders (id bigint primary key, user_id bigint, total int, note text)",
        "create table cities (id int primary key, name text)",
        "insert into cities select i, 'c' || i from generate_series(0, 8) i",
        "insert into users select i, 'u' || i % 3000, i % 10 from generate_series(1, 7000) i where i % 7 > 0",
        // Some have no user, or one that is not there; one user has thousands.
        "insert into orders select i, case when i % 50 = 0 then null when i % 3 = 0 then 1000 else i * 13 % 7500 end,"
            + " i * 31 % 9001, 'u' || i % 4000 from generate_series(1, 9000) i",
        "create index on orders (user_id) include (total)",
        "create index on orders (note)",
        "create index on users (name)");
    AMPLE.run("analyze");
    tight.run("analyze");
  }

  private static List<String> sorted(List<String> rows) {
    return rows.stream().sorted().toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select u.id, o.id from users u join orders o on o.id = u.id",
        "select u.id, o.id from users u join orders o on o.user_id = u.id and o.total % 10 = u.city",
        "select u.id, o.id from users u left join orders o on o.user_id = u.id and o.total > u.id",
        "select u.id, o.id from orders o left join users u on o.user_id = u.id",
        "select u.id, o.id from users u right join orders o on o.user_id = u.id",
        "select u.id, o.id from users u full join orders o on o.user_id = u.id and o.id > u.id",
        "select u.id, o.id from users u full join orders o on o.note = u.name",
      })
  void tablesThatWouldNotFitAreMergedAlongTheirIndexes(String query) {
    assertThat(tight.run("explain " + query).getFirst()).contains("Merge");
    assertThat(AMPLE.run("explain " + query)).anyMatch(line -> line.contains("Hash Cond"));
    assertThat(sorted(tight.run(query))).isEqualTo(sorted(AMPLE.run(query)));
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void aMergeNeedsNoDisk() {
    long before = memory.space().written();
    assertThat(tight.run("select count(*) from users u join orders o using (id)"))
        .containsExactly("6000");
    assertThat(memory.space().written()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select o.id, u.name from orders o join users u on u.id = o.user_id order by o.id desc",
        "select o.id, u.name from users u join orders o on u.id = o.user_id where u.city < 5 order by o.id",
        "select o.id, c.name from orders o, users u, cities c where u.id = o.user_id and c.id = u.city order by o.id",
        "select o.id, u.name from orders o left join users u on u.id = o.user_id order by o.id desc",
        "select o.id, c.name from orders o left join users u on u.id = o.user_id left join cities c on c.id = u.city order by o.id",
        "select o.id, c.name from orders o join users u on u.id = o.user_id left join cities c on c.id = u.city order by o.id",
        "select u.id from users u left join orders o on u.id = o.user_id order by u.id",
      })
  void aPageOfAJoinReadsFewRows(String query) {
    String page = query + " limit 10 offset 5";
    assertThat(AMPLE.run(page)).isEqualTo(AMPLE.run(query).subList(5, 15));
    assertThat(AMPLE.run("explain analyze " + page))
        .noneMatch(line -> line.matches(".*actual.* rows=[0-9]{4}.*"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select o.id, u.name from orders o left join users u on u.id = o.user_id order by o.total, o.id",
        "select o.id from orders o left join users u on u.id = o.user_id where u.id is null order by o.id",
        "select o.id from orders o join users u on u.id = o.user_id and o.total % 100 = u.city order by o.id",
        "select o.id from orders o full join users u on u.id = o.user_id order by o.id desc",
        "select o.id, u.id from users u left join orders o on u.id = o.user_id order by u.city, o.id, u.id",
      })
  void noRowOfAPageIsMissed(String query) {
    assertThat(AMPLE.run(query + " limit 12")).isEqualTo(AMPLE.run(query).subList(0, 12));
  }
}
