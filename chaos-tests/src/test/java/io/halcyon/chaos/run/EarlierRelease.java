package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.cluster.ScriptLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A release from which this build upgrades, built from the repository's history.
///
/// @param property the system property that names a source tree in which it is already built
record EarlierRelease(String name, String commit, String property) {
  /// Runs beside this build.
  static final EarlierRelease PREVIOUS =
      new EarlierRelease(
          "0.5.0", "12237ef0d0a6a805c26a74093e006bbed089c163", "halcyon.previous-release");

  /// The newest one that needs a full stop.
  static final EarlierRelease OLDER =
      new EarlierRelease(
          "0.4.0", "70da4eb63d97abec0adf5a838484a4c27644acb4", "halcyon.older-release");

  private static final long COMMAND_MINUTES_MAX = 30;
  private static final List<String> SMALL_JVM =
      List.of("-XX:TieredStopAtLevel=1", "-Xmx256m", "-XX:MaxDirectMemorySize=128m");

  /// Returns how its servers and commands are started, and builds it if necessary.
  ScriptLaunch launch() throws IOException, InterruptedException {
    String given = System.getProperty(property, "");
    Path tree = given.isEmpty() ? built() : Path.of(given).toAbsolutePath();
    var launch = new ScriptLaunch(tree.resolve("halcyon"), SMALL_JVM, _ -> List.of());
    assertThat(launch.run("", "version"))
        .as("the release in %s", tree)
        .contains(name, commit.substring(0, 8));
    return launch;
  }

  private Path built() throws IOException, InterruptedException {
    Path tree = Files.createDirectories(ThisBuild.FILES).resolve("release-" + name);
    run(
        ("The repository lacks commit %s of release %s. In a shallow clone, run git fetch "
                + "--unshallow; or name a built tree with -D%s=DIRECTORY")
            .formatted(commit, name, property),
        ThisBuild.SOURCES,
        "git",
        "cat-file",
        "-e",
        commit + "^{commit}");
    String failure = "Release " + name + " cannot be built in " + tree;
    run(failure, ThisBuild.FILES, "git", "init", "--quiet", tree.toString());
    run(failure, tree, "git", "fetch", "--depth=1", ThisBuild.SOURCES.toString(), commit);
    run(failure, tree, "git", "checkout", "--force", "--detach", commit);
    run(failure, tree, tree.resolve("halcyon").toString(), "build");
    return tree;
  }

  private void run(String failure, Path directory, String... command)
      throws IOException, InterruptedException {
    Path log = ThisBuild.FILES.resolve("release-" + name + ".log");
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
