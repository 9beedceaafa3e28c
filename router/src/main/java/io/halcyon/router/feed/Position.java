package io.halcyon.router.feed;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.FeedPosition;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.router.feed.Source.Backlog;
import io.halcyon.router.watch.Cursor;
import io.halcyon.router.watch.StreamStart;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A change feed's sources and progress: everything that another router needs to resume it.
/// Immutable.
///
/// @param cursor the changes that have been emitted
/// @param scanned the stored key up to which the first unscanned source has been emitted, inclusive
/// @param clusterId the cluster that the timestamp and table ids belong to; empty if unknown
record Position(Cursor cursor, List<Source> sources, ByteString scanned, String clusterId) {
  private static final int SOURCES_MAX = 100;

  /// A shard watches 1,000 prefixes for a feed, and one is the catalog's.
  private static final int WITH_PARTITIONS_MAX = 999;

  Position {
    sources = List.copyOf(sources);
  }

  /// Parses the output of {@link #text}.
  ///
  /// @throws HalcyonException if the text is not a position
  static Position parse(String text) {
    try {
      FeedPosition read = FeedPosition.parseFrom(Base64.getUrlDecoder().decode(text));
      List<Source> sources = new ArrayList<>();
      read.getTablesList().forEach(table -> sources.add(Source.Table.of(table)));
      read.getPrefixesList().forEach(prefix -> sources.add(Source.Pairs.of(prefix)));
      if (read.getTimestamp() > 0
          && sources.stream()
              .mapToLong(source -> source.backlog().since())
              .allMatch(since -> since == 0 || (since > 1 && since - 1 <= read.getTimestamp()))) {
        requireBounds(sources);
        return new Position(
            new Cursor(read.getTimestamp(), read.getKey()),
            sources,
            read.getScanned(),
            read.getClusterId());
      }
    } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
      throw new HalcyonException(new Failure.Invalid("not a position of a feed: " + text), e);
    }
    throw new HalcyonException(new Failure.Invalid("not a position of a feed: " + text));
  }

  /// @throws HalcyonException if there are too many sources, or a prefix is too long
  static void requireBounds(List<Source> sources) {
    long asked =
        sources.stream()
            .filter(each -> !(each instanceof Source.Table table && table.implied()))
            .count();
    if (asked == 0 || asked > SOURCES_MAX) {
      throw new HalcyonException(
          new Failure.Invalid(
              "a feed follows 1 to %d tables and prefixes of keys, not %d"
                  .formatted(SOURCES_MAX, asked)));
    }
    if (sources.size() > WITH_PARTITIONS_MAX) {
      throw new HalcyonException(
          new Failure.Invalid(
              "a feed follows at most %d tables and partitions, not %d"
                  .formatted(WITH_PARTITIONS_MAX, sources.size())));
    }
    for (Source source : sources) {
      if (source instanceof Source.Pairs pairs && pairs.key().size() > StoredKey.KEY_BYTES_MAX) {
        throw new HalcyonException(
            new Failure.Invalid("a prefix of " + pairs.key().size() + " bytes is too long"));
      }
    }
  }

  /// Returns the prefixes of a request without those that another one covers.
  static List<Source> pairs(FollowRequest request) {
    List<ByteString> prefixes = request.getKeyPrefixesList().stream().distinct().toList();
    return prefixes.stream()
        .filter(
            prefix -> prefixes.stream().noneMatch(o -> !o.equals(prefix) && prefix.startsWith(o)))
        .<Source>map(prefix -> new Source.Pairs(prefix, Backlog.of(request.getInitialScan())))
        .toList();
  }

  /// @throws HalcyonException if the request names other sources than this position
  void requireSame(FollowRequest request) {
    List<String> names = names();
    List<ByteString> own =
        sources.stream()
            .filter(Source.Pairs.class::isInstance)
            .map(source -> ((Source.Pairs) source).key())
            .toList();
    List<ByteString> asked =
        pairs(request).stream().map(source -> ((Source.Pairs) source).key()).toList();
    if (!names.equals(request.getTablesList().stream().distinct().toList()) || !own.equals(asked)) {
      throw new HalcyonException(
          new Failure.Invalid("the position is one of a feed of other tables or keys"));
    }
  }

  /// Returns the names of the request.
  List<String> names() {
    return tables().stream()
        .filter(table -> !table.implied())
        .map(Source.Table::name)
        .distinct()
        .toList();
  }

  /// Returns this position with the table that has taken one of the {@link #names}, to be scanned.
  /// The former tables of that name stay, unless they are gone.
  Position withSuccessor(String name, int id) {
    List<Source> all = new ArrayList<>(sources);
    Source.Table former =
        tables().stream().filter(table -> table.name().equals(name)).findFirst().orElseThrow();
    all.add(all.indexOf(former), new Source.Table(id, name, Backlog.ALL, false));
    all.removeIf(source ->
        source instanceof Source.Table table && table.gone() && table.name().equals(name));
    return new Position(cursor, all, scanned, clusterId);
  }

  String text() {
    FeedPosition.Builder position =
        FeedPosition.newBuilder()
            .setTimestamp(cursor.resolved())
            .setKey(cursor.key())
            .setScanned(scanned)
            .setClusterId(clusterId);
    for (Source source : sources) {
      switch (source) {
        case Source.Table table -> position.addTables(table.position());
        case Source.Pairs pairs -> position.addPrefixes(pairs.position());
      }
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(position.build().toByteArray());
  }

  List<Source.Table> tables() {
    return sources.stream()
        .filter(Source.Table.class::isInstance)
        .map(Source.Table.class::cast)
        .toList();
  }

  /// Returns the next source to scan; null if there is none.
  @Nullable Source unread() {
    return sources.stream()
        .filter(source -> source.unread() && !source.withheld())
        .findFirst()
        .orElse(null);
  }

  /// Returns whether exactly the changes up to the cursor's timestamp have been emitted.
  boolean isResolved() {
    return !isMidTimestamp() && sources.stream().noneMatch(Source::unread);
  }

  /// Returns the oldest timestamp whose history the feed still reads.
  long neededFrom() {
    return sources.stream()
        .mapToLong(Position::readableAt)
        .filter(timestamp -> timestamp > 0)
        .reduce(cursor.resolved(), Math::min);
  }

  /// Returns the timestamp whose catalog must let the role read a source's {@link Backlog#since}.
  static long readableAt(Source source) {
    long since = source.backlog().since();
    return source instanceof Source.Pairs && since > 0 ? since - 1 : since;
  }

  /// Returns this position after a catalog version, in which the role may read only some sources.
  /// The keys of pairs sort before the version's, so their changes at its timestamp were emitted.
  Position withholding(Predicate<Source> hidden, long at) {
    List<Source> all =
        Lists.map(
            sources,
            source -> {
              Backlog backlog = source.backlog();
              return source.with(
                  !source.gone() && hidden.test(source)
                      ? backlog
                          .including(source instanceof Source.Pairs ? at : at - 1)
                          .withheld(true)
                      : backlog.withheld(false));
            });
    return new Position(cursor, all, scanned, clusterId);
  }

  /// Returns whether the sources are all tables that were dropped.
  boolean isAllGone() {
    return sources.stream().allMatch(Source::gone);
  }

  /// Returns whether only part of a timestamp's changes has been emitted.
  boolean isMidTimestamp() {
    return !cursor.key().isEmpty();
  }

  /// Returns the timestamp of the schema with which the next change must be decoded.
  long schemaAt(ByteString versionKey) {
    boolean changed =
        ByteString.unsignedLexicographicalComparator().compare(cursor.key(), versionKey) >= 0;
    return changed ? cursor.resolved() + 1 : cursor.resolved();
  }

  Position at(Cursor next) {
    return new Position(next, sources, scanned, clusterId);
  }

  Position inCluster(String id) {
    return new Position(cursor, sources, scanned, id);
  }

  StreamStart start() {
    return new StreamStart(neededFrom(), clusterId);
  }

  /// Returns the position after scanning part of the first unscanned source.
  ///
  /// @param key the last key read; empty if the scan is complete
  Position scannedTo(Source source, ByteString key) {
    return key.isEmpty() ? with(source, source.with(Backlog.NONE)).scannedTo(key) : scannedTo(key);
  }

  private Position scannedTo(ByteString key) {
    return new Position(cursor, sources, key, clusterId);
  }

  Position with(Source before, Source after) {
    return new Position(
        cursor,
        sources.stream().map(source -> source.equals(before) ? after : source).toList(),
        scanned,
        clusterId);
  }

  /// Returns this position with exactly the leaf partitions that the requested tables have in
  /// `catalog`.
  ///
  /// @param unread whether newly added partitions must be scanned
  Position withPartitions(CatalogSnapshot catalog, boolean unread) {
    Set<Integer> leaves = new LinkedHashSet<>();
    for (Source.Table source : tables()) {
      if (!source.implied()
          && !source.gone()
          && catalog.find(source.id()) instanceof TableDescriptor table) {
        catalog.partitions().leaves(table).forEach(leaf -> leaves.add(leaf.id()));
      }
    }
    List<Source> all = new ArrayList<>(sources);
    all.removeIf(source ->
        source instanceof Source.Table table && table.implied() && !leaves.contains(table.id()));
    tables().forEach(table -> leaves.remove(table.id()));
    leaves.forEach(id -> all.add(Source.Table.ofPartition(id, unread)));
    requireBounds(all);
    return new Position(cursor, all, scanned, clusterId);
  }
}
