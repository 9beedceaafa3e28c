package io.halcyon.sql.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.engine.SessionRunner;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoredCallsTest {
  private static final String FUNCTIONS =
      """
      create function ok(bigint) returns boolean immutable return $1 < 5;
      create function near(bigint, bigint) returns boolean immutable return true;
      create operator ~= (function = near, leftarg = bigint, rightarg = bigint)
      """;

  private final EngineRunner source = new EngineRunner();
  private final EngineRunner target = new EngineRunner();

  @BeforeEach
  void create() {
    source.block(FUNCTIONS.split(";"));
    source.run("create table t (id int primary key check (id ~= 1))");
    source.run("create policy p on t using (ok(id))");
    new SessionRunner(source.storage).run("insert into t values (9)");
    target.block(FUNCTIONS.split(";"));
  }

  private void restore() {
    var _ =
        new MemoryBackup(source.storage)
            .restore(new RestoreScope(List.of("t"), "", ""), target.storage);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create function ok(int) returns boolean return true",
        """
        drop operator ~= (bigint, bigint);
        create operator ~= (function = int8eq, leftarg = bigint, rightarg = bigint)\
        """,
        "create operator ~= (function = int4eq, leftarg = int, rightarg = int)"
      })
  void aCloserOverloadRefusesTheRestore(String overload) {
    target.block(overload.split(";"));

    assertThatThrownBy(this::restore).hasMessageContaining("which it did not use in the backup");
  }

  @Test
  void anOverloadThatTakesNoCallIsNoObstacle() {
    target.run("create function ok(text) returns boolean return true");

    restore();

    assertThat(new EngineRunner(target.storage).run("table t")).containsExactly("9");
  }
}
