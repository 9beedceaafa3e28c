package io.halcyon.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InsertionOrderTest {
  @ParameterizedTest
  @ValueSource(strings = {"table t", "temp table t"})
  void rowsWithoutAPrimaryKeyReturnInTheOrderOfInsertion(String table) {
    SessionRunner session = new SessionRunner();
    session.run("create %s as select generate_series(1, 6000) n".formatted(table));
    session.run("insert into t values (6001), (6002); insert into t values (6003)");
    session.toCopy.add("6004\n6005\n".getBytes(StandardCharsets.UTF_8));
    session.run("copy t from stdin");
    session.run("insert into t select generate_series(6006, 7000) on conflict do nothing");

    assertThat(session.run("table t"))
        .isEqualTo(IntStream.rangeClosed(1, 7000).mapToObj(Integer::toString).toList());
  }
}
