package io.halcyon.sql.pgoutput;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryDigest;
import io.halcyon.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Compares a table's published values before and after a rewrite, as text. Most rewrites change
/// none, and are not sent. A transaction may also write rows, which only this comparison reveals.
///
/// The keys may differ in type and order, so rows are hashed into buckets, and the sums of the
/// hashes are compared. The rows of the buckets that differ are deleted and inserted again.
final class RewriteDiff {
  private static final int BUCKETS = 1 << 18;

  private final StoredRows old;
  private final TableEncoder encoder;
  private final PendingTransaction transaction;
  private final ValueFormat format;
  private final DecoderOutput output;
  private final Projection before;
  private final Projection after;
  private final MessageDigest digest = EntryDigest.sha256();
  private long[] sums = {};

  /// The published columns in one version of the table.
  ///
  /// @param ordinals -1 for a column that the version lacks
  private record Projection(TableDescriptor table, int[] ordinals) {
    static Projection of(TableDescriptor table, List<ColumnDescriptor> published) {
      List<Integer> ids = Lists.map(table.columns(), ColumnDescriptor::id);
      return new Projection(
          table, published.stream().mapToInt(column -> ids.indexOf(column.id())).toArray());
    }

    SqlType type(int position) {
      return table.columns().get(ordinals[position]).sqlType();
    }
  }

  RewriteDiff(
      StoredRows old,
      TableEncoder encoder,
      PendingTransaction transaction,
      ValueFormat format,
      DecoderOutput output) {
    this.old = old;
    this.encoder = encoder;
    this.transaction = transaction;
    this.format = format;
    this.output = output;
    this.before = Projection.of(old.layout().table(), encoder.columns());
    this.after = Projection.of(encoder.rows().layout().table(), encoder.columns());
  }

  /// Reads both versions, and returns whether any published value differs.
  boolean differs() {
    sums = new long[BUCKETS];
    old.forEach(transaction.timestamp() - 1, output, row -> count(hash(texts(before, row)), -1));
    encoder
        .rows()
        .forEach(transaction.timestamp(), output, row -> count(hash(texts(after, row)), 1));
    return Arrays.stream(sums).anyMatch(sum -> sum != 0);
  }

  /// Returns whether a subscriber can find the old rows by the new replica identity.
  boolean keepsIdentity() {
    return IntStream.range(0, after.ordinals().length)
        .filter(encoder::identifies)
        .allMatch(i ->
            before.ordinals()[i] >= 0
                && (before.type(i).oid() == after.type(i).oid()
                    || (before.type(i).isInteger() && after.type(i).isInteger())));
  }

  /// Must follow {@link #differs}.
  void replaceDiffering() {
    old.forEach(
        transaction.timestamp() - 1,
        output,
        row -> {
          List<@Nullable String> texts = texts(before, row);
          if (sums[bucket(hash(texts))] != 0) {
            encoder.deleteByText(texts, transaction);
          }
        });
    encoder
        .rows()
        .forEach(
            transaction.timestamp(),
            output,
            row -> {
              if (sums[bucket(hash(texts(after, row)))] != 0) {
                encoder.insert(row, transaction);
              }
            });
  }

  private void count(long hash, int sign) {
    sums[bucket(hash)] += sign * hash;
  }

  private static int bucket(long hash) {
    return (int) (hash >>> Integer.SIZE) & (BUCKETS - 1);
  }

  private List<@Nullable String> texts(Projection columns, @Nullable Object[] row) {
    List<@Nullable String> texts = new ArrayList<>();
    for (int i = 0; i < columns.ordinals().length; i++) {
      Object value = columns.ordinals()[i] < 0 ? null : row[columns.ordinals()[i]];
      texts.add(value == null ? null : format.text(columns.type(i), value));
    }
    return texts;
  }

  private long hash(List<@Nullable String> texts) {
    for (String text : texts) {
      // No text contains a zero byte.
      digest.update((text == null ? "\0n" : "\0t" + text).getBytes(StandardCharsets.UTF_8));
    }
    return ByteBuffer.wrap(digest.digest()).getLong();
  }
}
