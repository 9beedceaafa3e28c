package io.halcyon.router.replication;

import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.feed.KeyChanges;
import io.halcyon.router.watch.Cursor;
import io.halcyon.router.watch.Watches;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.catalog.ChangefeedSchema;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.pgoutput.DecoderOutput;
import io.halcyon.sql.pgoutput.LogicalDecoder;
import io.halcyon.sql.pgoutput.ValueFormat;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.value.Lsn;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the changes of some publications from the shards, and has them decoded. Owned by one
/// thread; blocks.
final class SlotDecoder implements AutoCloseable {
  static final Duration POLL = Duration.ofMillis(100);

  private static final int PROGRESS_MILLIS = 200;

  /// Where changes come from.
  record Sources(DistributedSqlEngine engine, Storage storage, Watches watches) {}

  /// @param after the position above which transactions are wanted
  /// @param onCatalogChange may throw to end the decoding
  record Request(
      int databaseId,
      List<String> publications,
      ValueFormat format,
      Lsn after,
      Runnable onCatalogChange) {}

  private final DistributedSqlEngine engine;
  private final Request request;
  private final DecoderOutput output;
  private final LogicalDecoder decoder;
  private final KeyChanges changes;
  private @Nullable ChangefeedSchema schema;

  /// @throws io.halcyon.sql.error.SqlError 42704 if a publication does not exist
  SlotDecoder(Sources sources, Request request, DecoderOutput output) {
    this.engine = sources.engine();
    this.request = request;
    this.output = output;
    long after = request.after().timestamp();
    this.decoder =
        new LogicalDecoder(
            new LogicalDecoder.Source(
                sources.storage(),
                this::catalogAt,
                () -> engine.catalog().in(request.databaseId()),
                request.publications()),
            after,
            request.format(),
            engine.memory(),
            output);
    this.changes = new KeyChanges(sources.watches(), PROGRESS_MILLIS);
    changes.follow(decoder.prefixes(), Cursor.after(after));
  }

  private LayoutCache catalogAt(long timestamp) {
    ChangefeedSchema previous = schema;
    ChangefeedSchema found =
        previous == null ? engine.schemaAt(timestamp) : engine.schemaAt(timestamp, previous);
    schema = found;
    request.onCatalogChange().run();
    return found.layouts().inDatabase(request.databaseId());
  }

  /// Decodes what arrives within {@link #POLL}, and returns a position below which the output has
  /// all transactions.
  Lsn poll() {
    output.onProgress();
    changes.poll(POLL, this::decode);
    return resolved();
  }

  /// Returns a position below which the output has all transactions.
  Lsn resolved() {
    long sent = decoder.sentUpTo();
    return sent > request.after().timestamp() ? Lsn.after(sent) : request.after();
  }

  private void decode(WatchResponse message) {
    for (WatchEvent event : message.getEventsList()) {
      output.onProgress();
      boolean otherKeys =
          decoder.change(
              event.getTimestamp(),
              event.getKey().toByteArray(),
              event.getKind() == WatchEvent.Kind.DELETE ? null : event.getValue().toByteArray(),
              event.hasReplaced() ? event.getReplaced().toByteArray() : null);
      if (otherKeys) {
        changes.follow(decoder.prefixes(), Cursor.afterEvent(event));
        return;
      }
    }
    if (decoder.resolve(message.getResolvedTimestamp())) {
      changes.follow(decoder.prefixes(), Cursor.after(message.getResolvedTimestamp()));
    }
  }

  @Override
  public void close() {
    try (decoder) {
      changes.close();
    }
  }
}
