package io.halcyon.sql.pgoutput;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.write.ChangeRecords;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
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
  private Set<Bytes> prefixes = Set.of();
  private @Nullable CommitDecoder pending;

  /// Whether the prefixes include placement groups that only one timestamp needed.
  private boolean watchesOtherGroups;

  /// The placement groups of all tablespaces, before and after the last catalog change.
  private Set<Integer> tablespaceGroups;

  /// Those of them whose change records the prefixes omit.
  private Set<Integer> unwatchedGroups = Set.of();

  /// @param after the timestamp above which changes will be passed
  public LogicalDecoder(
      Source source, long after, ValueFormat format, ProcessMemory memory, DecoderOutput output) {
    this.source = source;
    this.format = format;
    this.memory = memory;
    this.output = output;
    this.catalog = catalogAt(after);
    this.tablespaceGroups = tablespaceGroups(List.of(catalog));
    var _ = watch(Set.of());
  }

  private static Set<Integer> tablespaceGroups(List<PublishedCatalog> catalogs) {
    return catalogs.stream()
        .flatMap(each -> each.snapshot().tablespaces().all().stream())
        .map(TablespaceDescriptor::group)
        .collect(Collectors.toSet());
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
      return !unwatchedGroups.isEmpty() && mayEditCatalog(value) && watchAllGroups();
    }
    commit.onKey(key, value, replaced);
    return false;
  }

  /// A part of a large record cannot be read alone.
  private static boolean mayEditCatalog(byte[] record) {
    return switch (ChangeRecords.kind(record)) {
      case CATALOG_COMMIT -> false;
      case EARLIER_PART -> true;
      case LAST_PART -> {
        List<ChangeRecords.Change> changes = new ArrayList<>();
        ChangeRecords.read(Arrays.copyOfRange(record, 1, record.length), changes::add);
        yield changes.stream().anyMatch(ChangeRecords.CatalogStep.class::isInstance);
      }
    };
  }

  /// A table may be published only within the transaction that writes it, so that no committed
  /// catalog shows its placement group. The records of catalog edits sort before other groups.
  private boolean watchAllGroups() {
    watchesOtherGroups = true;
    return watch(tablespaceGroups);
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
    tablespaceGroups = tablespaceGroups(List.of(before, catalog));
    // The transaction may have written a table before it dropped or moved it.
    watchesOtherGroups = !catalog.groups().containsAll(before.groups());
    return watch(before.groups());
  }

  /// @param otherGroups placement groups to watch beside those of the published tables
  private boolean watch(Set<Integer> otherGroups) {
    unwatchedGroups = new HashSet<>(tablespaceGroups);
    unwatchedGroups.removeAll(otherGroups);
    unwatchedGroups.removeAll(catalog.groups());
    Set<Bytes> wanted = catalog.prefixes(otherGroups);
    boolean differs = !wanted.equals(prefixes);
    prefixes = wanted;
    return differs;
  }

  /// Declares that all changes at or below a timestamp have been passed, and sends them.
  ///
  /// @return whether the {@link #prefixes} have changed; they apply above the timestamp
  public boolean resolve(long timestamp) {
    sendUpTo(timestamp);
    if (!watchesOtherGroups || pending != null) {
      return false;
    }
    watchesOtherGroups = false;
    return watch(Set.of());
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
