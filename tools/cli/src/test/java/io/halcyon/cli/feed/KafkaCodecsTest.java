package io.halcyon.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class KafkaCodecsTest {
  /// Tests get the codecs with the broker; users bring only the client's jar.
  @Test
  void theCommandShipsTheCodecsOfKafkasClient() throws IOException {
    assertThat(Files.readString(Path.of("pom.xml")))
        .contains(
            "<artifactId>lz4-java</artifactId><scope>runtime</scope>",
            "<artifactId>snappy-java</artifactId><scope>runtime</scope>");
  }
}
