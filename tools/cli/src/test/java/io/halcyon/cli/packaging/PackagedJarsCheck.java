package io.halcyon.cli.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/// The order of Halcyon's jars on a class path does not matter, and the developers' benchmarks are
/// not among them. Maven runs this after packaging, which is why its name does not end in `Test`.
class PackagedJarsCheck {
  private static final String SUFFIX =
      "-" + Objects.requireNonNull(System.getProperty("halcyon.version")) + ".jar";
  private static final Path PROGRAMS = Path.of("src", "test", "resources", "released-programs");

  @Test
  void aClassThatIsInTwoJarsIsTheSameInBoth() throws IOException {
    Map<String, byte[]> seen = new HashMap<>();
    List<String> repeated = new ArrayList<>();
    List<String> different = new ArrayList<>();
    for (Path path : classPath().stream().filter(jar -> jar.toString().endsWith(SUFFIX)).toList()) {
      try (ZipFile jar = new ZipFile(path.toFile())) {
        for (ZipEntry entry : Collections.list(jar.entries())) {
          if (entry.getName().endsWith(".class")) {
            byte[] content = jar.getInputStream(entry).readAllBytes();
            byte[] earlier = seen.putIfAbsent(entry.getName(), content);
            if (earlier != null) {
              (Arrays.equals(earlier, content) ? repeated : different).add(entry.getName());
            }
          }
        }
      }
    }

    assertThat(different).isEmpty();
    assertThat(repeated).contains("io/halcyon/rpc/tls/Tls.class");
  }

  @Test
  void programsCompiledAgainstTheReleasesRunWithTheJarsInEitherOrder() throws Exception {
    List<Path> programs;
    try (Stream<Path> files = Files.list(PROGRAMS)) {
      programs = files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
    assertThat(programs)
        .contains(
            PROGRAMS.resolve("0.1.0.jar"),
            PROGRAMS.resolve("0.2.0.jar"),
            PROGRAMS.resolve("0.3.0.jar"),
            PROGRAMS.resolve("0.4.0.jar"),
            PROGRAMS.resolve("0.5.0.jar"));
    List<Path> clientFirst = classPath();
    try (EmbeddedCluster cluster =
        Halcyon.cluster(1).shards(1).tls().readyWithin(Duration.ofMinutes(2)).start()) {
      for (List<Path> order : List.of(clientFirst, clientFirst.reversed())) {
        try (URLClassLoader halcyon = loader(order, ClassLoader.getPlatformClassLoader())) {
          for (Path program : programs) {
            assertThat(run(program, halcyon, cluster))
                .as("%s with %s first", program, order.getFirst())
                .isEqualTo(List.of("hello", true, true, "ann", 0L, "ClusterBuilder"));
          }
        }
      }
    }
  }

  @Test
  void theDevelopersBenchmarksAndKafkasClientAreNotShipped() throws IOException {
    assertThat(artifacts(classPath()))
        .contains("node", "router", "postgresql", "bench")
        .doesNotContain("bench-dev", "tpch", "ratis-grpc", "kafka-clients");
  }

  /// Returns the names of jars without their versions.
  private static List<String> artifacts(List<Path> jars) {
    return jars.stream()
        .map(jar -> jar.getFileName().toString().replaceFirst("-\\d.*", ""))
        .distinct()
        .toList();
  }

  private static Object run(Path program, ClassLoader halcyon, EmbeddedCluster cluster)
      throws IOException, ReflectiveOperationException {
    PemFiles files = Objects.requireNonNull(cluster.endpoints().tls()).files();
    try (URLClassLoader loader = loader(List.of(program), halcyon)) {
      return loader
          .loadClass("Program")
          .getMethod("run", String.class, Path.class, Path.class, Path.class)
          .invoke(
              null, cluster.routerAddress(), files.authorities(), files.certificate(), files.key());
    }
  }

  /// Returns the jars of the command and its libraries, and of `testcontainers`; the client's
  /// first.
  private static List<Path> classPath() throws IOException {
    List<Path> jars = new ArrayList<>();
    String runtime = Files.readString(Path.of("target", "runtime.classpath")).strip();
    for (String entry : runtime.split(File.pathSeparator)) {
      Path jar = Path.of(entry);
      jars.add(jar.endsWith("client" + SUFFIX) ? 0 : jars.size(), jar);
    }
    jars.add(Path.of("target", "cli" + SUFFIX));
    jars.add(Path.of("..", "..", "clients", "testcontainers", "target", "testcontainers" + SUFFIX));
    assertThat(jars).allSatisfy(jar -> assertThat(jar).isRegularFile());
    assertThat(jars.getFirst()).hasFileName("client" + SUFFIX);
    return jars;
  }

  private static URLClassLoader loader(List<Path> jars, ClassLoader parent) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Path jar : jars) {
      urls.add(jar.toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), parent);
  }
}
