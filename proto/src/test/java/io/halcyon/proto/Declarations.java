package io.halcyon.proto;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.GeneratedFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// What peers and generated code rely on in .proto files, one line for each declaration. A change
/// is compatible if it only adds lines.
///
/// At a release, `tests/architecture/record-release.sh` runs `main` to record them.
final class Declarations {
  private Declarations() {}

  /// @param arguments the directory of the generated classes, and the file to write
  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    Files.write(Path.of(arguments[1]), ofClasses(Path.of(arguments[0])));
  }

  static List<String> ofClasses(Path classes) throws IOException, ReflectiveOperationException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.sorted().toList()) {
        String name =
            classes.relativize(file).toString().replace(file.getFileSystem().getSeparator(), ".");
        if (name.endsWith(".class") && !name.contains("$")) {
          Class<?> type = Class.forName(name.substring(0, name.length() - ".class".length()));
          if (GeneratedFile.class.isAssignableFrom(type)) {
            lines.addAll(of((FileDescriptor) type.getMethod("getDescriptor").invoke(null)));
          }
        }
      }
    }
    return lines;
  }

  static List<String> of(FileDescriptor file) {
    List<String> lines = new ArrayList<>();
    lines.add("file %s in %s".formatted(file.getName(), file.getOptions().getJavaPackage()));
    file.getMessageTypes().forEach(message -> add(message, lines));
    file.getEnumTypes().forEach(type -> add(type, lines));
    file.getServices().stream()
        .flatMap(service -> service.getMethods().stream())
        .forEach(method -> lines.add(line(method)));
    return lines;
  }

  private static void add(Descriptor message, List<String> lines) {
    lines.add("message %s in %s".formatted(message.getFullName(), message.getFile().getName()));
    message.getFields().forEach(field -> lines.add(line(field)));
    message.getNestedTypes().forEach(nested -> add(nested, lines));
    message.getEnumTypes().forEach(nested -> add(nested, lines));
  }

  private static void add(EnumDescriptor type, List<String> lines) {
    type.getValues()
        .forEach(
            value -> lines.add("value %s = %d".formatted(value.getFullName(), value.getNumber())));
  }

  private static String line(FieldDescriptor field) {
    String type =
        switch (field.getType()) {
          case MESSAGE -> field.getMessageType().getFullName();
          case ENUM -> field.getEnumType().getFullName();
          default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    OneofDescriptor choice = field.getRealContainingOneof();
    String label = field.isRepeated() ? "repeated " : field.hasPresence() ? "optional " : "";
    return "field %s = %d: %s%s%s"
        .formatted(
            field.getFullName(),
            field.getNumber(),
            label,
            type,
            choice == null ? "" : " in " + choice.getName());
  }

  private static String line(MethodDescriptor method) {
    return "rpc %s(%s%s) returns (%s%s)"
        .formatted(
            method.getFullName(),
            method.isClientStreaming() ? "stream " : "",
            method.getInputType().getFullName(),
            method.isServerStreaming() ? "stream " : "",
            method.getOutputType().getFullName());
  }
}
