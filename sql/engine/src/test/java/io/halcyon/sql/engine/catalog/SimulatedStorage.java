package io.halcyon.sql.engine.catalog;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.TxnConflict;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.version.Finalization;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.catalog.SimulatedShard.Span;
import io.halcyon.sql.engine.catalog.SimulatedThreads.Host;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// One router's {@link Storage} over a {@link SimulatedShard}, with only the methods that leases,
/// fences and the catalog's rows need. It applies the mutations that concern storage.
final class SimulatedStorage {
  private final SimulatedShard shard;
  private final Host host;
  private final LeaseMutation mutation;
  final Storage storage = proxy(Storage.class, this::onStorageCall);

  /// By index, how long the next commit that writes there takes to leave the router.
  final Map<CatalogIndex, Duration> stallNext = new EnumMap<>(CatalogIndex.class);

  /// By index, how long after its ambiguous failure the next commit that writes there arrives.
  final Map<CatalogIndex, Duration> loseNext = new EnumMap<>(CatalogIndex.class);

  int leaseWrites;
  int otherCommits;

  SimulatedStorage(SimulatedShard shard, Host host, LeaseMutation mutation) {
    this.shard = shard;
    this.host = host;
    this.mutation = mutation;
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /// Begins a serializable transaction that reports its commit, even one that arrives late.
  StorageTransaction beginChange(LongConsumer onCommit) {
    return proxy(StorageTransaction.class, new Transaction(TransactionMode.DEFAULT, 0, onCommit));
  }

  private StorageTransaction begin(TransactionMode mode, long readAt) {
    return proxy(StorageTransaction.class, new Transaction(mode, readAt, _ -> {}));
  }

  private @Nullable Object onStorageCall(Object proxy, Method method, Object[] arguments)
      throws Throwable {
    return switch (method.getName()) {
      case "begin" -> begin((TransactionMode) arguments[0], 0);
      case "beginAt" -> begin(TransactionMode.READ_ONLY_SNAPSHOT, (Long) arguments[0]);
      case "clusterVersion" -> Finalization.AFTER;
      default -> InvocationHandler.invokeDefault(proxy, method, arguments);
    };
  }

  private static boolean isIn(CatalogIndex index, byte[] key) {
    byte[] prefix = index.key().toBytes();
    int mismatch = Arrays.mismatch(prefix, key);
    return mismatch == prefix.length || mismatch < 0;
  }

  private final class Transaction implements InvocationHandler {
    private final Isolation isolation;
    private final LongConsumer onCommit;
    private final Map<byte[], byte @Nullable []> writes = new TreeMap<>(Arrays::compareUnsigned);
    private final List<Span> validated = new ArrayList<>();
    private long readAt;

    Transaction(TransactionMode mode, long readAt, LongConsumer onCommit) {
      this.isolation = mode.isolation();
      this.readAt = readAt;
      this.onCommit = onCommit;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
      return switch (method.getName()) {
        case "readTimestamp" -> readAt;
        case "peek" -> get(Lists.map((List<?>) arguments[0], byte[].class::cast), false);
        case "getValidated" -> {
          byte[] key = (byte[]) arguments[0];
          boolean skipped =
              mutation == LeaseMutation.LATE_FENCE_WRITE && isIn(CatalogIndex.FENCES, key);
          yield get(List.of(key), !skipped).getFirst();
        }
        case "scan" -> scan((ScanRequest) arguments[0]);
        case "scanAll" -> scanAll((RangesRequest) arguments[0]);
        case "commit" -> commit(arguments == null ? Long.MAX_VALUE : (Long) arguments[0]);
        default -> {
          buffer(method.getName(), arguments);
          yield null;
        }
      };
    }

    private void buffer(String method, Object[] arguments) {
      switch (method) {
        case "put", "putWithTtl" -> write((byte[]) arguments[0], (byte[]) arguments[1]);
        case "delete" -> write((byte[]) arguments[0], null);
        case "putDerived" -> writes.put((byte[]) arguments[0], (byte[]) arguments[1]);
        case "rollback" -> {}
        default -> throw new UnsupportedOperationException(method);
      }
    }

    private void write(byte[] key, byte @Nullable [] value) {
      writes.put(key, value == null ? null : mutated(key, value));
      if (isolation == Isolation.SNAPSHOT && mutation != LeaseMutation.LATE_LEASE_WRITE) {
        validated.add(Span.of(key));
      }
    }

    private byte[] mutated(byte[] key, byte[] value) {
      boolean lease = isIn(CatalogIndex.LEASES, key);
      boolean fence = isIn(CatalogIndex.FENCES, key);
      if (mutation == LeaseMutation.UNTIMED_LEASE && lease && value.length > Long.BYTES) {
        return ByteBuffer.wrap(value).putLong(Long.BYTES, 0).array();
      } else if (mutation == LeaseMutation.FENCE_TOO_SMALL && fence && value.length > Long.BYTES) {
        ByteBuffer fields = ByteBuffer.wrap(value);
        int mask = 2 * Long.BYTES;
        return fields.putLong(mask, Long.lowestOneBit(fields.getLong(mask))).array();
      }
      return value;
    }

    /// The snapshot is taken when the first request is sent.
    private List<List<Map.Entry<byte[], byte[]>>> read(List<Span> spans, boolean validate) {
      readAt = readAt == 0 ? shard.timestamp() : readAt;
      shard.sendRead(host);
      boolean poll = Lists.any(spans, span -> isIn(CatalogIndex.LEASES, span.start().array()));
      for (Span span : spans) {
        if (!(mutation == LeaseMutation.POLL_SKIPS_VERSION
            && poll
            && span.contains(CatalogStore.versionKey()))) {
          shard.recordRead(span, readAt);
        }
      }
      if (validate) {
        validated.addAll(spans);
      }
      var found = Lists.map(spans, span -> shard.read(span, readAt));
      shard.travel(host);
      return found;
    }

    private List<byte @Nullable []> get(List<byte[]> keys, boolean validate) {
      List<byte @Nullable []> values = new ArrayList<>();
      for (var found : read(Lists.map(keys, Span::of), validate)) {
        values.add(found.isEmpty() ? null : found.getFirst().getValue());
      }
      return values;
    }

    private ScanPage scan(ScanRequest request) {
      Span span = new Span(request.start(), request.end());
      RangePart all = part(read(List.of(span), isolation == Isolation.SERIALIZABLE).getFirst());
      return new ScanPage(all.keys(), all.values(), false);
    }

    private List<RangePart> scanAll(RangesRequest request) {
      List<Span> spans =
          Lists.map(request.ranges(), each -> new Span(each.start(), each.toBefore()));
      return Lists.map(
          read(spans, isolation == Isolation.SERIALIZABLE),
          found ->
              part(
                  mutation == LeaseMutation.RENEWS_FENCED_CLASS
                      ? Lists.filter(found, each -> !isIn(CatalogIndex.FENCES, each.getKey()))
                      : found));
    }

    private static RangePart part(List<Map.Entry<byte[], byte[]>> found) {
      return new RangePart(
          Lists.map(found, Map.Entry::getKey), Lists.map(found, Map.Entry::getValue), null);
    }

    private Optional<Duration> take(Map<CatalogIndex, Duration> delays) {
      return delays.keySet().stream()
          .filter(index -> Lists.any(writes.keySet(), key -> isIn(index, key)))
          .findFirst()
          .map(delays::remove);
    }

    private long commit(long notAfter) {
      if (Lists.any(writes.keySet(), key -> isIn(CatalogIndex.LEASES, key))) {
        leaseWrites++;
      } else {
        otherCommits++;
      }
      long bound = mutation == LeaseMutation.COMMITS_AFTER_FENCE ? Long.MAX_VALUE : notAfter;
      long[] at = {0};
      Runnable commit =
          () -> {
            at[0] = shard.commit(writes, readAt, validated, bound);
            onCommit.accept(at[0]);
          };
      take(stallNext).ifPresent(host::sleep);
      take(loseNext).ifPresent(delay -> shard.sendLateCommit(commit, delay));
      try {
        shard.sendCommit(host, commit);
      } catch (HalcyonException e) {
        throw mutation == LeaseMutation.UNFENCES_AMBIGUOUS_COMMIT
                && e.failure() instanceof Failure.Ambiguous
            ? SimulatedShard.conflict(TxnConflict.Cause.WRITE_CHANGED)
            : e;
      }
      return at[0];
    }
  }
}
