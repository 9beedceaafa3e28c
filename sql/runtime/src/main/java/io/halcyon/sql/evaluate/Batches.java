package io.halcyon.sql.evaluate;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds batches from rows and from other batches. Stateless.
public final class Batches {
  private Batches() {}

  /// Converts rows to a batch.
  public static Batch of(List<@Nullable Object[]> rows, List<OutputColumn> columns) {
    List<Vector> vectors = new ArrayList<>();
    for (int column = 0; column < columns.size(); column++) {
      VectorBuilder builder =
          new VectorBuilder(columns.get(column).type().physicalType(), rows.size());
      for (@Nullable Object[] row : rows) {
        builder.add(row[column]);
      }
      vectors.add(builder.build());
    }
    return new Batch(rows.size(), vectors);
  }

  /// Concatenates batches.
  public static Batch concat(List<Batch> batches, List<OutputColumn> columns) {
    return batches.size() == 1 ? batches.getFirst() : copy(batches, columns);
  }

  /// Concatenates batches into a copy that shares no memory with them.
  public static Batch copy(List<Batch> batches, List<OutputColumn> columns) {
    int size = Math.toIntExact(batches.stream().mapToLong(Batch::size).sum());
    List<Vector> vectors = new ArrayList<>();
    for (int column = 0; column < columns.size(); column++) {
      VectorBuilder builder = new VectorBuilder(columns.get(column).type().physicalType(), size);
      for (Batch batch : batches) {
        builder.addAll(batch.columns().get(column), batch.size());
      }
      vectors.add(builder.build(size));
    }
    return new Batch(size, vectors);
  }

  /// Concatenates the columns of two batches of equal size.
  public static Batch beside(Batch left, Batch right) {
    List<Vector> columns = new ArrayList<>(left.columns());
    columns.addAll(right.columns());
    return new Batch(left.size(), columns);
  }

  /// Returns rows of NULLs.
  public static Batch nulls(List<OutputColumn> columns, int size) {
    List<Vector> vectors = new ArrayList<>();
    for (OutputColumn column : columns) {
      vectors.add(Vector.repeat(column.type().physicalType(), null, size));
    }
    return new Batch(size, vectors);
  }
}
