package io.halcyon.sql.session;

import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A client that drops what it receives. Stateless.
public enum SilentClient implements Client {
  INSTANCE;

  @Override
  public void columns(List<OutputColumn> columns) {}

  @Override
  public void rows(List<OutputColumn> columns, Batch rows) {}

  @Override
  public void done(String tag) {}

  @Override
  public void emptyQuery() {}

  @Override
  public void notice(String severity, SqlError notice) {}

  @Override
  public void setting(String name, String value) {}

  @Override
  public void copyIn(int columns, boolean binary) {}

  @Override
  public byte @Nullable [] copyData() {
    return null;
  }

  @Override
  public void copyOut(int columns, boolean binary) {}

  @Override
  public void copyData(List<byte[]> rows) {}

  @Override
  public void copyDone() {}
}
