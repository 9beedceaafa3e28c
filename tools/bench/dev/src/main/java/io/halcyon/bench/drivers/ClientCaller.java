package io.halcyon.bench.drivers;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlRow;
import io.halcyon.client.SqlSession;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The pooled calls of the Java client. Thread-safe outside a transaction.
///
/// @param transaction null outside a transaction
record ClientCaller(SqlClient pool, @Nullable SqlSession transaction) implements Caller {
  @Override
  public long read(String sql, long... parameters) {
    Object[] values = boxed(parameters);
    long sum = 0;
    for (SqlRow row :
        transaction == null ? pool.query(sql, values) : transaction.query(sql, values)) {
      sum += row.getLong(0) + row.getLong(1) + String.valueOf(row.getString(2)).length();
    }
    return sum;
  }

  @Override
  public long update(String sql, long... parameters) {
    Object[] values = boxed(parameters);
    return transaction == null ? pool.update(sql, values) : transaction.update(sql, values);
  }

  private static Object[] boxed(long[] parameters) {
    Object[] values = new Object[parameters.length];
    Arrays.setAll(values, i -> parameters[i]);
    return values;
  }

  @Override
  public long batch(String sql, List<List<Object>> rows) {
    return Arrays.stream(pool.batch(sql, rows)).sum();
  }

  @Override
  public void transact(Body body) {
    pool.transact(session -> {
      try {
        body.run(new ClientCaller(pool, session));
        return true;
      } catch (SQLException e) {
        throw new IllegalStateException(e);
      }
    });
  }
}
