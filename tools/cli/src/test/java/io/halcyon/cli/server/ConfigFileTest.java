package io.halcyon.cli.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Configuration files as people save them.
class ConfigFileTest {
  @TempDir Path directory;

  private Run config(String yaml, Charset charset) throws IOException {
    Path file = Files.writeString(directory.resolve("h.yaml"), yaml, charset);
    return Run.halcyon(List.of("config", "node", "--changed", "--config", file.toString()));
  }

  @Test
  void aFileFromWindowsIsRead() throws IOException {
    for (Charset charset : List.of(UTF_8, UTF_16LE)) {
      assertThat(config("\uFEFFnode:\r\n  placement:\r\n    balance: False\r\n", charset).out())
          .containsPattern("node.placement.balance +false +.*h.yaml:3");
    }
  }

  @Test
  void aLabelThatIsNotTextIsRefused() throws IOException {
    Run run = config("node:\n  labels:\n    zone: a\n    racks: [r1, r2]\n", UTF_8);
    assertThat(run.err()).contains("h.yaml:4: an entry of node.labels must be plain text");
    assertThat(run.code()).isEqualTo(2);
  }

  @Test
  void aRoleValidatesOnlyItsOwnSettingsButKnowsAllKeys() throws IOException {
    assertThat(config("router: {audit-access: true, console: {https-port: 1}}", UTF_8).code())
        .isZero();
    assertThat(config("router: {audit-acess: true}", UTF_8).err()).contains("is unknown");
    assertThat(Run.halcyon(List.of("config", "router", "--node.advertise-ip=10.0.0.1")).code())
        .isZero();
    assertThat(Run.halcyon(List.of("config", "node", "--node.advertise-ip=10.0.0.1")).code())
        .isEqualTo(2);
  }

  @Test
  void aNoBreakSpaceIsNamed() throws IOException {
    assertThat(config("node:\n  data:\u00a0/data\n  labels:\n", UTF_8).err())
        .endsWith("line 2 has a no-break space");
  }

  @Test
  void anInvalidByteIsNamedByItsLine() throws IOException {
    assertThat(config("node:\n  labels:\n    zone: Zürich\n", ISO_8859_1).err())
        .contains("h.yaml: line 3: not UTF-8");
  }
}
