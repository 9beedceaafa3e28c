package io.halcyon.sql.engine.spread;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.backfill.StorageCopy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gathers what the {@link SpreadPolicy} needs to know of a colocation group's tables. Blocks.
///
/// @param catalog the whole catalog
record GroupSurvey(Storage storage, CatalogSnapshot catalog, SpreadSettings settings) {
  /// In a group above its limit, sizes are exact from this part of the limit on.
  private static final int GROUP_PARTS = 64;

  /// @param keyShares see {@link SpreadPolicy.Table#keyShare}, by table; empty unless the group is
  ///   hot
  List<SpreadPolicy.Table> of(List<TableDescriptor> tables, Map<Integer, Double> keyShares) {
    long total = bytesOf(tables);
    long exactFrom = settings.tableBytes();
    if (total >= settings.groupBytes()) {
      exactFrom = Math.min(exactFrom, settings.groupBytes() / GROUP_PARTS);
    }
    if (!keyShares.isEmpty()) {
      exactFrom = Math.min(exactFrom, settings.hotTableBytesMin());
    }
    Map<Integer, Long> sizes = new HashMap<>();
    divide(tables, total, Math.max(1, exactFrom), sizes);
    return Lists.map(
        tables,
        table ->
            new SpreadPolicy.Table(
                table.id(),
                table.placement().mode() == Placement.Mode.AUTO,
                sizes.getOrDefault(table.id(), 0L),
                keyShares.getOrDefault(table.id(), 0.0),
                followed(table)));
  }

  /// Finds the large tables by bisection, so a small group costs one request. Tables that are small
  /// together get their mean size.
  private void divide(
      List<TableDescriptor> tables, long bytes, long exactFrom, Map<Integer, Long> sizes) {
    if (tables.size() == 1 || bytes < exactFrom) {
      tables.forEach(table -> sizes.put(table.id(), bytes / tables.size()));
      return;
    }
    int half = tables.size() / 2;
    for (var part : List.of(tables.subList(0, half), tables.subList(half, tables.size()))) {
      divide(part, bytesOf(part), exactFrom, sizes);
    }
  }

  private long bytesOf(List<TableDescriptor> tables) {
    return storage.bytesOf(
        tables.stream()
            .flatMap(table -> StorageCopy.rangesOf(table).stream())
            .map(KeyRange::start)
            .toList());
  }

  private @Nullable String followed(TableDescriptor table) {
    Stream<TableDescriptor> parents =
        table.foreignKeys().stream()
            .map(key -> catalog.table(key.table()))
            .filter(parent -> isLinked(table, parent));
    Stream<TableDescriptor> children =
        catalog.referring(table.id()).stream().filter(child -> isLinked(child, table));
    return Stream.concat(parents, children)
        .filter(GroupSurvey::hasSpreadByItself)
        .map(other -> MoveReport.nameOf(other, catalog))
        .findFirst()
        .orElse(null);
  }

  private static boolean hasSpreadByItself(TableDescriptor table) {
    TableMove move = table.lastMove();
    return move != null
        && move.cause() != TableMove.Cause.STATEMENT
        && !table.colocated()
        && table.group() == 0;
  }

  /// Returns whether a foreign key gives each row of `child` the shard key of its parent row.
  private static boolean isLinked(TableDescriptor child, TableDescriptor parent) {
    return Lists.any(
        child.foreignKeys(),
        key ->
            key.table() == parent.id()
                && Lists.map(shardKey(child), column -> referenced(key, column))
                    .equals(shardKey(parent)));
  }

  private static int referenced(ForeignKeyDescriptor key, int column) {
    int position = key.columns().indexOf(column);
    return position < 0 ? 0 : key.referenced().get(position);
  }

  private static List<Integer> shardKey(TableDescriptor table) {
    IndexDescriptor primary = table.primary();
    return primary.columns().subList(primary.partFrom(), primary.partFrom() + primary.partCount());
  }
}
