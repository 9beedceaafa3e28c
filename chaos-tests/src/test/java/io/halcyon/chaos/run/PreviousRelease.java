package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.cluster.ScriptLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The release from which this build upgrades, built from the repository's history.
/// `-Dhalcyon.previous-release=DIRECTORY` names a source tree in which it is already built.
final class PreviousRelease {
  static final String NAME = "0.4.0";
  private static final String COMMIT = "70da4eb63d97abec0adf5a838484a4c27644acb4";
  private static final long COMMAND_MINUTES_MAX = 30;
  private static final List<String> SMALL_JVM =
      List.of("-XX:TieredStopAtLevel=1", "-Xmx256m", "-XX:MaxDirectMemorySize=128m");

  private PreviousRelease() {}

  /// Returns how its servers and commands are started, and builds it if necessary.
  static ScriptLaunch launch() throws IOException, InterruptedException {
    String given = System.getProperty("halcyon.previous-release", "");
    Path tree = given.isEmpty() ? built() : Path.of(given).toAbsolutePath();
    var launch = new ScriptLaunch(tree.resolve("halcyon"), SMALL_JVM, _ -> List.of());
    assertThat(launch.run("", "version"))
        .as("the release in %s", tree)
        .contains(NAME, COMMIT.substring(0, 8));
    return launch;
  }

  private static Path built() throws IOException, InterruptedException {
    Path tree = Files.createDirectories(ThisBuild.FILES).resolve("release-" + NAME);
    run(
        ("The repository lacks commit %s of release %s. In a shallow clone, run git fetch "
                + "--unshallow; or name a built tree with -Dhalcyon.previous-release=DIRECTORY")
            .formatted(COMMIT, NAME),
        ThisBuild.SOURCES,
        "git",
        "cat-file",
        "-e",
        COMMIT + "^{commit}");
    String failure = "Release " + NAME + " cannot be built in " + tree;
    run(failure, ThisBuild.FILES, "git", "init", "--quiet", tree.toString());
    run(failure, tree, "git", "fetch", "--depth=1", ThisBuild.SOURCES.toString(), COMMIT);
    run(failure, tree, "git", "checkout", "--force", "--detach", COMMIT);
    run(failure, tree, tree.resolve("halcyon").toString(), "build");
    return tree;
  }

  private static void run(String failure, Path directory, String... command)
      throws IOException, InterruptedException {
    Path log = ThisBuild.FILES.resolve("release-" + NAME + ".log");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      boolean succeeded =
          process.waitFor(COMMAND_MINUTES_MAX, TimeUnit.MINUTES) && process.exitValue() == 0;
      assertThat(succeeded)
          .withFailMessage("%s%n%s%n%s", failure, String.join(" ", command), Files.readString(log))
          .isTrue();
    } finally {
      process.destroy();
    }
  }
}
