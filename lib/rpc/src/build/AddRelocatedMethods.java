import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Gives each method that has a type of gRPC or Netty in its signature a synthetic copy that uses
/// the client's relocated types. The arguments are class files, which are changed in place.
///
/// `Tls` and `Login` are in the jars of both `rpc` and `client`. Programs compiled against 0.1.0
/// call four of their methods with the plain types, and those compiled against the client of 0.2.0
/// with the relocated ones. A class that links with both needs methods that differ only in their
/// return type, which the JVM allows and Java source cannot declare.
final class AddRelocatedMethods {
  private static final String SHADED = "Lio/halcyon/client/shaded/";

  public static void main(String[] files) throws IOException {
    for (String name : files) {
      Path file = Path.of(name);
      ClassModel type = ClassFile.of().parse(file);
      List<MethodModel> missing =
          type.methods().stream().filter(method -> lacksCopy(type, method)).toList();
      // Maven recompiles other modules after any write.
      if (!missing.isEmpty()) {
        Files.write(file, ClassFile.of().transformClass(type, adding(missing)));
      }
    }
  }

  private static boolean lacksCopy(ClassModel type, MethodModel method) {
    String descriptor = relocated(method.methodType().stringValue());
    return type.methods().stream()
        .noneMatch(other ->
            other.methodName().equals(method.methodName())
                && other.methodType().equalsString(descriptor));
  }

  private static ClassTransform adding(List<MethodModel> methods) {
    return ClassTransform.endHandler(type -> {
      for (MethodModel method : methods) {
        type.withMethodBody(
            method.methodName().stringValue(),
            MethodTypeDesc.ofDescriptor(relocated(method.methodType().stringValue())),
            method.flags().flagsMask() | AccessFlag.SYNTHETIC.mask(),
            code -> method.code().orElseThrow().forEach(element -> copy(element, code)));
      }
    });
  }

  /// The methods have no branches, and reach those libraries only by calling `rpc.security`. So
  /// nothing but calls needs relocating.
  private static void copy(CodeElement element, CodeBuilder code) {
    if (element instanceof InvokeInstruction call) {
      code.invoke(
          call.opcode(),
          ClassDesc.ofDescriptor(relocated(call.owner().asSymbol().descriptorString())),
          call.name().stringValue(),
          MethodTypeDesc.ofDescriptor(relocated(call.type().stringValue())),
          call.isInterface());
    } else if (element instanceof Instruction) {
      code.with(element);
    }
  }

  /// Follows the relocations in clients/java/pom.xml.
  private static String relocated(String descriptor) {
    return descriptor
        .replace("Lio/grpc/", SHADED + "io/grpc/")
        .replace("Lio/netty/", SHADED + "io/netty/")
        .replace("Lio/halcyon/rpc/security/", SHADED + "rpc/security/");
  }
}
