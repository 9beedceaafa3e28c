package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.Tls;
import io.micrometer.common.util.StringUtils;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.w3c.dom.NodeList;

/// Checks the jar and the POM that applications get. Maven runs it after packaging, which is why
/// its name does not end in `Test`.
class PackagedClientCheck {
  private static final int JAVA_17 = 61;
  private static final Path JAR =
      Path.of(Objects.requireNonNull(System.getProperty("halcyon.client.jar")));

  @Test
  void noClassNeedsMoreThanJava17() throws IOException {
    try (ZipFile jar = new ZipFile(JAR.toFile())) {
      List<? extends ZipEntry> classes =
          jar.stream().filter(entry -> entry.getName().endsWith(".class")).toList();
      assertThat(classes).isNotEmpty();
      for (ZipEntry entry : classes) {
        try (DataInputStream in = new DataInputStream(jar.getInputStream(entry))) {
          in.skipNBytes(6); // magic number, minor version
          assertThat(in.readUnsignedShort()).as(entry.getName()).isLessThanOrEqualTo(JAVA_17);
        }
      }
    }
  }

  @Test
  void everyLibraryInsideIsRelocated() throws IOException {
    try (ZipFile jar = new ZipFile(JAR.toFile())) {
      assertThat(jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName))
          .filteredOn(name -> name.endsWith(".class") || name.startsWith("META-INF/services/"))
          .isNotEmpty()
          .allMatch(name ->
              name.matches("io/halcyon/(client/|core/|rpc/tls/|rpc/Endpoints\\.).*")
                  || name.startsWith("META-INF/services/io.halcyon.client.shaded."));
    }
  }

  @Test
  void applicationsInheritOnlyLoggingAndAnnotations() throws Exception {
    List<String> inherited = new ArrayList<>(dependencies("dependency-reduced-pom.xml"));
    inherited.addAll(dependencies("../../pom.xml"));
    assertThat(inherited).containsOnly("slf4j-api", "jspecify");
  }

  @Test
  void theJarWorksWithNothingButSlf4j() throws Exception {
    URL[] classPath = {JAR.toUri().toURL(), jarOf(Logger.class)};
    try (EventLoops loops = EventLoops.start(1);
        FakeRouter router = new FakeRouter(loops, new FakeStore());
        URLClassLoader loader =
            new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader())) {
      Class<?> type = loader.loadClass(HalcyonClient.class.getName());
      Object addresses = new String[] {router.address()};
      try (var client =
          (AutoCloseable) type.getMethod("connect", String[].class).invoke(null, addresses)) {
        type.getMethod("put", String.class, String.class).invoke(client, "greeting", "hello");
      }
      // Frameworks inspect these by reflection, which must not need Micrometer.
      for (Class<?> api : List.of(HalcyonClient.class, ClientBuilder.class, SqlClient.class)) {
        assertThat(loader.loadClass(api.getName()).getDeclaredMethods()).isNotEmpty();
      }
      // These name types of gRPC and Netty that are absent, and must load all the same.
      for (Class<?> shared : List.of(Tls.class, Login.class)) {
        assertThat(Class.forName(shared.getName(), true, loader).getClassLoader()).isSameAs(loader);
      }
      try (HalcyonClient client = HalcyonClient.connect(router.address())) {
        assertThat(client.get("greeting").map(Entry::text)).contains("hello");
      }
    }
  }

  @Test
  void theJarReportsToTheApplicationsMicrometer() throws Exception {
    URL[] classPath = {
      JAR.toUri().toURL(), jarOf(Logger.class), jarOf(MeterRegistry.class), jarOf(StringUtils.class)
    };
    try (EventLoops loops = EventLoops.start(1);
        FakeRouter router = new FakeRouter(loops, new FakeStore());
        URLClassLoader loader =
            new URLClassLoader(classPath, ClassLoader.getPlatformClassLoader())) {
      Class<?> type = loader.loadClass(HalcyonClient.class.getName());
      Class<?> metrics = loader.loadClass(ClientMetrics.class.getName());
      Object registry =
          loader.loadClass(SimpleMeterRegistry.class.getName()).getConstructor().newInstance();
      Object addresses = new String[] {router.address()};
      try (var client =
          (AutoCloseable) type.getMethod("connect", String[].class).invoke(null, addresses)) {
        metrics
            .getMethod("bindTo", loader.loadClass(MeterRegistry.class.getName()))
            .invoke(
                metrics.getConstructor(type, String[].class).newInstance(client, new String[0]),
                registry);
        assertThat(registry.getClass().getMethod("getMetersAsString").invoke(registry))
            .asString()
            .contains("halcyon.client.sql.sessions");
      }
    }
  }

  private static URL jarOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource().getLocation();
  }

  private static List<String> dependencies(String pom) throws Exception {
    NodeList names =
        (NodeList)
            XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                    "/project/dependencies/dependency[not(scope = 'test' or optional = 'true')]/artifactId",
                    DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(Path.of(pom).toFile()),
                    XPathConstants.NODESET);
    List<String> found = new ArrayList<>();
    for (int i = 0; i < names.getLength(); i++) {
      found.add(names.item(i).getTextContent());
    }
    return found;
  }
}
