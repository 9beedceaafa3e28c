package io.halcyon.bench.tpch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class TpchTest {
  @Test
  void answersMustAgreeInDigitsOrderAndLength() {
    QueryRun expected = new QueryRun(List.of("a|1.0", "b|2.0"), 1);

    assertThat(new QueryRun(expected.rows(), 9).differenceFrom(expected)).isEmpty();
    assertThat(new QueryRun(List.of("a|1.0", "b|2.00"), 1).differenceFrom(expected)).isPresent();
    assertThat(new QueryRun(expected.rows().reversed(), 1).differenceFrom(expected)).isPresent();
    assertThat(new QueryRun(List.of("a|1.0"), 1).differenceFrom(expected))
        .contains("differs at row 2 (1 rows, expected 2)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--scale=0", "--queries=23", "--runs=0", "--warm-up-runs=-1"})
  void aBadOptionIsNamedBeforeAnythingConnects(String option) {
    StringWriter errors = new StringWriter();

    int status =
        new CommandLine(new TpchCommand())
            .setErr(new PrintWriter(errors))
            .execute("--url=none", option);

    assertThat(status).isEqualTo(2);
    assertThat(errors.toString()).startsWith(option.substring(0, option.indexOf('=')));
  }
}
