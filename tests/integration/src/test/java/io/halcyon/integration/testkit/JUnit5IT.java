package io.halcyon.integration.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
    Path temporary = Files.createDirectory(directory.resolve("tmp"));
    ChildJvm.Result junit =
        ChildJvm.of(classPath(), "org.junit.platform.console.ConsoleLauncher")
            .options("--enable-native-access=ALL-UNNAMED", "-Djava.io.tmpdir=" + temporary)
            .arguments("execute", "--select-class=" + JUnit5Sample.class.getName())
            .run(Duration.ofMinutes(3));

    String printed = junit.output();
    assertThat(junit.exitCode()).as(printed).isZero();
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
