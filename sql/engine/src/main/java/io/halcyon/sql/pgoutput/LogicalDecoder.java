package io.halcyon.sql.pgoutput;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Publications;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Turns the changes of stored keys into the transactions of `pgoutput`. The caller watches the
/// {@link #prefixes}, and passes their changes in the order of timestamp and key.
///
/// The catalog's version sorts before all change records and rows. All changes of one timestamp
/// form one transaction.
///
/// While a publication is dropped or has another name, the decoder stays at the position before
/// that, and goes on watching its tables. It fails at their first change, and at once if the name
/// is not going to return. Owned by one thread.
public final class LogicalDecoder implements AutoCloseable {
  private static final byte[] VERSION = ChangefeedSchema.versionKey();

  /// What a decoder reads.
  ///
  /// @param catalogs returns the catalog at a timestamp, as seen from the publications' database;
  ///   the timestamps ascend
  /// @param current returns the newest catalog, seen likewise
  public record Source(
      Storage storage,
      LongFunction<LayoutCache> catalogs,
      Supplier<CatalogSnapshot> current,
      List<String> publications) {}

  /// A publication that was dropped or renamed, whether or not its name has returned.
  ///
  /// @param before the last catalog that had it
  private record Lapse(String name, PublishedCatalog before) {}

  private final Source source;
  private final ValueFormat format;
  private final ProcessMemory memory;
  private final DecoderOutput output;
  private final Map<Integer, RelationMessages> described = new HashMap<>();
  private PublishedCatalog catalog;
  private Set<Bytes> prefixes = Set.of();
  private @Nullable CommitDecoder pending;
  private long sentUpTo;

  /// Null unless the catalog lacks a publication, or the pending transaction has replaced one.
  private @Nullable Lapse lapse;

  /// Whether the prefixes include placement groups that only one timestamp needed.
  private boolean watchesOtherGroups;

  /// The placement groups of all tablespaces, before and after the last catalog change.
  private Set<Integer> tablespaceGroups;

  /// Those of them whose change records the prefixes omit.
  private Set<Integer> unwatchedGroups = Set.of();

  /// @param after the timestamp above which changes will be passed
  /// @throws SqlError 42704 if a publication exists neither then nor now
  public LogicalDecoder(
      Source source, long after, ValueFormat format, ProcessMemory memory, DecoderOutput output) {
    this.source = source;
    this.format = format;
    this.memory = memory;
    this.output = output;
    this.sentUpTo = after;
    LayoutCache first = source.catalogs().apply(after);
    Map<String, Integer> renamed = new HashMap<>();
    for (String name : source.publications()) {
      // A publication applies from its creation on, whatever its name was then.
      if (first.snapshot().publications().named(name) == null) {
        renamed.put(name, source.current().get().publications().require(name).id());
      }
    }
    this.catalog =
        new PublishedCatalog(
            first,
            new PublishedCatalog.Wanted(source.publications(), renamed, Set.of()),
            source.storage(),
            format);
    this.tablespaceGroups = tablespaceGroups(List.of(catalog));
    var _ = watch(Set.of());
  }

  private static Set<Integer> tablespaceGroups(List<PublishedCatalog> catalogs) {
    return catalogs.stream()
        .flatMap(each -> each.snapshot().tablespaces().all().stream())
        .map(TablespaceDescriptor::group)
        .collect(Collectors.toSet());
  }

  /// Returns a timestamp up to which all transactions have been sent.
  public long sentUpTo() {
    return sentUpTo;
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
  /// @throws SqlError 42704 if a change is not published because a publication is missing
  public boolean change(
      long timestamp, byte[] key, byte @Nullable [] value, byte @Nullable [] replaced) {
    sendUpTo(timestamp - 1);
    boolean isRecord = ChangeRecords.isKey(key, catalog.snapshot().database().id());
    if (isRecord && value == null) {
      return false; // it has expired
    }
    if (Arrays.equals(key, VERSION)) {
      return changeCatalog(timestamp);
    }
    if (isRecord
        && value != null
        && ChangeRecords.kind(value) == ChangeRecords.Kind.CATALOG_COMMIT) {
      if (lapse != null
          && Lists.any(
              ChangeRecords.unpublishedTables(value), lapse.before().tables()::containsKey)) {
        throw PublishedCatalog.missing(lapse.name());
      }
      if (!catalog.lapsed().isEmpty()) {
        return false;
      }
    }
    catalog.requirePublications();
    CommitDecoder commit = commitAt(timestamp, catalog);
    if (isRecord && value != null) {
      commit.onRecord(key, value);
      return !unwatchedGroups.isEmpty() && mayEditCatalog(value) && watchAllGroups();
    }
    commit.onKey(key, value, replaced);
    return false;
  }

  private CommitDecoder commitAt(long timestamp, PublishedCatalog before) {
    if (pending == null) {
      pending = new CommitDecoder(timestamp, before, format, memory, output);
    }
    return pending;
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

  private boolean changeCatalog(long timestamp) {
    PublishedCatalog before = catalog;
    catalog = before.next(source.catalogs().apply(timestamp));
    String replaced = before.replacedIn(catalog);
    if (lapse == null && replaced != null) {
      lapse = new Lapse(replaced, before);
    }
    if (!catalog.lapsed().isEmpty()) {
      Publications now = source.current().get().publications();
      // New storage has changes that the watch does not see.
      if (Lists.any(catalog.lapsed(), name -> now.named(name) == null)
          || !before.storages().containsAll(catalog.storages())) {
        catalog.requirePublications();
      }
      return false;
    }
    described.keySet().removeIf(id -> catalog.snapshot().find(id) == null);
    commitAt(timestamp, before).onCatalog(catalog);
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
    if (!watchesOtherGroups || pending != null || lapse != null) {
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
      lapse = null;
    }
    if (pending == null && lapse == null) {
      sentUpTo = Math.max(sentUpTo, timestamp);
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
