package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.SqlParameterRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The parameters of a batch, which it sends in requests of bounded size. Immutable.
final class SqlBatch {
  private static final int REQUEST_ROWS_MAX = 1_000;
  private static final int REQUEST_BYTES = 256 << 10;

  private final List<SqlParameterRow> rows;

  /// @throws IllegalArgumentException if a parameter's class has no SQL type
  /// @throws SqlException 22021 if a text has an invalid character
  SqlBatch(List<? extends List<?>> parameters) {
    rows = new ArrayList<>(parameters.size());
    for (List<?> values : parameters) {
      SqlParameterRow.Builder row = SqlParameterRow.newBuilder();
      try {
        values.forEach(value -> row.addParameters(SqlParameters.of(value)));
      } catch (SqlException e) {
        throw e.inBatch(rows.size());
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("batch index " + rows.size() + ": " + e.getMessage(), e);
      }
      rows.add(row.build());
    }
  }

  List<SqlParameterRow> rows() {
    return rows;
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  /// Runs all executions, and returns their row counts.
  ///
  /// @param request sends some executions, in a transaction that is open
  long[] run(Function<List<SqlParameterRow>, SqlResult> request) {
    long[] counts = new long[rows.size()];
    int done = 0;
    while (done < counts.length) {
      int end = endOfRequest(done);
      try (SqlResult result = request.apply(rows.subList(done, end))) {
        do {
          counts[done] = result.rowCount();
          done++;
        } while (done < end && result.nextStatement());
        result.finish();
      } catch (SqlException e) {
        throw e.inBatch(Math.min(done, end - 1));
      }
      if (done < end) {
        throw new HalcyonException(new Failure.Internal("the router omitted results of a batch"));
      }
    }
    return counts;
  }

  private int endOfRequest(int start) {
    int end = start + 1;
    long bytes = rows.get(start).getSerializedSize();
    while (end < rows.size() && end - start < REQUEST_ROWS_MAX) {
      bytes += rows.get(end).getSerializedSize();
      if (bytes > REQUEST_BYTES) {
        break;
      }
      end++;
    }
    return end;
  }
}
