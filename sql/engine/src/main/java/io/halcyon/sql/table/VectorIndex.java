package io.halcyon.sql.table;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.VectorDistance;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The key layout of one vector index (docs/internals/vector-indexes.md).
///
/// An entry is `list | primary key`. The centroids are under `-1 | piece`: piece 0 holds `number of
/// further pieces (4 B) | trainedOn (8 B)`, and the others hold vectors.
///
/// Invariant: centroids are written only to a new shadow index, before its first entry, and never
/// change. They can therefore be cached once they are found. Thread-safe.
public final class VectorIndex {
  private static final long CENTROIDS = -1;
  private static final int PIECE_BYTES = 256 << 10;

  private final IndexLayout layout;
  private volatile @Nullable Centroids cached;

  VectorIndex(IndexLayout layout) {
    this.layout = layout;
  }

  public IndexLayout layout() {
    return layout;
  }

  public VectorIndexOptions options() {
    return Objects.requireNonNull(layout.index().vector());
  }

  /// Returns the point that represents a vector in clustering. For the cosine distance it is
  /// normalized.
  public DenseVector point(DenseVector vector) {
    return layout.distance() == VectorDistance.COSINE ? vector.normalized() : vector;
  }

  /// Returns the numbers of all lists in the order in which a search reads them.
  public int[] probeOrder(Centroids centroids, DenseVector query) {
    return centroids.ranked(
        point(query),
        layout.distance() == VectorDistance.COSINE ? VectorDistance.L2 : layout.distance());
  }

  public KeyRange list(int number) {
    return new KeyRange(prefix(number).toBytes(), prefix(number + 1L).toBytes(), null);
  }

  /// Returns the range of all entries, without the centroids.
  public KeyRange allLists() {
    return new KeyRange(prefix(0).toBytes(), layout.entries().all().end(), null);
  }

  private KeyEncoder prefix(long list) {
    return layout.entries().prefix().appendInt8(list, KeyOrder.ASC_NULLS_LAST);
  }

  private byte[] pieceKey(int piece) {
    return prefix(CENTROIDS)
        .appendInt4(piece, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  /// @param reader returns the values of keys in a snapshot that has the index
  public Centroids centroids(Function<List<byte[]>, List<byte @Nullable []>> reader) {
    Centroids known = cached;
    if (known != null) {
      return known;
    }
    byte[] head =
        StorageIdAllocator.isShadow(layout.entries().storage())
            ? reader.apply(List.of(pieceKey(0))).getFirst()
            : null;
    if (head == null) {
      return Centroids.UNTRAINED;
    }
    ByteBuffer header = ByteBuffer.wrap(head);
    int pieces = header.getInt();
    List<DenseVector> centres = new ArrayList<>();
    for (int piece = 1; piece <= pieces; piece++) {
      byte[] stored = reader.apply(List.of(pieceKey(piece))).getFirst();
      if (stored == null) {
        throw ValueCodec.corrupted("vector index \"%s\"".formatted(layout.index().name()));
      }
      for (ByteBuffer in = ByteBuffer.wrap(stored); in.hasRemaining(); ) {
        centres.add(DenseVector.read(in));
      }
    }
    known = new Centroids(centres, header.getLong());
    cached = known;
    return known;
  }

  public void store(Centroids centroids, KeyLoad load) {
    int pieces = 0;
    ByteSink piece = new ByteSink();
    for (int list = 0; list < centroids.centres().size(); list++) {
      piece.bytes(centroids.centres().get(list).toBytes());
      if (piece.length() >= PIECE_BYTES || list == centroids.lists() - 1) {
        load.put(pieceKey(++pieces), piece.toBytes());
        piece.reset();
      }
    }
    ByteBuffer header = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
    load.put(pieceKey(0), header.putInt(pieces).putLong(centroids.trainedOn()).array());
  }
}
