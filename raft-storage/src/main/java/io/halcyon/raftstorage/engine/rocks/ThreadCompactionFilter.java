package io.halcyon.raftstorage.engine.rocks;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;

/// A compaction filter in Java, for the compactions that run on the calling thread.
///
/// RocksDB's Java interface accepts only native filters. Its C interface, which the same library
/// exports except on Windows, makes one from function pointers.
///
/// RocksDB's own threads must never call Java, not even to learn that they get no filter: one that
/// attaches to an exiting JVM blocks, and the process hangs when it joins that thread. So the
/// filter factory is the C function `pthread_getspecific`, which returns what the thread has
/// stored, or null.
///
/// Thread-safe.
@SuppressWarnings("restricted")
public final class ThreadCompactionFilter {
  private static final String NAME = "halcyon";
  private static final ThreadLocal<@Nullable Call> CURRENT = new ThreadLocal<>();

  /// Decides about the newest record of each key. RocksDB ignores snapshots when it drops one.
  public interface Decision {
    /// The arrays are reused for the next record.
    ///
    /// @param head the first eight bytes of the value, as far as it has them
    boolean drops(byte[] key, int keyLength, byte[] head, long valueLength);
  }

  /// A compaction on the calling thread, which returns the names of its output files.
  public interface Compaction {
    List<String> run() throws RocksDBException;
  }

  private ThreadCompactionFilter() {}

  /// Returns whether {@link #run} works on this platform. RocksDB's library must be loaded.
  public static boolean isSupported() {
    return Native.INSTANCE != null;
  }

  /// Runs a compaction with a filter, on a platform thread. If the filter throws, the remaining
  /// records are kept, and the exception is the cause of one that is thrown at the end.
  public static List<String> run(Decision decision, Compaction compaction) throws RocksDBException {
    if (Thread.currentThread().isVirtual()) {
      throw new IllegalStateException("a virtual thread has no thread-specific data in C");
    }
    Native functions = Objects.requireNonNull(Native.INSTANCE);
    Call call = new Call(decision);
    long filter = functions.newFilter();
    CURRENT.set(call);
    try {
      functions.setFilterOfThread(filter);
      List<String> written = compaction.run();
      if (call.thrown != null || !call.destroyed) {
        throw new IllegalStateException("the compaction was not filtered", call.thrown);
      }
      return written;
    } finally {
      // RocksDB destroys the filter only if it has asked for it.
      if (!call.destroyed) {
        functions.destroyFilter(filter);
      }
      CURRENT.remove();
    }
  }

  /// Sets the filter factory of a column family, if the platform supports it.
  static void install(Options options) {
    if (Native.INSTANCE != null) {
      Native.INSTANCE.setFactory(options);
    }
  }

  private static final class Call {
    private final Decision decision;
    private final byte[] head = new byte[Long.BYTES];
    private byte[] key = new byte[256];
    private boolean destroyed;
    private @Nullable Throwable thrown;

    Call(Decision decision) {
      this.decision = decision;
    }

    boolean drops(long keyAddress, int keyLength, long valueAddress, long valueLength) {
      if (keyLength > key.length) {
        key = new byte[2 * keyLength];
      }
      MemorySegment.copy(Native.MEMORY, JAVA_BYTE, keyAddress, key, 0, keyLength);
      int headLength = (int) Math.min(head.length, valueLength);
      MemorySegment.copy(Native.MEMORY, JAVA_BYTE, valueAddress, head, 0, headLength);
      return decision.drops(key, keyLength, head, valueLength);
    }
  }

  /// Calls to and from C. Pointers are passed as numbers, which allocates nothing.
  @SuppressWarnings({"UnusedMethod", "UnusedVariable"}) // called from C, with C's signatures
  private static final class Native {
    static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
    static final MemorySegment C_NAME = Arena.global().allocateFrom(NAME);

