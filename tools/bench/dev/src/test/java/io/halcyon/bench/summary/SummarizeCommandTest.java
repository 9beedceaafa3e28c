package io.halcyon.bench.summary;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SummarizeCommandTest {
  private static List<String> rows(String... arguments) {
    StringWriter out = new StringWriter();
    int code =
        new CommandLine(new SummarizeCommand()).setOut(new PrintWriter(out)).execute(arguments);
    assertThat(code).isZero();
    return out.toString().lines().skip(2).toList();
  }

  private static String run(String system, int accounts, int rate) {
    return """
    {"system":"%s","workload":"transfer-interactive","clients":4,"dist":"uniform","records":%d,\
    "ops_per_s":%d,"p50_ms":1,"p99_ms":2,"p999_ms":3,"max_ms":4,"server_cpu_us_per_op":5,\
    "server_pss_mib":6,"errors":0,"attempts_per_op":1.5}\
    """
        .formatted(system, accounts, rate);
  }

  @Test
  void theMedianRunIsComparedWithTheBaseAndWithTheUncontendedRun(@TempDir Path directory)
      throws IOException {
    Path file =
        Files.write(
            directory.resolve("runs"),
            List.of(
                run("ours", 1000, 900),
                run("ours", 1000, 100),
                run("ours", 1000, 400),
                run("ours", 10, 100),
                run("peer", 1000, 800)));

    String same = "1.00 | 2.00 | 3.00 | 4.0 | 5 | 6 | 0";
    assertThat(rows("ratios", file.toString(), "--base", "peer"))
        .containsExactly(
            "| transfer-interactive | 4 | 1000 | ours | 400 | " + same + " | 0.50 | 1.50 |  |",
            "| transfer-interactive | 4 | 1000 | peer | 800 | " + same + " |  | 1.50 |  |",
            "| transfer-interactive | 4 | 10 | ours | 100 | " + same + " |  | 1.50 | 0.25 |");
  }
}
