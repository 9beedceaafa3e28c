package io.halcyon.cli.server;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends a process whose stores may still be open.
///
/// Even `Runtime.halt` runs the destructors of native libraries. RocksDB's wait for its threads
/// without a time limit, and free what other threads still use. C's `_exit` runs none.
final class ImmediateExit {
  private static final Logger log = LoggerFactory.getLogger(ImmediateExit.class);

  private ImmediateExit() {}

  /// Does not return.
  @SuppressWarnings("restricted")
  static void with(int code) {
    try {
      Linker linker = Linker.nativeLinker();
      MemorySegment exit = linker.defaultLookup().findOrThrow("_exit");
      linker
          .downcallHandle(exit, FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT))
          .invokeExact(code);
    } catch (Throwable e) {
      log.atWarn().setCause(e).log("_exit is not available; the exit may wait for RocksDB");
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }
}
