package io.halcyon.chaos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The agent names Halcyon's classes and methods in strings, which the compiler does not check. The
/// test is in this module because the agent's own does not depend on the servers.
@Tag("smoke")
class PatchesTest {
  /// Each method of a Halcyon class by itself, and each class of a library as a whole.
  static List<Arguments> patches() {
    List<Arguments> all = new ArrayList<>();
    new Patches(EnumSet.allOf(InjectedDefect.class))
        .byClass()
        .forEach((type, patch) -> {
          if (type.startsWith("io/halcyon/")) {
            for (String method : patch.methods()) {
              all.add(Arguments.of(type, new Patch(Set.of(method), patch.change())));
            }
          } else {
            all.add(Arguments.of(type, patch));
          }
        });
    return all;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("patches")
  void aPatchFindsItsCodeAndLeavesItValid(String type, Patch patch) throws IOException {
    byte[] patched =
        Objects.requireNonNull(
            patch.applyTo(classFile(type)), () -> "nothing to change in " + patch.methods());

    assertThat(ClassFile.of().verify(patched)).isEmpty();
  }

  @Test
  void aPatchThatKeepsEveryInstructionFindsNothing() throws IOException {
    var patch = new Patch(Set.of("propose"), CodeBuilder::with);

    assertThat(patch.applyTo(classFile("io/halcyon/raftstorage/ratis/RatisLog"))).isNull();
  }

  private static byte[] classFile(String type) throws IOException {
    try (InputStream in = PatchesTest.class.getResourceAsStream("/" + type + ".class")) {
      return Objects.requireNonNull(in, "there is no class " + type).readAllBytes();
    }
  }
}
