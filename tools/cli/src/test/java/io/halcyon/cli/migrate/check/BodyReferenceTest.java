package io.halcyon.cli.migrate.check;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BodyReferenceTest {
  @Test
  void findsCallsRelationsAndTypesOutsideOfCommentsAndStrings() {
    String body =
        """
        -- commented(1)
        select Tidy ('it''s quoted(1)'), app."Odd ""one"" "(x::mood), /* hidden(2) */ y::app.mood
        from rates join app.taxes on a is distinct from b
        """;

    assertThat(BodyReference.in(body))
        .containsExactly(
            new BodyReference("", "tidy", true),
            new BodyReference("app", "Odd \"one\" ", true),
            new BodyReference("", "mood", false),
            new BodyReference("", "rates", false));
  }
}
