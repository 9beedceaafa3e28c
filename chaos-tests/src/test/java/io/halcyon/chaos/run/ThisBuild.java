package io.halcyon.chaos.run;

import com.github.dockerjava.api.exception.NotFoundException;
import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.JvmLaunch;
import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.chaos.cluster.LocalSpec;
import io.halcyon.chaos.launcher.JvmCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.images.builder.ImageFromDockerfile;

/// What this build has made, as something that runs: the `halcyon` command, and the image.
public final class ThisBuild {
  private static final String BASE = System.getProperty("halcyon.chaos.base-image", "halcyon-base");
  static final Path SOURCES = path("halcyon.chaos.sources", "..");

  /// Where files of the tests go.
  static final Path FILES = path("halcyon.chaos.directory", "target/chaos");

  /// The image's name; null before it is built.
  private static @Nullable String image;

  /// Null before its first use.
  private static @Nullable JvmLaunch launch;

  private ThisBuild() {}

  private static Path path(String property, String otherwise) {
    return Path.of(System.getProperty(property, otherwise)).toAbsolutePath().normalize();
  }

  /// Returns how servers are started: as the launcher does it, with their classes parsed
  /// beforehand, which halves the time of some eighty starts.
  static synchronized JvmLaunch launch() {
    if (launch == null) {
      try {
        launch = withArchive(built());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return launch;
  }

  /// The JVM archives classes of jars only.
  private static JvmLaunch built() throws IOException {
    JvmCommand built =
        JvmLaunch.of(
                path("halcyon.chaos.classes", "../tools/cli/target/classes"),
                path("halcyon.chaos.classpath-file", "../tools/cli/target/runtime.classpath"))
            .jvm();
    List<String> jars = new ArrayList<>();
    for (String entry : built.classPath().split(":")) {
      jars.add(Files.isDirectory(Path.of(entry)) ? jar(Path.of(entry)).toString() : entry);
    }
    return new JvmLaunch(new JvmCommand(built.java(), built.flags(), String.join(":", jars)));
  }

  private static JvmLaunch withArchive(JvmLaunch plain) {
    Path archive = FILES.resolve("halcyon.jsa");
    // Without input the demonstration starts a node and a router, and ends.
    plain.with(List.of("-XX:ArchiveClassesAtExit=" + archive)).run("", "demo", "--free-ports");
    return plain.with(List.of("-XX:SharedArchiveFile=" + archive));
  }

  /// Returns three nodes and a router as processes, ready.
  static LocalCluster started(String name) {
    Path directory = FILES.resolve(name + "-" + ProcessHandle.current().pid());
    LocalSpec spec =
        new LocalSpec(
            Backend.LOCAL, 3, 1, 3, directory, launch(), LocalSpec.IMAGE, Optional.empty());
    LocalCluster cluster = new LocalCluster(spec, spec.launch());
    boolean ready = false;
    try {
      cluster.servers().forEach(cluster::start);
      cluster.awaitReady(Duration.ofMinutes(3));
      ready = true;
      return cluster;
    } finally {
      if (!ready) {
        cluster.close();
      }
    }
  }

  /// Returns why the image cannot be built here, and what to do; empty if it can.
  public static Optional<String> imageObstacle() {
    return Backend.CONTAINERS.obstacle().or(ThisBuild::baseObstacle);
  }

  private static Optional<String> baseObstacle() {
    try {
      DockerClientFactory.instance().client().inspectImageCmd(BASE).exec();
      return Optional.empty();
    } catch (NotFoundException e) {
      return Optional.of(
          "no base image " + BASE + "; deploy/docker/prepare-debian.sh base makes it");
    }
  }

  /// Builds the image by the project's own Dockerfile, the first time; it goes when this process
  /// ends. Nothing is fetched from a registry.
  ///
  /// @return its name
  public static synchronized String image() throws IOException {
    String name = image;
    if (name == null) {
      name = build();
      image = name;
      Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(ThisBuild::removeImage));
    }
    return name;
  }

  private static String build() throws IOException {
    ImageFromDockerfile built =
        new ImageFromDockerfile()
            .withBuildArg("BASE_IMAGE", BASE)
            .withFileFromPath("Dockerfile", SOURCES.resolve("deploy/docker/Dockerfile"));
    for (String file : List.of("halcyon", "LICENSE", "NOTICE", "deploy/config")) {
      built = built.withFileFromPath(file, SOURCES.resolve(file));
    }
    for (String entry : launch().jvm().classPath().split(":")) {
      Path jar = Path.of(entry);
      built = built.withFileFromPath("tools/cli/target/lib/" + jar.getFileName(), jar);
    }
    return built.get();
  }

  private static synchronized void removeImage() {
    if (image != null) {
      DockerClientFactory.instance().client().removeImageCmd(image).withForce(true).exec();
    }
  }

  /// A module that was compiled and not packaged is on the class path as a directory.
  private static Path jar(Path classes) throws IOException {
    // Not a temporary file, which only we could read: the image has its own user.
    Path jar =
        Files.createDirectories(FILES)
            .resolve(classes.getName(classes.getNameCount() - 3) + ".jar");
    try (OutputStream out = Files.newOutputStream(jar);
        JarOutputStream entries = new JarOutputStream(out);
        Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        entries.putNextEntry(new JarEntry(classes.relativize(file).toString()));
        Files.copy(file, entries);
        entries.closeEntry();
      }
    }
    return jar;
  }
}