    /// Null if the platform lacks the functions.
    static final @Nullable Native INSTANCE =
        ADDRESS.byteSize() == Long.BYTES
                && Stream.of("rocksdb_compactionfilter_create", "pthread_getspecific")
                    .allMatch(function -> find(function).isPresent())
            ? new Native()
            : null;

    private final long filter =
        upcall(
            "filter",
            FunctionDescriptor.of(
                JAVA_BYTE, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
                JAVA_LONG, JAVA_LONG, JAVA_LONG));
    private final long destroy = upcall("destroy", FunctionDescriptor.ofVoid(JAVA_LONG));
    private final long name = upcall("name", FunctionDescriptor.of(JAVA_LONG, JAVA_LONG));
    private final long threadKey = newThreadKey();

    long newFilter() {
      return downcall("rocksdb_compactionfilter_create", 0, destroy, filter, name);
    }

    void destroyFilter(long address) {
      var _ = downcall("rocksdb_compactionfilter_destroy", address);
    }

    void setFilterOfThread(long address) {
      requireSuccess("pthread_setspecific", threadKey, address);
    }

    /// The options own the factory. Its destructor may run on any thread and has nothing to free,
    /// so it is the same C function.
    void setFactory(Options options) {
      long ofThread = find("pthread_getspecific").orElseThrow().address();
      long factory =
          downcall("rocksdb_compactionfilterfactory_create", threadKey, ofThread, ofThread, name);
      var _ =
          downcall(
              "rocksdb_options_set_compaction_filter_factory", options.getNativeHandle(), factory);
    }

    /// A key has four or eight bytes.
    private static long newThreadKey() {
      MemorySegment key = Arena.global().allocate(JAVA_LONG);
      requireSuccess("pthread_key_create", key.address(), 0);
      return key.get(JAVA_INT, 0);
    }

    private static Optional<MemorySegment> find(String function) {
      return SymbolLookup.loaderLookup().or(Linker.nativeLinker().defaultLookup()).find(function);
    }

    private static void requireSuccess(String function, long... arguments) {
      int error = (int) downcall(function, arguments);
      if (error != 0) {
        throw new IllegalStateException(function + " has failed with error " + error);
      }
    }

    /// Calls a function whose arguments and result, if any, are passed in integer registers.
    private static long downcall(String function, long... arguments) {
      var layouts = new MemoryLayout[arguments.length];
      Arrays.fill(layouts, JAVA_LONG);
      MethodHandle handle =
          Linker.nativeLinker()
              .downcallHandle(FunctionDescriptor.of(JAVA_LONG, layouts))
              .asSpreader(long[].class, arguments.length);
      try {
        return (long) handle.invokeExact(find(function).orElseThrow(), arguments);
      } catch (RuntimeException | Error e) {
        throw e;
      } catch (Throwable e) {
        throw new LinkageError("cannot call " + function, e);
      }
    }

    private static long upcall(String method, FunctionDescriptor type) {
      try {
        MethodHandle target =
            MethodHandles.lookup().findStatic(Native.class, method, type.toMethodType());
        return Linker.nativeLinker().upcallStub(target, type, Arena.global()).address();
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("no function " + method, e);
      }
    }

    private static byte filter(
        long state,
        int level,
        long key,
        long keyLength,
        long value,
        long valueLength,
        long newValue,
        long newValueLength,
        long valueChanged) {
      Call call = CURRENT.get();
      if (call == null || call.thrown != null) {
        return 0;
      }
      try {
        return (byte) (call.drops(key, (int) keyLength, value, valueLength) ? 1 : 0);
      } catch (Throwable e) {
        // An exception that left an upcall would end the process.
        call.thrown = e;
        return 0;
      }
    }

    private static long name(long state) {
      return C_NAME.address();
    }

    /// Withdraws the filter, so that RocksDB cannot be given it again.
    private static void destroy(long state) {
      Objects.requireNonNull(CURRENT.get()).destroyed = true;
      Objects.requireNonNull(INSTANCE).setFilterOfThread(0);
    }
  }
}
