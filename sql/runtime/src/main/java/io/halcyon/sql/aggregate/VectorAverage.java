package io.halcyon.sql.aggregate;

import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.DenseVector;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `avg` of vectors. The sums have double precision, so they cannot overflow.
final class VectorAverage implements Accumulator {
  private long count;
  private double[] sums = {};

  @Override
  public void add(@Nullable Object[] arguments) {
    if (arguments[0] instanceof DenseVector vector) {
      if (count++ == 0) {
        sums = new double[vector.dimensions()];
      }
      float[] elements = vector.fitting(sums.length).elements();
      Arrays.setAll(sums, i -> sums[i] + elements[i]);
    }
  }

  @Override
  public long keptBytes() {
    return (long) Double.BYTES * sums.length;
  }

  @Override
  public @Nullable Object[] partial() {
    ByteBuffer bytes = ByteBuffer.allocate(Double.BYTES * sums.length);
    bytes.asDoubleBuffer().put(sums);
    return new @Nullable Object[] {count, new Bytes(bytes.array())};
  }

  @Override
  public void absorb(@Nullable Object[] partial) {
    var others =
        ByteBuffer.wrap(((Bytes) Objects.requireNonNull(partial[1])).array()).asDoubleBuffer();
    if (others.hasRemaining()) {
      if (count == 0) {
        sums = new double[others.remaining()];
      }
      DenseVector.requireExpected(sums.length, others.remaining());
      Arrays.setAll(sums, i -> sums[i] + others.get(i));
      count += (Long) Objects.requireNonNull(partial[0]);
    }
  }

  @Override
  public @Nullable Object result() {
    return count == 0 ? null : DenseVector.mean(sums, count);
  }
}
