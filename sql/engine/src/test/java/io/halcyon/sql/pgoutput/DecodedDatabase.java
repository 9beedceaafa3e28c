package io.halcyon.sql.pgoutput;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.engine.InMemoryStorage;
import io.halcyon.sql.engine.SessionRunner;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.value.Lsn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A database in memory, and what a decoder of its publication `p` has sent.
final class DecodedDatabase {
  final SessionRunner sql = new SessionRunner();
  final InMemoryStorage storage = sql.storage;
  private final CatalogCache catalogs = new CatalogCache(storage);
  final SpillSpace space = new SpillSpace(SpillSpace.systemDirectory(), 1L << 30);
  final MessageText text = new MessageText();
  final List<String> transactions = new ArrayList<>();
  final List<String> warnings = new ArrayList<>();
  private @Nullable LogicalDecoder decoder;

  private final class Output implements DecoderOutput {
    private final List<String> changes = new ArrayList<>();

    @Override
    public void message(Lsn position, byte[] message) {
      Stream.ofNullable(text.of(ByteBuffer.wrap(message))).forEach(changes::add);
    }

    @Override
    public void commit(Lsn end, byte[] message) {
      message(end, message);
      transactions.add(String.join("; ", changes));
      changes.clear();
    }

    @Override
    public boolean wantsMessages() {
      return true;
    }

    @Override
    public void warn(SqlError warning) {
      warnings.add(warning.message());
    }

    @Override
    public void onProgress() {}
  }

  void publish(String tables) {
    commit("create publication p for " + tables);
    decoder = decoderAfter(storage.now);
  }

  private LogicalDecoder decoderAfter(long timestamp) {
    LongFunction<LayoutCache> at =
        time -> catalogs.schemaAt(time).layouts().inDatabase(DatabaseDescriptor.FIRST_ID);
    return new LogicalDecoder(
        new LogicalDecoder.Source(
            storage, at, () -> at.apply(storage.now).snapshot(), List.of("p")),
        timestamp,
        new ValueFormat(SessionContext.FOR_TEXTS, Encoding.UTF8, false),
        new ProcessMemory(64 << 20, 8 << 20, space),
        new Output());
  }

  /// Commits all texts, and only then starts a decoder before them.
  void decodeAhead(String... texts) {
    decoder = null;
    NavigableMap<Long, NavigableMap<byte[], byte[]>> states = new TreeMap<>();
    states.put(storage.now, storage.committed());
    for (String each : texts) {
      commit(each);
      states.put(storage.now, storage.committed());
    }
    try (LogicalDecoder late = decoderAfter(states.firstKey())) {
      states
          .tailMap(states.firstKey(), false)
          .forEach((at, after) -> decode(at, states.lowerEntry(at).getValue(), after, late));
    }
  }

  /// Runs each text at a timestamp of its own, and passes the watched changes to the decoder.
  void commit(String... texts) {
    for (String each : texts) {
      atOneTimestamp(() -> {
        var _ = sql.run(each);
      });
    }
  }

  void atOneTimestamp(Runnable work) {
    NavigableMap<byte[], byte[]> before = storage.committed();
    storage.loadsBeforeNow = true;
    storage.passTime(1);
    work.run();
    if (decoder != null) {
      decode(storage.now, before, storage.committed(), decoder);
    }
  }

  List<byte[]> prefixes() {
    return requireNonNull(decoder).prefixes();
  }

  private void decode(
      long at,
      NavigableMap<byte[], byte[]> before,
      NavigableMap<byte[], byte[]> after,
      LogicalDecoder to) {
    Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    keys.addAll(before.keySet());
    keys.addAll(after.keySet());
    List<byte[]> prefixes = to.prefixes();
    for (byte[] key : keys) {
      if (!Arrays.equals(before.get(key), after.get(key))
          && Lists.any(prefixes, prefix -> isPrefix(prefix, key))
          && to.change(at, key, after.get(key), before.get(key))) {
        prefixes = to.prefixes();
      }
    }
    var _ = to.resolve(at);
  }

  private static boolean isPrefix(byte[] prefix, byte[] key) {
    return Arrays.equals(prefix, Arrays.copyOf(key, prefix.length));
  }
}
