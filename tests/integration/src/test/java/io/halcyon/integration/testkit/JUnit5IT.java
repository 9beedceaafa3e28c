package io.halcyon.integration.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs a `@HalcyonTest` class in a JVM that has JUnit 5 instead of this build's JUnit.
class JUnit5IT {
  /// Copied there by the pom.
  private static final Path JUNIT_5 = Path.of("target", "junit5.jar");

  @Test
  void theClusterIsStartedSharedAndClosed(@TempDir Path directory)
      throws IOException, InterruptedException {
    assertThat(JUNIT_5).exists();
    Path output = directory.resolve("output");
    Path temporary = Files.createDirectory(directory.resolve("tmp"));
    Process junit =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                classPath(),
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--select-class=" + JUnit5Sample.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(junit.waitFor(3, TimeUnit.MINUTES)).isTrue();
    } finally {
      junit.destroyForcibly();
    }

    String printed = Files.readString(output);
    assertThat(junit.exitValue()).as(printed).isZero();
    assertThat(printed).contains(" 2 tests successful");
    var clusters = printed.lines().filter(line -> line.startsWith("cluster in ")).toList();
    assertThat(clusters).hasSize(2).containsOnly(clusters.getFirst());
    assertThat(Path.of(clusters.getFirst().substring("cluster in ".length())))
        .as("the data, which closing the cluster deletes")
        .startsWithRaw(temporary)
        .doesNotExist();
  }

  private static String classPath() {
    Stream<String> withoutJUnit =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter(entry -> !new File(entry).getName().startsWith("junit-"));
    return Stream.concat(Stream.of(JUNIT_5.toString()), withoutJUnit)
        .collect(Collectors.joining(File.pathSeparator));
  }
}
