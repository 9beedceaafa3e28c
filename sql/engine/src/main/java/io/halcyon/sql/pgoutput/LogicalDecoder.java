package io.halcyon.sql.pgoutput;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.write.ChangeRecords;
import io.halcyon.sql.value.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Turns the changes of stored keys into the transactions of `pgoutput`. The caller watches the
/// {@link #prefixes}, and passes their changes in the order of timestamp and key.
///
/// The catalog's version sorts before all change records and rows. All changes of one timestamp
/// form one transaction. Owned by one thread.
public final class LogicalDecoder implements AutoCloseable {
  private static final byte[] VERSION = ChangefeedSchema.versionKey();

  /// What a decoder reads.
  ///
  /// @param catalogs returns the catalog at a timestamp, as seen from the publications' database;
  ///   the timestamps ascend
  public record Source(
      Storage storage, LongFunction<LayoutCache> catalogs, List<String> publications) {}

  private final Source source;
  private final ValueFormat format;
  private final ProcessMemory memory;
  private final DecoderOutput output;
  private final Map<Integer, RelationMessages> described = new HashMap<>();
  private PublishedCatalog catalog;
  private Set<Bytes> prefixes;
  private @Nullable CommitDecoder pending;

  /// Whether the prefixes include placement groups that only the last catalog change needed.
  private boolean watchesFormerGroups;

  /// @param after the timestamp above which changes will be passed
  public LogicalDecoder(
      Source source, long after, ValueFormat format, ProcessMemory memory, DecoderOutput output) {
    this.source = source;
    this.format = format;
    this.memory = memory;
    this.output = output;
    this.catalog = catalogAt(after);
    this.prefixes = catalog.prefixes(Set.of());
  }

  private PublishedCatalog catalogAt(long timestamp) {
    return new PublishedCatalog(
        source.catalogs().apply(timestamp), source.publications(), source.storage(), format);
  }

  /// Returns the names of the publications that do not exist at the decoder's position.
  public List<String> missingPublications() {
    return List.copyOf(catalog.missing());
  }

  /// Returns the prefixes of the keys to watch.
  public List<byte[]> prefixes() {
    return prefixes.stream().map(Bytes::array).toList();
  }

  /// Takes the next change.
  ///
  /// @param value null if the key was deleted
  /// @param replaced null if the key was absent
  /// @return whether the {@link #prefixes} have changed; they apply to the rest of this timestamp
  public boolean change(
      long timestamp, byte[] key, byte @Nullable [] value, byte @Nullable [] replaced) {
    sendUpTo(timestamp - 1);
    boolean isRecord = ChangeRecords.isKey(key, catalog.snapshot().database().id());
    if (isRecord && value == null) {
      return false; // it has expired
    }
    CommitDecoder commit =
        pending == null ? new CommitDecoder(timestamp, catalog, format, memory, output) : pending;
    pending = commit;
    if (Arrays.equals(key, VERSION)) {
      return changeCatalog(commit);
    }
    if (isRecord && value != null) {
      commit.onRecord(key, value);
    } else {
      commit.onKey(key, value, replaced);
    }
    return false;
  }

  private boolean changeCatalog(CommitDecoder commit) {
    PublishedCatalog before = catalog;
    catalog = catalogAt(commit.timestamp());
    for (String name : catalog.missing()) {
      if (!before.missing().contains(name)) {
        output.warn(
            new SqlError(
                SqlState.WARNING,
                "publication \"%s\" was dropped or renamed, and publishes no more changes"
                    .formatted(name)));
      }
    }
    described.keySet().removeIf(id -> catalog.snapshot().find(id) == null);
    commit.onCatalog(catalog);
    // The transaction may have written a table before it dropped or moved it.
    watchesFormerGroups = !catalog.groups().containsAll(before.groups());
    return watch(catalog.prefixes(before.groups()));
  }

  private boolean watch(Set<Bytes> wanted) {
    boolean differs = !wanted.equals(prefixes);
    prefixes = wanted;
    return differs;
  }

  /// Declares that all changes at or below a timestamp have been passed, and sends them.
  ///
  /// @return whether the {@link #prefixes} have changed; they apply above the timestamp
  public boolean resolve(long timestamp) {
    sendUpTo(timestamp);
    if (!watchesFormerGroups || pending != null) {
      return false;
    }
    watchesFormerGroups = false;
    return watch(catalog.prefixes(Set.of()));
  }

  private void sendUpTo(long timestamp) {
    CommitDecoder commit = pending;
    if (commit != null && commit.timestamp() <= timestamp) {
      commit.send(described);
      close();
    }
  }

  /// Discards the pending transaction.
  @Override
  public void close() {
    CommitDecoder commit = pending;
    pending = null;
    if (commit != null) {
      commit.close();
    }
  }
}
