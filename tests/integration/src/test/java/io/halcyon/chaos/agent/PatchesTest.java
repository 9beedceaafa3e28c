package io.halcyon.chaos.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeTransform;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// The agent names Halcyon's classes and methods in strings, which the compiler does not check. The
/// test is in this module because the agent's own does not depend on the servers.
class PatchesTest {
  static List<Arguments> patchedMethods() {
    List<Arguments> methods = new ArrayList<>();
    new Patches(EnumSet.allOf(InjectedDefect.class))
        .byClass()
        .forEach((type, patch) -> {
          if (type.startsWith("io/halcyon/")) {
            patch.methods().forEach(name -> methods.add(Arguments.of(type, name, patch.change())));
          }
        });
    return methods;
  }

  @ParameterizedTest(name = "{0} {1}")
  @MethodSource("patchedMethods")
  void aPatchChangesItsMethodIntoValidCode(String type, String method, CodeTransform change)
      throws IOException {
    byte[] original;
    try (InputStream in = PatchesTest.class.getResourceAsStream("/" + type + ".class")) {
      original = Objects.requireNonNull(in, "there is no class " + type).readAllBytes();
    }

    byte[] patched = transform(original, method, change);

    // Rebuilding a method can change its bytes even if the patch finds nothing.
    byte[] rebuilt = transform(original, method, CodeBuilder::with);
    assertThat(Arrays.equals(patched, rebuilt)).as("the patch finds nothing to change").isFalse();
    assertThat(ClassFile.of().verify(patched)).isEmpty();
  }

  private static byte[] transform(byte[] bytes, String method, CodeTransform change) {
    ClassFile classes = ClassFile.of();
    return classes.transformClass(
        classes.parse(bytes),
        ClassTransform.transformingMethodBodies(
            each -> each.methodName().equalsString(method), change));
  }
}
