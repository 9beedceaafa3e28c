package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ConfigDocument;
import io.halcyon.core.config.Setting;
import io.halcyon.core.runtime.Machine;
import io.halcyon.core.testing.GeneratedFile;
import io.halcyon.core.testing.Modules;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ConfigurationDocumentTest {
  private static final String HEAD =
      """
      # Configuration

      A setting comes from the strongest of four layers: its default, the YAML file (`--config FILE` or
      `HALCYON_CONFIG`), the environment, a flag. `node.data` is `data:` below `node:` in the file,
      `HALCYON_NODE_DATA` in the environment, and `--node.data=…` as a flag. Unknown names are errors. Bytes may have a unit: `64MiB`.
      `halcyon config node` and `halcyon config router` print the effective settings and where each
      comes from. Durations are written like `500ms`, `9s`, `10m`.

      A default marked "or more" is that of the smallest machine; it [grows with cores and memory](../operate/sizing.md#derived-defaults).

      """;

  @Test
  void theReferenceIsFresh() throws IOException {
    String expected =
        HEAD
            + markDerived(
                ConfigDocument.markdown(
                    "", ServerConfig.DEFAULT, new ParameterComments(Modules.root())));
    assertThat(expected.lines())
        .as("keys without a description")
        .noneMatch(l -> l.endsWith("|  |"));
    GeneratedFile.assertFreshReference("configuration.md", getClass(), expected);
  }

  private static String markDerived(String tables) {
    String marked = tables;
    for (Setting setting : MachineDefaultsTest.load(Machine.SMALL).settings()) {
      if (setting.source().equals(Setting.MACHINE)) {
        String row = "| `%s` | integer | `%s`".formatted(setting.key(), setting.value());
        assertThat(marked).contains(row);
        marked = marked.replace(row, row + " or more");
      }
    }
    return marked;
  }
}
