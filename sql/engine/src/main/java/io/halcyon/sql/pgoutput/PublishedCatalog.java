package io.halcyon.sql.pgoutput;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.PublishedTable;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.write.ChangeRecords;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The tables that some publications publish in one version of the catalog. Not thread-safe.
final class PublishedCatalog {
  /// A shard watches this many prefixes for a feed.
  private static final int PREFIXES_MAX = 1_000;

  private final LayoutCache layouts;
  private final List<String> names;
  private final Storage storage;
  private final ValueFormat format;
  private final List<PublicationDescriptor> publications = new ArrayList<>();
  private final List<String> missing = new ArrayList<>();

  // The tables that store rows, by id and by the prefix of their keys.
  private final Map<Integer, PublishedTable> tables = new TreeMap<>();
  private final Map<Bytes, Integer> byPrefix = new HashMap<>();
  private final Map<Integer, TableEncoder> encoders = new HashMap<>();

  /// @param layouts as seen from the publications' database
  PublishedCatalog(LayoutCache layouts, List<String> names, Storage storage, ValueFormat format) {
    this(layouts, names, storage, format, layouts.snapshot().all());
  }

  /// @param listed the objects that {@link #tables} and {@link #tableOf} consider
  private PublishedCatalog(
      LayoutCache layouts,
      List<String> names,
      Storage storage,
      ValueFormat format,
      Iterable<Descriptor> listed) {
    this.layouts = layouts;
    this.names = names;
    this.storage = storage;
    this.format = format;
    for (String name : names) {
      PublicationDescriptor found = layouts.snapshot().publications().named(name);
      if (found == null) {
        missing.add(name);
      } else {
        publications.add(found);
      }
    }
    for (Descriptor object : listed) {
      if (object instanceof TableDescriptor table && !table.partitioned()) {
        add(table);
      }
    }
  }

  private void add(TableDescriptor table) {
    PublishedTable published = resolve(table);
    if (published != null) {
      tables.put(table.id(), published);
      byPrefix.put(StoredRows.prefix(table), table.id());
    }
  }

  /// Returns the catalog after a transaction's edits, for its change records. It lists no tables,
  /// so that a step costs only what it changes.
  PublishedCatalog with(List<Descriptor> written, List<Integer> removed) {
    return new PublishedCatalog(
        layouts.editedAs(snapshot().with(written, removed)), names, storage, format, List.of());
  }

  /// Returns whether a table that stores rows is published.
  boolean publishes(int table) {
    return encoders.containsKey(table) || resolve(snapshot().table(table)) != null;
  }

  RelationMessages describe(PublishedTable published) {
    return RelationMessages.of(published, snapshot(), format.encoding());
  }

  Encoding encoding() {
    return format.encoding();
  }

  CatalogSnapshot snapshot() {
    return layouts.snapshot();
  }

  Storage storage() {
    return storage;
  }

  /// Returns the names of the publications that do not exist in this version.
  List<String> missing() {
    return missing;
  }

  @Nullable PublishedTable resolve(TableDescriptor table) {
    return layouts.snapshot().publications().resolve(publications, table);
  }

  Map<Integer, PublishedTable> tables() {
    return tables;
  }

  /// Returns the id of the published table that a key is a row of; null if there is none.
  @Nullable Integer tableOf(byte[] key) {
    return byPrefix.get(new Bytes(Arrays.copyOf(key, StoredKey.SQL_PREFIX_BYTES)));
  }

  StoredRows rows(int table) {
    return new StoredRows(layouts.layout(table), storage);
  }

  TableEncoder encoder(int table) {
    return encoders.computeIfAbsent(
        table,
        _ ->
            new TableEncoder(
                rows(table), requireNonNull(resolve(snapshot().table(table))), snapshot(), format));
  }

  /// Returns the placement groups of the published tables.
  Set<Integer> groups() {
    return tables.keySet().stream()
        .map(id -> snapshot().table(id).group())
        .collect(Collectors.toSet());
  }

  /// Returns disjoint key prefixes that cover the catalog's version, the change records and all
  /// published rows. For very many tables they are shortened, and then cover other keys too.
  ///
  /// @param otherGroups placement groups whose change records are needed too
  Set<Bytes> prefixes(Set<Integer> otherGroups) {
    Set<Integer> groups = new TreeSet<>(groups());
    groups.addAll(otherGroups);
    groups.add(0);
    List<byte[]> others = new ArrayList<>(List.of(ChangefeedSchema.versionKey()));
    groups.forEach(group -> others.add(ChangeRecords.prefix(group, snapshot().database().id())));
    for (int length = StoredKey.SQL_PREFIX_BYTES; ; length--) {
      Set<Bytes> prefixes = new TreeSet<>();
      for (Bytes prefix : byPrefix.keySet()) {
        prefixes.add(new Bytes(Arrays.copyOf(prefix.array(), length)));
      }
      if (prefixes.size() + others.size() <= PREFIXES_MAX) {
        for (byte[] other : others) {
          if (!prefixes.contains(new Bytes(Arrays.copyOf(other, length)))) {
            prefixes.add(new Bytes(other));
          }
        }
        return prefixes;
      }
    }
  }
}
