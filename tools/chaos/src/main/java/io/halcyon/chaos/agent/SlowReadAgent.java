package io.halcyon.chaos.agent;

import java.io.IOException;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The node's side of {@link SlowReads}: delays each RocksDB get, multi-get and new iterator that
/// is allowed to read the disk. Unlike {@link ServerAgent}, it patches no class of Halcyon, so it
/// treats all builds alike.
public final class SlowReadAgent implements ClassFileTransformer {
  private static final String ROCKS = "org/rocksdb/RocksDB";
  private static final ClassDesc OPTIONS = ClassDesc.of("org.rocksdb.ReadOptions");
  private static final ClassDesc TIER = ClassDesc.of("org.rocksdb.ReadTier");
  private static final Set<String> READS =
      Set.of("get", "multiGetAsList", "multiGetByteBuffers", "newIterator", "newIterators");

  /// A native sleep holds a virtual thread's carrier, as a disk read does. Parking would free it.
  @SuppressWarnings("restricted")
  private static final MethodHandle USLEEP =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("usleep"),
              FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT));

  private static volatile @Nullable SlowReads controls;

  private SlowReadAgent() {}

  /// @param file that is shared with {@link SlowReads}
  public static void premain(String file, Instrumentation instrumentation)
      throws IOException, ClassNotFoundException {
    controls = new SlowReads(Path.of(file));
    SlowReadAgent agent = new SlowReadAgent();
    instrumentation.addTransformer(agent);
    Class.forName(ROCKS.replace('/', '.'), false, SlowReadAgent.class.getClassLoader());
    instrumentation.removeTransformer(agent);
  }

  /// Called by the patched methods.
  public static void beforeRead(Enum<?> tier) throws Throwable {
    SlowReads set = controls;
    if (set != null && set.delayMicros() > 0 && !tier.name().equals("BLOCK_CACHE_TIER")) {
      set.countDelayedRead();
      USLEEP.invokeExact((int) set.delayMicros());
    }
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      String name,
      @Nullable Class<?> redefined,
      ProtectionDomain domain,
      byte[] bytes) {
    return ROCKS.equals(name)
        ? ClassFile.of().transformClass(ClassFile.of().parse(bytes), SlowReadAgent::patch)
        : null;
  }

  private static void patch(ClassBuilder builder, ClassElement element) {
    if (element instanceof MethodModel method
        && READS.contains(method.methodName().stringValue())
        && method.methodTypeSymbol().parameterList().contains(OPTIONS)) {
      builder.transformMethod(
          method,
          MethodTransform.transformingCode(
              new Delay(method.methodTypeSymbol().parameterList().indexOf(OPTIONS))));
    } else {
      builder.with(element);
    }
  }

  private record Delay(int optionsParameter) implements CodeTransform {
    @Override
    public void atStart(CodeBuilder code) {
      code.aload(code.parameterSlot(optionsParameter))
          .invokevirtual(OPTIONS, "readTier", MethodTypeDesc.of(TIER))
          .invokestatic(
              ClassDesc.of(SlowReadAgent.class.getName()),
              "beforeRead",
              MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_Enum));
    }

    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      code.with(element);
    }
  }
}
