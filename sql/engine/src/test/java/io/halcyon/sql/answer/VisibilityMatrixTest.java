package io.halcyon.sql.answer;

import io.halcyon.core.testing.Tier;
import io.halcyon.sql.engine.SessionRunner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Functions, triggers and policies see the rows that they see in PostgreSQL.
class VisibilityMatrixTest {
  /// Only a cluster can spill.
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = "SPILLED.*")
  void answersArePostgresqls(VisibilityVariant variant) throws IOException {
    int oneIn =
        switch (Tier.configured()) {
          case FAST -> 48;
          case DEFAULT -> 24;
          case ALL -> 12;
          case RELEASE -> 1;
        };
    boolean fewer = variant != VisibilityVariant.PLAIN && oneIn > 1;
    VisibilityMatrix.check(
        variant, fewer ? 12 * oneIn : oneIn, new VisibilityDatabase(VisibilityMatrixTest::session));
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
