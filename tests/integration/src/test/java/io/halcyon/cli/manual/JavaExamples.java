package io.halcyon.cli.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.halcyon.cli.manual.Page.Block;
import io.halcyon.client.HalcyonClient;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Compiles each `java` block of a page as the body of a method, and runs it.
///
/// The generated source keeps the page's line numbers.
final class JavaExamples {
  private static final String IMPORTS =
      Stream.of(
              "io.halcyon.client",
              "io.halcyon.core.failure",
              "io.halcyon.core.hlc",
              "io.halcyon.rpc.tls",
              "io.halcyon.testkit",
              "java.time",
              "java.util",
              "java.util.concurrent",
              "org.junit.jupiter.api")
          .map(name -> "import " + name + ".*;")
          .collect(
              joining(
                  "",
                  "",
                  "import java.nio.file.Path; import static org.junit.jupiter.api.Assertions.*;"));
  private static final Pattern OWN_CONNECTION =
      Pattern.compile("HalcyonClient\\s*\\.(connect|builder)\\(|DriverManager");

  private final HalcyonClient client;
  private final Path directory;

  JavaExamples(HalcyonClient client, Path directory) {
    this.client = client;
    this.directory = directory;
  }

  /// Returns the compiler's errors or, if there are none, what the blocks threw.
  List<String> run(Page page) throws IOException, ReflectiveOperationException {
    List<Block> blocks = page.blocks("java", "java compile-only");
    if (blocks.isEmpty()) {
      return List.of();
    }
    Path classes = Files.createTempDirectory(directory, "java");
    List<String> problems = compile(page, blocks, classes);
    if (!problems.isEmpty()) {
      return problems;
    }
    URL[] classPath = {classes.toUri().toURL()};
    try (var loader = new URLClassLoader(classPath, getClass().getClassLoader())) {
      for (Block block : page.blocks("java")) {
        if (OWN_CONNECTION.matcher(block.text()).find()) {
          problems.add(page.at(block.start(), "opens its own connection: mark it compile-only"));
          continue;
        }
        try {
          loader.loadClass(name(block)).getMethod("run", HalcyonClient.class).invoke(null, client);
        } catch (InvocationTargetException e) {
          Throwable thrown = e.getTargetException();
          problems.add(page.at(line(thrown, block), thrown.toString()));
        }
      }
    }
    return problems;
  }

  private static List<String> compile(Page page, List<Block> blocks, Path classes)
      throws IOException {
    List<Path> sources = new ArrayList<>();
    for (Block block : blocks) {
      sources.add(Files.writeString(classes.resolve(name(block) + ".java"), source(block)));
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    var diagnostics = new DiagnosticCollector<JavaFileObject>();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      List<String> options = List.of("-proc:none", "-d", classes.toString());
      compiler
          .getTask(
              null, files, diagnostics, options, null, files.getJavaFileObjectsFromPaths(sources))
          .call();
    }
    List<String> problems = new ArrayList<>();
    for (Diagnostic<?> each : diagnostics.getDiagnostics()) {
      if (each.getKind() == Diagnostic.Kind.ERROR) {
        problems.add(page.at(each.getLineNumber(), each.getMessage(Locale.ROOT)));
      }
    }
    return problems;
  }

  private static String source(Block block) {
    return IMPORTS
        + block.lines().stream().filter(line -> line.startsWith("import ")).collect(joining())
        + "public class %s { public static void run(HalcyonClient client) throws Exception {"
            .formatted(name(block))
        + "\n".repeat(block.start())
        + block.text().replaceAll("(?m)^import .*", "")
        + "\n}}";
  }

  private static String name(Block block) {
    return "Example" + block.start();
  }

  private static int line(Throwable thrown, Block block) {
    return Arrays.stream(thrown.getStackTrace())
        .filter(frame -> frame.getClassName().equals(name(block)))
        .mapToInt(StackTraceElement::getLineNumber)
        .findFirst()
        .orElse(block.start());
  }
}
