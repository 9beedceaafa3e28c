package io.halcyon.sql.session;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Position;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.copy.BinaryCopy;
import io.halcyon.sql.copy.BinaryCopyReader;
import io.halcyon.sql.copy.CopyFormat;
import io.halcyon.sql.copy.CopyReader;
import io.halcyon.sql.copy.CopyWriter;
import io.halcyon.sql.copy.Forced;
import io.halcyon.sql.engine.Prepared;
import io.halcyon.sql.engine.RowSink;
import io.halcyon.sql.engine.Rows;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.text.BinaryFormats;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs `COPY` between a table, or a query, and the client.
final class Copying {
  private final SqlSession session;
  private final Client client;

  Copying(SqlSession session, Client client) {
    this.session = session;
    this.client = client;
  }

  /// @return the command tag
  String run(DataStatement.Copy copy) {
    if (copy.file() != null || copy.program()) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "COPY to or from a file of the server")
          .withHint("Use COPY ... STDIN or STDOUT, or psql's \\copy.");
    }
    CopyFormat format = CopyFormat.of(copy.options());
    Set<String> seen = new HashSet<>();
    for (String column : copy.columns()) {
      if (!seen.add(column)) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN, "column \"%s\" specified more than once".formatted(column));
      }
    }
    return copy.from() ? in(copy, format) : out(copy, format);
  }

  private String out(DataStatement.Copy copy, CopyFormat format) {
    Statement source = copy.statement();
    if (source == null) {
      source = select(copy);
    }
    SessionContext context = session.context();
    Prepared prepared = session.engine().prepare(source, List.of(), context);
    if (!prepared.returnsRows()) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "COPY query must have a RETURNING clause");
    }
    long count = 0;
    try (Rows rows = session.engine().execute(prepared, new @Nullable Object[0], context)) {
      Forced forced = Forced.of(copy.options(), format, false, rows.columns());
      CopyWriter writer = new CopyWriter(format, forced, rows.columns());
      BinaryCopy binary = new BinaryCopy(rows.columns());
      client.copyOut(rows.columns().size(), format.binary());
      if (format.header()) {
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

  /// Returns the columns that could be copied in again; none of what is no stored table.
  private List<String> copied(DataStatement.Copy copy) {
    List<String> name = Objects.requireNonNull(copy.table()).parts();
    return session.consult(context ->
        Objects.requireNonNull(context.services().seen()).find(name)
                instanceof TableDescriptor table
            ? Lists.map(
                Lists.filter(table.columns(), ColumnDescriptor::copied), ColumnDescriptor::name)
            : List.of());
  }

  /// Returns the query of a table's rows.
  private Query select(DataStatement.Copy copy) {
    Position at = copy.at();
    List<Query.Item> items = new ArrayList<>();
    List<String> columns = copy.columns().isEmpty() ? copied(copy) : copy.columns();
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

  private String in(DataStatement.Copy copy, CopyFormat format) {
    if (copy.where() != null) {
      throw SqlError.unsupported("COPY FROM with WHERE", copy.at());
    }
    SessionContext context = session.context();
    List<String> name = java.util.Objects.requireNonNull(copy.table()).parts();
    RowSink sink = session.engine().insertInto(name, copy.columns(), context);
    Forced forced = Forced.of(copy.options(), format, true, sink.columns());
    client.copyIn(sink.columns().size(), format.binary());
    Filling filling = new Filling(sink, context, name.getLast());
    if (format.binary()) {
      BinaryCopyReader reader = new BinaryCopyReader(client::copyData, sink.columns().size());
      for (var row = reader.row(); row != null; row = reader.row()) {
        filling.add(row);
      }
    } else {
      CopyReader reader = new CopyReader(format, forced, filling::add);
      filling.reader = reader;
      for (byte[] bytes = client.copyData(); bytes != null; bytes = client.copyData()) {
        reader.add(bytes);
      }
      reader.finish();
    }
    filling.flush();
    return "COPY " + sink.finish();
  }

  /// Gathers rows to batches. A field is a text, the bytes of the binary format, or null.
  private static final class Filling {
    private static final int BATCH_BYTES_MAX = 4 << 20;

    private final RowSink sink;
    private final SessionContext context;
    private final String table;
    private final List<OutputColumn> columns;
    private final List<List<?>> rows = new ArrayList<>();
    private @Nullable CopyReader reader;
    private long bytes;

    Filling(RowSink sink, SessionContext context, String table) {
      this.sink = sink;
      this.context = context;
      this.table = table;
      this.columns = sink.columns();
    }

    void add(List<?> row) {
      if (row.size() > columns.size()) {
        throw new SqlError(SqlState.BAD_COPY_FILE_FORMAT, "extra data after last expected column");
      }
      if (row.size() < columns.size()) {
        throw new SqlError(
            SqlState.BAD_COPY_FILE_FORMAT,
            "missing data for column \"%s\"".formatted(columns.get(row.size()).name()));
      }
      rows.add(row);
      for (Object field : row) {
        bytes +=
            field instanceof String text
                ? text.length()
                : field instanceof byte[] binary ? binary.length : 0;
      }
      if (rows.size() == Batch.ROWS || bytes >= BATCH_BYTES_MAX) {
        flush();
      }
    }

    void flush() {
      if (rows.isEmpty()) {
        return;
      }
      List<Vector> vectors = new ArrayList<>();
      for (int i = 0; i < columns.size(); i++) {
        OutputColumn column = columns.get(i);
        VectorBuilder builder = new VectorBuilder(column.type().carrier(), rows.size());
        for (List<?> row : rows) {
          Object field = row.get(i);
          builder.add(field == null ? null : value(column, field));
        }
        vectors.add(builder.build());
      }
      Batch batch = new Batch(rows.size(), vectors);
      rows.clear();
      bytes = 0;
      sink.add(batch);
    }

    private Object value(OutputColumn column, Object field) {
      SqlType type = column.type();
      try {
        Object read =
            field instanceof String text
                ? TextFormats.read(type, column.modifier(), text, context)
                : BinaryFormats.read(type, (byte[]) field);
        return Fitted.to(type, column.modifier(), read, context);
      } catch (SqlError e) {
        String where =
            reader == null
                ? "COPY %s, column %s".formatted(table, column.name())
                : "COPY %s, line %d or before, column %s: \"%s\""
                    .formatted(table, reader.line(), column.name(), field);
        throw e.detail() == null ? e.withDetail(where) : e;
      }
    }
  }
}
