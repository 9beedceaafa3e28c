package io.halcyon.sql.engine.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.api.Test;

/// Rows with a NUL that an earlier release stored. Only the router refuses NUL in a statement, so
/// the engine can still make them.
class StoredNulTest {
  @Test
  void suchRowsCanBeReadFoundAndRepaired() {
    SessionRunner runner = new SessionRunner(new InMemoryStorage());
    runner.run("CREATE TABLE t (body text PRIMARY KEY, doc jsonb)");
    runner.run("INSERT INTO t SELECT s, jsonb_build_array(s, '\\u0000') FROM concat('a\0b') s");
    String find = "SELECT count(*) FROM t WHERE body ~ '\\x00' AND doc::text ~ '\\\\u0000'";
    assertThat(runner.run(find)).containsExactly("1");

    runner.run(
        """
        UPDATE t SET body = regexp_replace(body, '\\x00', '', 'g'),
          doc = regexp_replace(doc::text, '(\\\\\\\\)|\\\\u0000', '\\1', 'g')::jsonb
        """);

    assertThat(runner.run("SELECT body, doc->>0, doc->>1 FROM t")).containsExactly("ab,ab,\\u0000");
  }
}
