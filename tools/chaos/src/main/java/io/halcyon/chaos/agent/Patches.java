package io.halcyon.chaos.agent;

import java.io.File;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.security.ProtectionDomain;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Instruments classes as they are loaded: their calls to the clock, disk and log, and the
/// safeguards that an {@link InjectedDefect} disables.
///
/// A patch that finds nothing to change terminates the process, because the code has changed and a
/// run would prove nothing.
final class Patches implements ClassFileTransformer {
  private static final ClassDesc HOOKS = Hooks.class.describeConstable().orElseThrow();
  private static final ClassDesc CHANNEL = FileChannel.class.describeConstable().orElseThrow();
  private static final MethodTypeDesc SHOWN =
      MethodTypeDesc.of(ConstantDescs.CD_long, ConstantDescs.CD_long);
  private static final MethodTypeDesc FORCE =
      MethodTypeDesc.of(ConstantDescs.CD_void, CHANNEL, ConstantDescs.CD_boolean);
  private static final MethodTypeDesc OPEN =
      MethodTypeDesc.of(
          CHANNEL,
          File.class.describeConstable().orElseThrow(),
          OpenOption[].class.describeConstable().orElseThrow());

  /// Referenced by name: loading Ratis's classes here would prevent them from being patched.
  private static final String LATE_ENTRIES = "io.halcyon.chaos.agent.LateEntries";

  private static final MethodTypeDesc SUBMIT =
      MethodTypeDesc.of(
          ClassDesc.of("java.util.concurrent.CompletableFuture"),
          ClassDesc.of("org.apache.ratis.protocol.RaftClientAsynchronousProtocol"),
          ClassDesc.of("org.apache.ratis.protocol.RaftClientRequest"));

  private static final int USELESS = 70;

  /// By the classes' internal names.
  private final Map<String, Patch> patches = new LinkedHashMap<>();

  Patches(Set<InjectedDefect> defects) {
    add("io/halcyon/core/hlc/SystemClock", Patches::showClock, "millis", "wallMicros");
    add(
        "org/apache/ratis/server/raftlog/segmented/BufferedWriteChannel",
        Patches::redirectFile,
        "open",
        "flush",
        "fileChannelForce");
    add("io/halcyon/raftstorage/ratis/RatisLog", Patches::holdEntries, "append");
    defects.forEach(this::plant);
  }

  private void plant(InjectedDefect defect) {
    switch (defect) {
      case FLOOR ->
          add(
              "io/halcyon/node/floor/FloorKeeper",
              new Replacement(code -> code.iconst_1().ireturn()),
              "passed");
      case INVALIDATION ->
          add(
              "io/halcyon/raftstorage/engine/cache/CachedRuns",
              new Replacement(CodeBuilder::return_),
              "changing");
      case LEASES ->
          add(
              "io/halcyon/sql/catalog/store/LeaseStore",
              new Replacement(Patches::returnEmptyList),
              "leasesReadingVersion");
      case PACE ->
          add(
              "io/halcyon/node/system/SlowNodes",
              new Replacement(code -> code.aload(1).areturn()),
              "judged");
      case REFRESH ->
          add(
              "io/halcyon/txn/coordinator/ReadSet",
              new Replacement(Patches::returnEmptyMap),
              "checks");
      case TERM -> {
        add(
            "io/halcyon/raftstorage/ratis/ShardStateMachine",
            Patches::findTermsEqual,
            "preAppendTransaction",
            "apply");
        add("io/halcyon/raftstorage/engine/write/StoreWriter", Patches::takeTermOfLog, "apply");
      }
      // Hooks.force skips the fsync. A disk that loses the log also loses how far it was synced.
      case FSYNC ->
          add(
              "io/halcyon/raftstorage/ratis/files/SyncMark",
              new Replacement(CodeBuilder::return_),
              "write");
    }
  }

  private void add(String name, CodeTransform change, String... methods) {
    patches.put(name, new Patch(Set.of(methods), change));
  }

  /// Returns the patches by their classes' internal names.
  Map<String, Patch> byClass() {
    return Map.copyOf(patches);
  }

  /// Loads the patched classes and then unregisters the transformer. While a transformer is
  /// registered, the JVM reads each class from its jar instead of its archive, which delays a
  /// server's start considerably.
  void apply(Instrumentation instrumentation) throws ClassNotFoundException {
    instrumentation.addTransformer(this);
    for (String name : patches.keySet()) {
      Class.forName(name.replace('/', '.'), false, Patches.class.getClassLoader());
    }
    instrumentation.removeTransformer(this);
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      String name,
      @Nullable Class<?> redefined,
      ProtectionDomain domain,
      byte[] bytes) {
    Patch patch = patches.get(name);
    return patch == null ? null : patched(bytes, name, patch);
  }

  private static void returnEmptyMap(CodeBuilder code) {
    code.invokestatic(ConstantDescs.CD_Map, "of", MethodTypeDesc.of(ConstantDescs.CD_Map), true)
        .areturn();
  }

  private static void returnEmptyList(CodeBuilder code) {
    code.invokestatic(ConstantDescs.CD_List, "of", MethodTypeDesc.of(ConstantDescs.CD_List), true)
        .areturn();
  }

  private static byte[] patched(byte[] bytes, String name, Patch patch) {
    try {
      byte[] after = patch.applyTo(bytes);
      if (after != null) {
        return after;
      }
      System.err.println("ERROR the agent finds nothing to change in " + name);
    } catch (RuntimeException e) {
      // The JVM would continue with the unpatched class.
      System.err.println("ERROR the agent cannot change " + name + ": " + e);
    }
    Runtime.getRuntime().halt(USELESS);
    return bytes;
  }

  private static void showClock(CodeBuilder code, CodeElement element) {
    code.with(element);
    if (calls(element, "currentTimeMillis")) {
      code.invokestatic(HOOKS, "shown", SHOWN);
    } else if (calls(element, "between")) {
      code.invokestatic(HOOKS, "shownMicros", SHOWN);
    }
  }

  private static void redirectFile(CodeBuilder code, CodeElement element) {
    if (calls(element, "force")) {
      code.invokestatic(HOOKS, "force", FORCE);
    } else if (calls(element, "newFileChannel")) {
      code.invokestatic(HOOKS, "open", OPEN);
    } else {
      code.with(element);
    }
  }

  private static void holdEntries(CodeBuilder code, CodeElement element) {
    if (calls(element, "submitClientRequestAsync")) {
      code.invokestatic(ClassDesc.of(LATE_ENTRIES), "submit", SUBMIT);
    } else {
      code.with(element);
    }
  }

  private static boolean calls(CodeElement element, String method) {
    return element instanceof InvokeInstruction call && call.name().equalsString(method);
  }

  /// The only numbers that are compared there are terms.
  private static void findTermsEqual(CodeBuilder code, CodeElement element) {
    if (element instanceof OperatorInstruction operator && operator.opcode() == Opcode.LCMP) {
      code.pop2().pop2().iconst_0();
    } else {
      code.with(element);
    }
  }

  /// The store checks once more; the term that the log gives the entry is the first parameter.
  private static void takeTermOfLog(CodeBuilder code, CodeElement element) {
    if (calls(element, "evaluatedTerm")) {
      code.pop().lload(code.parameterSlot(0));
    } else {
      code.with(element);
    }
  }

  private record Replacement(Consumer<CodeBuilder> body) implements CodeTransform {
    @Override
    public void accept(CodeBuilder code, CodeElement element) {
      // The original body is dropped.
    }

    @Override
    public void atEnd(CodeBuilder code) {
      body.accept(code);
    }
  }
}
