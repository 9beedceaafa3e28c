package io.halcyon.sql.session;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.memory.Spool;
import io.halcyon.sql.settings.ParsedSettings;
import io.halcyon.sql.settings.Settings;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Buffers a statement's result, so that the statement can be retried without the client noticing.
/// The result of a statement that can conflict is kept whole, in memory or in a spill file. Any
/// other is kept while it is small. Owned by the session's thread.
final class RetryableResultBuffer implements AutoCloseable {
  private static final long BYTES_MAX = 64 << 10;

  private final Client client;
  private final Settings settings;
  private final List<Buffered> batches = new ArrayList<>();
  private List<OutputColumn> columns = List.of();
  private Supplier<@Nullable MemoryBudget> budgets = () -> null;
  private @Nullable MemoryBudget budget;
  // The rows that follow `batches`.
  private @Nullable Spool overflow;
  private boolean returnsRows;
  private long bytes;
  private boolean streaming;

  /// Rows with the settings that decide their text, which `set_config` may change at any row.
  private record Buffered(Batch rows, ParsedSettings settings) {}

  /// @param buffers whether to buffer at all
  RetryableResultBuffer(Client client, Settings settings, boolean buffers) {
    this.client = client;
    this.settings = settings;
    this.streaming = !buffers;
  }

  /// Sets the memory for a large result.
  ///
  /// @param memory supplies a budget that outlasts the transaction, or null to stream the result
  void overflowTo(Supplier<@Nullable MemoryBudget> memory) {
    budgets = memory;
  }

  void columns(List<OutputColumn> announced) {
    columns = announced;
    returnsRows = true;
    if (streaming) {
      client.columns(columns);
    }
  }

  void add(Batch batch) {
    if (streaming) {
      client.rows(columns, batch);
      return;
    }
    if (overflow != null) {
      overflow.add(batch);
      return;
    }
    batches.add(new Buffered(batch, settings.parsed()));
    bytes += SizeEstimator.of(batch);
    if (bytes <= BYTES_MAX) {
      return;
    }
    budget = budgets.get();
    if (budget == null) {
      flush();
    } else {
      overflow = new Spool(Lists.map(columns, OutputColumn::type), budget.operator(_ -> {}));
    }
  }

  /// Sends the buffered rows, and stops buffering.
  void flush() {
    if (streaming) {
      return;
    }
    streaming = true;
    if (returnsRows) {
      client.columns(columns);
    }
    batches.forEach(this::send);
    if (overflow != null) {
      try (BatchSource rest = overflow.read()) {
        for (Batch batch = rest.next(); batch != null; batch = rest.next()) {
          send(new Buffered(batch, batches.getLast().settings()));
        }
      }
    }
    batches.clear();
  }

  private void send(Buffered batch) {
    settings.sendWith(batch.settings(), () -> client.rows(columns, batch.rows()));
  }

  @Override
  public void close() {
    if (overflow != null) {
      overflow.close();
    }
    if (budget != null) {
      budget.close();
    }
  }
}
