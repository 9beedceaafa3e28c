package io.halcyon.cluster.interleaving;

import io.halcyon.chaos.agent.Patch;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// A place in Halcyon's code, and its change.
///
/// @param type the class's name after `io.halcyon.`
/// @param place describes `methods` in a failure
record Site(String type, String place, Predicate<MethodModel> methods, CodeTransform change) {
  static Site in(String type, String method, CodeTransform change) {
    return new Site(type, method, each -> each.methodName().equalsString(method), change);
  }

  static Site atStartOf(String type, String method, Consumer<CodeBuilder> prologue) {
    return in(
        type,
        method,
        new CodeTransform() {
          @Override
          public void atStart(CodeBuilder code) {
            prologue.accept(code);
          }

          @Override
          public void accept(CodeBuilder code, CodeElement element) {
            code.with(element);
          }
        });
  }

  /// Redirects a class's calls of a method to one of [Hooks], whose first parameter is the
  /// receiver.
  static Site calls(String type, Class<?> owner, String method, String hook) {
    Predicate<CodeElement> matches =
        element ->
            element instanceof InvokeInstruction call
                && call.name().equalsString(method)
                && call.owner().asSymbol().equals(descriptor(owner));
    return new Site(
        type,
        "calls of " + owner.getSimpleName() + "." + method,
        each -> each.code().stream().flatMap(CodeModel::elementStream).anyMatch(matches),
        (code, element) -> {
          if (matches.test(element) && element instanceof InvokeInstruction call) {
            MethodTypeDesc signature = call.typeSymbol();
            code.invokestatic(
                descriptor(Hooks.class),
                hook,
                call.opcode() == Opcode.INVOKESTATIC
                    ? signature
                    : signature.insertParameterTypes(0, descriptor(owner)));
          } else {
            code.with(element);
          }
        });
  }

  /// Emits a call of the static method that has this name.
  static CodeBuilder call(CodeBuilder code, Class<?> owner, String name) {
    Method method =
        Arrays.stream(owner.getMethods())
            .filter(each -> each.getName().equals(name))
            .findAny()
            .orElseThrow();
    MethodType signature =
        MethodType.methodType(method.getReturnType(), method.getParameterTypes());
    return code.invokestatic(descriptor(owner), name, signature.describeConstable().orElseThrow());
  }

  private static ClassDesc descriptor(Class<?> type) {
    return type.describeConstable().orElseThrow();
  }

  /// @throws IllegalStateException if there is nothing to change
  byte[] applyTo(byte[] classFile) {
    Set<String> names =
        ClassFile.of().parse(classFile).methods().stream()
            .filter(methods)
            .map(each -> each.methodName().stringValue())
            .collect(Collectors.toSet());
    byte[] patched = new Patch(names, change).applyTo(classFile);
    if (patched == null) {
      throw new IllegalStateException("nothing to change in " + type + ": " + place);
    }
    return patched;
  }
}
