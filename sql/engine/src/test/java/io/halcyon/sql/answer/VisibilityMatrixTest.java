package io.halcyon.sql.answer;

import io.halcyon.sql.engine.SessionRunner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// Functions, triggers and policies see the rows that they see in PostgreSQL.
class VisibilityMatrixTest {
  @Test
  void answersArePostgresqls() throws IOException {
    VisibilityMatrix.check(
        VisibilityVariant.PLAIN, 1, new VisibilityDatabase(VisibilityMatrixTest::session));
  }

  private static Function<String, Answer> session() {
    SessionRunner session = new SessionRunner();
    return sql -> {
      session.toCopy.clear();
      session.toCopy.add(VisibilityDatabase.COPY_DATA.getBytes(StandardCharsets.UTF_8));
      return session.ask(sql);
    };
  }
}
