package io.halcyon.sql.session;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.copy.BinaryCopy;
import io.halcyon.sql.copy.CopyFormat;
import io.halcyon.sql.copy.CopyWriter;
import io.halcyon.sql.copy.ForceOptions;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.statement.EngineSession;
import io.halcyon.sql.statement.Prepared;
import io.halcyon.sql.statement.RowSink;
import io.halcyon.sql.statement.Rows;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs `COPY` between a table, or a query, and the client.
final class CopyRunner {
  private final EngineSession engine;
  private final SessionExecutor executor;
  private final Settings settings;
  private final Client client;

  CopyRunner(EngineSession engine, SessionExecutor executor, Settings settings, Client client) {
    this.engine = engine;
    this.executor = executor;
    this.settings = settings;
    this.client = client;
  }

  /// @return the command tag
  String run(DataStatement.Copy copy) {
    if (copy.file() != null || copy.program()) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "COPY to or from a file of the server")
          .withHint("Use COPY ... STDIN or STDOUT, or psql's \\copy.");
    }
    CopyFormat format = CopyFormat.of(copy.options(), copy.from(), settings.clientEncoding());
    Set<String> seen = new HashSet<>();
    for (String column : copy.columns()) {
      if (!seen.add(column)) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN, "column \"%s\" specified more than once".formatted(column));
      }
    }
    return copy.from() ? copyFrom(copy, format) : copyTo(copy, format);
  }

  private String copyTo(DataStatement.Copy copy, CopyFormat format) {
    Statement source = copy.statement();
    if (source == null) {
      source = select(copy);
    }
    SessionContext context = executor.context();
    Prepared prepared = engine.prepare(source, List.of(), context);
    if (!prepared.returnsRows()) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "COPY query must have a RETURNING clause");
    }
    long count = 0;
    try (Rows rows = engine.execute(prepared, new @Nullable Object[0], context)) {
      ForceOptions forceOptions = ForceOptions.of(copy.options(), format, false, rows.columns());
      CopyWriter writer = new CopyWriter(format, forceOptions, rows.columns());
      BinaryCopy binary = new BinaryCopy(rows.columns(), format.encoding());
      client.copyOut(rows.columns().size(), format.binary());
      if (format.header() != CopyFormat.Header.NONE) {
        client.copyData(List.of(writer.header()));
      }
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        client.copyData(format.binary() ? binary.rows(batch) : writer.rows(batch, context));
        count += batch.size();
      }
      if (format.binary()) {
        client.copyData(List.of(binary.end()));
      }
      client.copyDone();
    }
    return "COPY " + count;
  }

  /// Returns the columns that `COPY FROM` would accept; empty if the relation is not a stored
  /// table.
  private List<String> copyableColumns(DataStatement.Copy copy) {
    List<String> name = Objects.requireNonNull(copy.table()).parts();
    return executor.lookUp(context ->
        Objects.requireNonNull(context.services().lastCatalogView()).find(name)
                instanceof TableDescriptor table
            ? Lists.map(
                Lists.filter(table.columns(), ColumnDescriptor::copied), ColumnDescriptor::name)
            : List.of());
  }

  /// Returns a query that selects the table's rows.
  private Query select(DataStatement.Copy copy) {
    Position at = copy.at();
    List<Query.Item> items = new ArrayList<>();
    List<String> columns = copy.columns().isEmpty() ? copyableColumns(copy) : copy.columns();
    if (columns.isEmpty()) {
      items.add(new Query.Item(at, new Expression.ColumnRef(at, List.of(), true), null));
    }
    for (String column : columns) {
      items.add(new Query.Item(at, new Expression.ColumnRef(at, List.of(column), false), null));
    }
    TableRef table =
        new TableRef.Relation(at, Objects.requireNonNull(copy.table()), false, null, null);
    Query.Select select =
        new Query.Select(
            at,
            Query.Distinct.NONE,
            items,
            null,
            List.of(table),
            null,
            null,
            null,
            null,
            List.of());
    return new Query(at, null, select, List.of(), null, List.of());
  }

  private String copyFrom(DataStatement.Copy copy, CopyFormat format) {
    if (copy.where() != null) {
      throw SqlError.unsupported("COPY FROM with WHERE", copy.at());
    }
    SessionContext context = executor.context();
    List<String> name = Objects.requireNonNull(copy.table()).parts();
    RowSink sink = engine.insertInto(name, copy.columns(), context);
    ForceOptions forceOptions = ForceOptions.of(copy.options(), format, true, sink.columns());
    return "COPY "
        + new CopyFrom(settings, executor, client, format, sink, name.getLast()).run(forceOptions);
  }
}
