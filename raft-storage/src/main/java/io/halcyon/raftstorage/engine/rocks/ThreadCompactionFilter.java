package io.halcyon.raftstorage.engine.rocks;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractCompactionFilter;
import org.rocksdb.AbstractCompactionFilterFactory;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;

/// A compaction filter in Java, for the compactions that run on the calling thread.
///
/// RocksDB's Java interface accepts only native filters. Its C interface, which the same library
/// exports except on Windows, makes one from function pointers. RocksDB's own threads get no
/// filter: an upcall would attach them to the JVM permanently, and the process would hang when it
/// joins them at exit.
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
    return Native.CREATE != null;
  }

  /// Runs a compaction with a filter. If the filter throws, the remaining records are kept, and the
  /// exception is the cause of one that is thrown at the end.
  public static List<String> run(Decision decision, Compaction compaction) throws RocksDBException {
    Call call = new Call(decision);
    CURRENT.set(call);
    try {
      List<String> written = compaction.run();
      if (call.thrown != null || !call.installed) {
        throw new IllegalStateException("the compaction was not filtered", call.thrown);
      }
      return written;
    } finally {
      CURRENT.remove();
    }
  }

  /// Returns the factory for the options of every column family. It is never closed.
  static AbstractCompactionFilterFactory<?> factory() {
    return Factory.INSTANCE;
  }

  private static final class Call {
    private final Decision decision;
    private final byte[] head = new byte[Long.BYTES];
    private byte[] key = new byte[256];
    private boolean installed;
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

  /// RocksDB owns the native object, and takes the address 0 for no filter.
  private static final class Filter extends AbstractCompactionFilter<Slice> {
    Filter(long address) {
      super(address);
    }
  }

  private static final class Factory extends AbstractCompactionFilterFactory<Filter> {
    static final Factory INSTANCE = new Factory();

    @Override
    public Filter createCompactionFilter(AbstractCompactionFilter.Context context) {
      Call call = CURRENT.get();
      if (call == null) {
        return new Filter(0);
      }
      try {
        long address = (long) Objects.requireNonNull(Native.CREATE).invokeExact();
        call.installed = true;
        return new Filter(address);
      } catch (Throwable e) {
        call.thrown = e;
        return new Filter(0);
      }
    }

    @Override
    public String name() {
      return NAME;
    }
  }

  /// The functions that RocksDB calls. Pointers are passed as numbers, which allocates nothing.
  @SuppressWarnings({"UnusedMethod", "UnusedVariable"}) // called from C, with C's signatures
  private static final class Native {
    static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
    static final MemorySegment C_NAME = Arena.global().allocateFrom(NAME);

    /// Creates a native filter and returns its address; null if the platform has no such function.
    static final @Nullable MethodHandle CREATE = link();

    private static @Nullable MethodHandle link() {
      var symbol = SymbolLookup.loaderLookup().find("rocksdb_compactionfilter_create");
      if (symbol.isEmpty() || ADDRESS.byteSize() != Long.BYTES) {
        return null;
      }
      var filter =
          FunctionDescriptor.of(
              JAVA_BYTE, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG,
              JAVA_LONG, JAVA_LONG);
      return MethodHandles.insertArguments(
          Linker.nativeLinker()
              .downcallHandle(
                  symbol.get(),
                  FunctionDescriptor.of(JAVA_LONG, ADDRESS, ADDRESS, ADDRESS, ADDRESS)),
          0,
          MemorySegment.NULL,
          upcall("destroy", FunctionDescriptor.ofVoid(JAVA_LONG)),
          upcall("filter", filter),
          upcall("name", FunctionDescriptor.of(JAVA_LONG, JAVA_LONG)));
    }

    private static MemorySegment upcall(String method, FunctionDescriptor type) {
      try {
        MethodHandle target =
            MethodHandles.lookup().findStatic(Native.class, method, type.toMethodType());
        return Linker.nativeLinker().upcallStub(target, type, Arena.global());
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

    private static void destroy(long state) {}
  }
}
