package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplicaCheckTest {
  private static String line(String result) {
    return "{\"shard\":\"s1\",\"result\":\"" + result + "\"}\n";
  }

  private static ReplicaCheck failing(String printed) {
    return ReplicaCheck.of(() -> {
      throw new IllegalStateException(printed);
    });
  }

  @Test
  void onlyAComparisonThatWasMadeAndFoundAllEqualPasses() {
    assertThat(ReplicaCheck.of(() -> line("equal") + line("equal")))
        .isEqualTo(new ReplicaCheck(true, "equal on all 2 shards"));
    assertThat(ReplicaCheck.of(() -> "").equal()).isFalse();
    assertThat(failing(line("equal") + line("different")))
        .matches(check -> !check.equal() && check.summary().startsWith("differ"));
    assertThat(failing(line("equal") + line("incomplete")))
        .matches(check -> !check.equal() && check.summary().startsWith("could not be compared"));
  }
}
