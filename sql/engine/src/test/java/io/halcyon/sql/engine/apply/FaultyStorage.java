package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// In-memory storage that validates the reads of a job's fence, and fails the commits that store a
/// subscription's state. It detects no conflicts between rows, so only the fence keeps two attempts
/// apart. Threads other than its creator get plain transactions.
final class FaultyStorage {
  private static final int FAULT_PERCENT = 8;

  /// The methods of {@link Storage} that begin their transactions through its other methods.
  private static final Set<String> DERIVED = Set.of("transact", "update", "readSnapshot");

  /// The attempt of a job for which a transaction runs.
  interface Attempt {
    /// Runs after the transaction's reads, and before its commit.
    void beforeCommit();

    void onCommitted();
  }

  final InMemoryStorage keys = new InMemoryStorage();
  private final Thread thread = Thread.currentThread();
  private final RandomGenerator random;
  private final @Nullable ApplyMutation mutation;
  private final Supplier<@Nullable Attempt> attempts;

  // The commits that were answered as ambiguous, and have not arrived yet.
  private final List<Transaction> delayed = new ArrayList<>();

  /// @param attempts returns the attempt that is running
  FaultyStorage(
      RandomGenerator random,
      @Nullable ApplyMutation mutation,
      Supplier<@Nullable Attempt> attempts) {
    this.random = random;
    this.mutation = mutation;
    this.attempts = attempts;
  }

  Storage storage() {
    return proxy(
        Storage.class,
        (self, method, arguments) -> {
          if (DERIVED.contains(method.getName())) {
            return InvocationHandler.invokeDefault(self, method, arguments);
          }
          Object result = forward(keys, method, arguments);
          Attempt attempt = Thread.currentThread().equals(thread) ? attempts.get() : null;
          return attempt != null && result instanceof StorageTransaction begun
              ? proxy(StorageTransaction.class, new Transaction(begun, attempt))
              : result;
        });
  }

  /// Lets one delayed commit arrive. Returns false if there is none.
  boolean deliverDelayed() {
    if (delayed.isEmpty()) {
      return false;
    }
    Transaction late = delayed.remove(random.nextInt(delayed.size()));
    if (late.isValid()) {
      late.apply();
    }
    return true;
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static @Nullable Object forward(Object target, Method method, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  private static boolean isIn(CatalogIndex index, byte[] key) {
    byte[] prefix = index.key().toBytes();
    return Arrays.mismatch(prefix, key) == prefix.length;
  }

  private boolean isValidated(byte[] key) {
    return (isIn(CatalogIndex.JOBS, key) && mutation != ApplyMutation.OWNER_NOT_VALIDATED)
        || (isIn(CatalogIndex.OBJECTS, key) && mutation != ApplyMutation.DEFINITION_NOT_VALIDATED)
        || (isIn(CatalogIndex.SUBSCRIPTION_PROGRESS, key)
            && mutation != ApplyMutation.POSITION_NOT_VALIDATED)
        || (isIn(CatalogIndex.SUBSCRIPTION_TABLES, key)
            && mutation != ApplyMutation.TABLE_NOT_VALIDATED);
  }

  private boolean fails() {
    return random.nextInt(100) < FAULT_PERCENT;
  }

  private final class Transaction implements InvocationHandler {
    private final StorageTransaction inner;
    private final Attempt attempt;
    private final Map<byte[], byte @Nullable []> reads = new TreeMap<>(Arrays::compareUnsigned);

    // The position, if a mutation takes it out of the transaction.
    private final Map<byte[], byte[]> separate = new TreeMap<>(Arrays::compareUnsigned);
    private boolean storesState;

    Transaction(StorageTransaction inner, Attempt attempt) {
      this.inner = inner;
      this.attempt = attempt;
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object[] arguments)
        throws Throwable {
      String name = method.getName();
      if (name.equals("commit") && storesState) {
        commit();
        return 1L;
      }
      if (name.equals("getValidated")
          && arguments[0] instanceof byte[] key
          && isValidated(key)
          && !reads.containsKey(key)) {
        reads.put(key, inner.getValidated(key));
      }
      if (name.equals("put") && arguments[0] instanceof byte[] key) {
        boolean position = isIn(CatalogIndex.SUBSCRIPTION_PROGRESS, key);
        storesState |= position || isIn(CatalogIndex.SUBSCRIPTION_TABLES, key);
        if (position
            && (mutation == ApplyMutation.POSITION_AFTER_ROWS
                || mutation == ApplyMutation.POSITION_BEFORE_ROWS)) {
          separate.put(key, (byte[]) arguments[1]);
          return null;
        }
      }
      return forward(inner, method, arguments);
    }

    private void commit() {
      // The storage cannot merge two changes of the catalog.
      boolean ddl = inner.hasWritten(CatalogStore.versionKey());
      if (!ddl) {
        attempt.beforeCommit();
      }
      if (!isValid() || fails()) {
        throw new HalcyonException(
            new Failure.MustRestart(
                new TxnConflict(TxnConflict.Cause.READ_CHANGED, "", new byte[0], 0, "")));
      }
      if (mutation == ApplyMutation.POSITION_BEFORE_ROWS) {
        separate.forEach(keys::store);
      }
      if (fails()) {
        throw ambiguous("lost");
      }
      if (!ddl && fails()) {
        delayed.add(this);
        throw ambiguous("delayed");
      }
      apply();
      if (fails()) {
        throw ambiguous("applied");
      }
      separate.forEach(keys::store);
    }

    boolean isValid() {
      return reads.entrySet().stream()
          .allMatch(read -> Arrays.equals(read.getValue(), keys.committed().get(read.getKey())));
    }

    void apply() {
      var _ = inner.commit();
      attempt.onCommitted();
    }

    private static HalcyonException ambiguous(String outcome) {
      return new HalcyonException(new Failure.Ambiguous(outcome));
    }
  }
}
