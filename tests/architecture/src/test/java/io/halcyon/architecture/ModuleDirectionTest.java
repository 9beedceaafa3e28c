package io.halcyon.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import io.halcyon.core.testing.Modules;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// docs/internals/code-map.md: the direction in which modules may depend.
class ModuleDirectionTest {
  @Test
  void everyModuleOfTheBuildHasItsRow() throws IOException {
    assertThat(Modules.names(SourceTree.ROOT))
        .containsExactlyInAnyOrderElementsOf(SourceTree.modules());
  }

  @Test
  void theClassesOfEveryModuleThatThisOneNeedsAreThere() {
    assertThat(SourceTree.compiledModules()).containsAll(SourceTree.ALLOWED.keySet());
  }

  @Test
  void modulesDependOnlyInTheirDirection() {
    Set<String> wrong = new TreeSet<>();
    for (String module : SourceTree.ALLOWED.keySet()) {
      Set<String> allowed = SourceTree.visibleFrom(module);
      for (JavaClass type : SourceTree.classesOf(module)) {
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          String target = SourceTree.moduleOf(dependency.getTargetClass());
          if (!target.isEmpty() && !target.equals(module) && !allowed.contains(target)) {
            wrong.add(module + " -> " + target + ": " + dependency.getDescription());
          }
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void allowedDirectionsHaveNoCycle() {
    for (String module : SourceTree.ALLOWED.keySet()) {
      assertThat(SourceTree.visibleFrom(module))
          .as("what %s may use", module)
          .doesNotContain(module);
    }
  }

  /// But for `core.file`, which all that keep files share, and nothing here may use.
  @Test
  void coreAndTheProtocolsDoNoInputOrOutputAndStartNoThreads() {
    String files = "io.halcyon.core.file";
    List<String> banned =
        List.of(
            files,
            "java.net.",
            "java.nio.channels.",
            "java.nio.file.Files",
            "java.io.File",
            "java.lang.Thread",
            "java.util.concurrent.Executor",
            "java.util.concurrent.ScheduledExecutor");
    Set<String> wrong = new TreeSet<>();
    for (String module : List.of("lib/core", "lib/txn")) {
      for (JavaClass type : SourceTree.classesOf(module)) {
        if (type.getPackageName().equals(files)) {
          continue;
        }
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          String target = dependency.getTargetClass().getName();
          if (banned.stream().anyMatch(target::startsWith)) {
            wrong.add(dependency.getDescription());
          }
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  @Test
  void theProtocolsReadNoClock() {
    Set<String> wrong = new TreeSet<>();
    for (JavaClass type : SourceTree.classesOf("lib/txn")) {
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        String target = dependency.getTargetClass().getSimpleName();
        if (target.equals("PhysicalClock")
            || target.equals("SystemClock")
            || target.equals("HlcClock")) {
          wrong.add(dependency.getDescription());
        }
      }
    }
    assertThat(wrong).isEmpty();
  }
}
