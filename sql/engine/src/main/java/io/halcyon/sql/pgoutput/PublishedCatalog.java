package io.halcyon.sql.pgoutput;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.PublicationDescriptor;
import io.halcyon.sql.catalog.Publications;
import io.halcyon.sql.catalog.PublishedTable;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.write.ChangeRecords;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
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

  /// The publications of a stream.
  ///
  /// @param renamed the ids of those that got their names only after the stream's start
  /// @param found the names that the stream has had a publication for
  record Wanted(List<String> names, Map<String, Integer> renamed, Set<String> found) {
    @Nullable PublicationDescriptor find(String name, CatalogSnapshot catalog) {
      PublicationDescriptor named = catalog.publications().named(name);
      Integer id = renamed.get(name);
      return named == null
              && id != null
              && catalog.find(id) instanceof PublicationDescriptor earlier
          ? earlier
          : named;
    }
  }

  private final LayoutCache layouts;
  // The version without the edits of the transaction that is being decoded.
  private final CatalogSnapshot committed;
  private final Wanted wanted;
  private final Storage storage;
  private final ValueFormat format;
  private final List<PublicationDescriptor> publications = new ArrayList<>();

  /// The names whose publications were dropped or renamed.
  private final List<String> lapsed = new ArrayList<>();

  // The tables that store rows, by id and by the prefix of their keys.
  private final Map<Integer, PublishedTable> tables = new TreeMap<>();
  private final Map<Bytes, Integer> byPrefix = new HashMap<>();
  private final Map<Integer, TableEncoder> encoders = new HashMap<>();

  /// @param layouts as seen from the publications' database
  PublishedCatalog(LayoutCache layouts, Wanted wanted, Storage storage, ValueFormat format) {
    this(layouts, layouts.snapshot(), wanted, storage, format, layouts.snapshot().all());
  }

  /// @param listed the objects that {@link #tables} and {@link #tableOf} consider
  private PublishedCatalog(
      LayoutCache layouts,
      CatalogSnapshot committed,
      Wanted wanted,
      Storage storage,
      ValueFormat format,
      Iterable<Descriptor> listed) {
    this.layouts = layouts;
    this.committed = committed;
    this.storage = storage;
    this.format = format;
    Set<String> found = new HashSet<>(wanted.found());
    for (String name : wanted.names()) {
      PublicationDescriptor publication = wanted.find(name, layouts.snapshot());
      if (publication != null) {
        publications.add(publication);
        found.add(name);
      } else if (found.contains(name)) {
        lapsed.add(name);
      }
    }
    this.wanted = new Wanted(wanted.names(), wanted.renamed(), found);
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

  /// Returns a later committed version.
  PublishedCatalog next(LayoutCache later) {
    return new PublishedCatalog(later, wanted, storage, format);
  }

  /// Returns the catalog after a transaction's edits, for its change records. It lists no tables,
  /// so that a step costs only what it changes.
  PublishedCatalog with(List<Descriptor> written, List<Integer> removed) {
    return new PublishedCatalog(
        layouts.editedAs(snapshot().with(written, removed)),
        committed,
        wanted,
        storage,
        format,
        List.of());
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

  List<String> lapsed() {
    return lapsed;
  }

  /// @throws SqlError 42704 if a publication was dropped or renamed
  void requirePublications() {
    if (!lapsed.isEmpty()) {
      throw missing(lapsed.getFirst());
    }
  }

  static SqlError missing(String name) {
    return Publications.missing(name)
        .withDetail("It was dropped or renamed after the position of the stream.")
        .withHint(
            "If it was renamed, read with its new name. If it was dropped, its later changes were"
                + " not published: create the slot again, and copy the tables again.");
  }

  /// Returns a name that stands for another publication in a later version, or for none; null if
  /// there is no such name.
  @Nullable String replacedIn(PublishedCatalog later) {
    for (String name : wanted.names()) {
      PublicationDescriptor was = wanted.find(name, snapshot());
      PublicationDescriptor is = wanted.find(name, later.snapshot());
      if (was != null && (is == null || is.id() != was.id())) {
        return name;
      }
    }
    return null;
  }

  /// Returns the storage ids of all tables that the publications could have.
  Set<Integer> storages() {
    return snapshot().all().stream()
        .filter(Publications::isPublishable)
        .map(table -> ((TableDescriptor) table).storage())
        .collect(Collectors.toSet());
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
                rows(table),
                requireNonNull(resolve(snapshot().table(table))),
                snapshot(),
                id -> committed.find(id) != null,
                format));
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
