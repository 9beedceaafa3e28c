package io.halcyon.chaos.agent;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeTransform;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A change to some methods of one class.
public record Patch(Set<String> methods, CodeTransform change) {
  /// Returns the patched class file, or null if there is nothing to change.
  public byte @Nullable [] applyTo(byte[] bytes) {
    byte[] patched = transform(bytes, change);
    // Rebuilding a method can change its bytes even if its code stays the same.
    return Arrays.equals(patched, transform(bytes, CodeBuilder::with)) ? null : patched;
  }

  private byte[] transform(byte[] bytes, CodeTransform code) {
    ClassFile classes = ClassFile.of();
    return classes.transformClass(
        classes.parse(bytes),
        ClassTransform.transformingMethodBodies(
            method -> methods.contains(method.methodName().stringValue()), code));
  }
}
