package io.halcyon.sql.engine.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.engine.SessionRunner;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What is stored can be read, however deep it is; on a virtual thread, as sessions are.
@Tag("slow")
class DeepJsonTest {
  private final SessionRunner session = new SessionRunner();

  private void prepare(String wrapped) {
    session.run("create table t (id int primary key, v jsonb)");
    session.run(
        """
        create function deep(n int) returns jsonb language plpgsql as $$
        declare j jsonb := '1'; begin for i in 1..n loop j := %s; end loop; return j; end $$\
        """
            .formatted(wrapped));
  }

  private static void asSession(Runnable statements) {
    CompletableFuture.runAsync(statements, Thread::startVirtualThread).join();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"jsonb_build_array(j); 4001", "jsonb_build_object(1, j); 14001"})
  void theDeepestIsReadAndOneMoreIsRefused(String wrapped, String length) {
    prepare(wrapped);
    asSession(() -> {
      session.run("insert into t values (1, deep(2000))");
      // Frames are largest in the code of the first compiler.
      for (int i = 0; i < 20; i++) {
        assertThat(session.run("select length(v::text) from t")).containsExactly(length);
      }
      var refused =
          Objects.requireNonNull(session.ask("insert into t values (2, deep(2001))").error());
      assertThat(refused.sqlState()).isEqualTo(SqlState.STATEMENT_TOO_COMPLEX);
    });
  }
}
