package io.halcyon.bench.dev;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class BenchmarksCommandTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int run(String... arguments) {
    return BenchmarksCommand.line()
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }

  @Test
  void aWrongComparisonOfDriversIsRefusedBeforeAnyServerStarts() {
    assertThat(run("drivers", "--workloads", "point,fly")).isEqualTo(2);
    assertThat(run("drivers", "--callers", "0")).isEqualTo(2);
    assertThat(run("drivers", "--launcher", "absent")).isEqualTo(2);
    assertThat(err.toString())
        .contains("unknown workload fly", "--callers must be 1 to 500", "cannot execute absent");
  }

  @Test
  void aWrongComparisonIsRefusedBeforeAnyServerStarts() {
    assertThat(run("compare", "--baseline", "absent", "--workloads", "put,fly")).isEqualTo(2);
    assertThat(run("compare", "--baseline", "absent", "--rounds", "0")).isEqualTo(2);
    assertThat(run("compare", "--baseline", "absent", "--script", "absent.sql")).isEqualTo(2);
    assertThat(run("compare", "--baseline", "absent")).isEqualTo(2);
    assertThat(err.toString())
        .contains("unknown workload fly")
        .contains("--rounds must be at least 1")
        .contains("cannot read absent.sql")
        .contains("--baseline: cannot execute absent");
  }

  @Test
  void aWrongScaleOutRunIsRefusedBeforeAnyServerStarts() {
    assertThat(run("scale-out", "--launcher", "absent", "--workloads", "fly")).isEqualTo(2);
    assertThat(run("scale-out", "--launcher", "absent", "--databases", "0")).isEqualTo(2);
    assertThat(
            run("scale-out", "--launcher", "absent", "--suites", "rates", "--workloads", "large"))
        .isEqualTo(2);
    assertThat(err.toString())
        .contains("but was 'fly'")
        .contains("--databases and --rate-per-node must be at least 1")
        .contains("the suite rates needs one of [point, lines, page, newest, update, order]");
  }
}
