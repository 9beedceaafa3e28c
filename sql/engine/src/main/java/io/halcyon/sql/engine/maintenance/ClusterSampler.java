package io.halcyon.sql.engine.maintenance;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.fragment.KeySample;
import io.halcyon.sql.fragment.SampleRequest;
import io.halcyon.sql.statistics.Sample;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.ColumnMapping;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.RowDecoder;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Samples a table of any size with a bounded number of reads
/// (docs/internals/optimizer.md#sampling). The shards estimate its size and choose keys, and the
/// router reads their rows in its snapshot. Single use.
final class ClusterSampler {
  /// The blocks that all shards and partitions read together. The row count then has a standard
  /// error of about 1 %.
  private static final int BLOCKS = 2_000;

  /// A table without partitions, with a sample from each of its shards.
  private record Leaf(TableLayout layout, List<KeySample> shards) {}

  private final EngineTransaction reader;
  private final TableDescriptor table;
  private final EvaluationContext context;
  private final List<Leaf> leaves = new ArrayList<>();

  private ClusterSampler(
      EngineTransaction reader, TableDescriptor table, EvaluationContext context) {
    this.reader = reader;
    this.table = table;
    this.context = context;
  }

  /// Has the shards choose keys. Partitions share the blocks by their sizes.
  static ClusterSampler draw(
      Storage storage, EngineTransaction reader, TableDescriptor table, EvaluationContext context) {
    List<TableLayout> layouts =
        reader.snapshot().partitions().subtree(table).stream()
            .filter(each -> !each.partitioned())
            .map(each -> reader.layout(each.id()))
            .toList();
    List<Long> sizes =
        Lists.map(
            layouts,
            each ->
                layouts.size() == 1 ? 1 : 1 + storage.bytesOf(List.of(each.rows().all().start())));
    double total = sizes.stream().mapToLong(Long::longValue).sum();
    ClusterSampler sampler = new ClusterSampler(reader, table, context);
    for (int i = 0; i < layouts.size(); i++) {
      TableLayout layout = layouts.get(i);
      sampler.draw(
          layout,
          new SampleRequest(BLOCKS, Sample.ROWS_MAX, layout.table().id())
              .forShare(sizes.get(i) / total));
    }
    return sampler;
  }

  private void draw(TableLayout layout, SampleRequest request) {
    List<KeySample> shards = new ArrayList<>();
    try (ShardScan scan =
        reader.storage().scanAtShards(List.of(layout.rows().all()), request.toBytes(), List.of())) {
      for (byte[] page = scan.next(); page != null; page = scan.next()) {
        context.expressionMemory().onPageRead(page.length);
        shards.add(KeySample.of(page));
      }
    }
    leaves.add(new Leaf(layout, shards));
  }

  private List<KeySample> all() {
    return leaves.stream().flatMap(leaf -> leaf.shards.stream()).toList();
  }

  /// Returns the estimated number of rows.
  double rows() {
    return all().stream().mapToDouble(KeySample::rows).sum();
  }

  /// Returns the estimated size of the rows and their out-of-line values.
  double bytes(Storage storage) {
    return all().stream().mapToDouble(KeySample::bytes).sum()
        + storage.bytesOf(
            Lists.map(leaves, leaf -> OutOfLineValues.all(leaf.layout.table()).start()));
  }

  /// Reads some columns of the chosen rows into a sample.
  void read(List<Integer> columns, Sample sample, RandomGenerator random) {
    double rate =
        all().stream().mapToDouble(KeySample::rate).reduce(Sample.ROWS_MAX / rows(), Math::min);
    int clusters = 0;
    for (Leaf leaf : leaves) {
      double rows = leaf.shards.stream().mapToDouble(KeySample::rows).sum();
      Map<Bytes, Sample.Place> places = new LinkedHashMap<>();
      for (KeySample shard : leaf.shards) {
        for (List<byte[]> keys : shard.thinned(rate, random).clusters()) {
          for (int i = 0; i < keys.size(); i++) {
            double stride = i == 0 ? 0 : stride(keys.get(i - 1), keys.get(i), rows / shard.rows());
            places.putIfAbsent(new Bytes(keys.get(i)), new Sample.Place(clusters, stride));
          }
          clusters++;
        }
      }
      read(leaf.layout, places, columns, sample);
    }
    sample.drawnFrom(Math.round(rows()));
  }

  /// Returns the expected distance in the table between two keys that follow one another at a
  /// shard.
  ///
  /// @param spread the table's rows for each row of the shard
  private static double stride(byte[] previous, byte[] key, double spread) {
    if (Arrays.compareUnsigned(previous, key) > 0) {
      return 0;
    }
    return StoredKey.token(previous) == StoredKey.token(key) ? 1 : spread;
  }

  private void read(
      TableLayout leaf, Map<Bytes, Sample.Place> places, List<Integer> columns, Sample sample) {
    List<Integer> ordinals = Lists.map(columns, new ColumnMapping(table, leaf.table())::ordinal);
    int[] slots = new int[leaf.table().columns().size()];
    Arrays.setAll(slots, ordinals::indexOf);
    RowDecoder decoder =
        new RowDecoder(reader.storage(), leaf.rows(), Set.of(), slots.length, context);
    EntrySource entries =
        new EntrySource(
            reader.storage(),
            KeyRange.points(places.keySet().stream().map(Bytes::array).toList()),
            EntrySource.RangeReadOptions.ALL,
            null);
    for (EntrySource.Page page = entries.next(); page != null; page = entries.next()) {
      context.expressionMemory().onPageRead(0);
      Batch all = decoder.columns(leaf.rows(), page, ordinals);
      Batch rows = new Batch(all.size(), Lists.map(ordinals, all.columns()::get));
      for (int i = 0; i < rows.size(); i++) {
        @Nullable Object[] row = rows.row(i);
        // The sample would not retain an out-of-line value, so it is not read.
        for (int ordinal :
            leaf.rows().outOfLine().pointersOfColumns(page.values().get(i), slots).keySet()) {
          row[slots[ordinal]] = Sample.WIDE;
        }
        sample.add(row, places.get(new Bytes(page.keys().get(i))));
      }
    }
  }
}
