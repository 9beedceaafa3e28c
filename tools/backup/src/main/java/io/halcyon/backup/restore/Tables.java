package io.halcyon.backup.restore;

import com.google.protobuf.ByteString;
import io.halcyon.backup.BackupException;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.BeginTablesRequest;
import io.halcyon.proto.v1.BeginTablesResponse;
import io.halcyon.proto.v1.FinishTablesRequest;
import io.halcyon.proto.v1.KeepTablesRequest;
import io.halcyon.proto.v1.SavedTables;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// The tables that a restore brings, from the numbers that their keys are given until they appear.
/// The cluster removes what was loaded for them if it hears nothing for ten minutes; so a thread
/// speaks up in between.
///
/// Used by one thread.
final class Tables implements AutoCloseable {
  private static final Duration KEEP_EVERY = Duration.ofMinutes(2);

  /// Routers of older releases refuse a compressed catalog, so only one near the limit of a message
  /// is compressed.
  private static final int PLAIN_BYTES_MAX = 15 << 20;

  private final BackupConnection connection;
  private final SavedTables saved;
  private final Map<Integer, Integer> numbers;
  private final List<String> notes;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread keeper;
  private volatile @Nullable HalcyonException lost;

  /// @param catalog the backup's, as records
  /// @param sourceClusterId the cluster that was backed up; empty unless all of it is restored
  /// @throws HalcyonException if the cluster cannot take them
  Tables(BackupConnection connection, byte[] catalog, Selection selection, String sourceClusterId)
      throws IOException {
    boolean large = catalog.length > PLAIN_BYTES_MAX;
    this.connection = connection;
    this.saved =
        SavedTables.newBuilder()
            .setCatalog(large ? gzip(catalog) : ByteString.copyFrom(catalog))
            .setGzip(large)
            .addAllNames(selection.tables())
            .setDatabase(selection.database())
            .setNewName(selection.newName())
            .setIgnorePlacement(selection.ignorePlacement())
            .build();
    BeginTablesResponse begun =
        connection.beginTables(
            BeginTablesRequest.newBuilder()
                .setTables(saved)
                .setSourceClusterId(sourceClusterId)
                .build());
    if (!begun.getSelectionUnderstood()
        && !(selection.database() + selection.newName()).isEmpty()) {
      throw new BackupException("a router is too old for --database and --as; upgrade all routers");
    }
    this.numbers = begun.getNumbersMap();
    this.notes = List.copyOf(begun.getNotesList());
    this.keeper = Thread.ofVirtual().name("halcyon-restore-keep").start(this::keep);
  }

  private static ByteString gzip(byte[] bytes) throws IOException {
    ByteString.Output compressed = ByteString.newOutput();
    try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
      out.write(bytes);
    }
    return compressed.toByteString();
  }

  /// Returns what the numbers of SQL's keys are replaced by.
  Map<Integer, Integer> numbers() {
    return numbers;
  }

  /// Returns sentences about what is left out.
  List<String> notes() {
    return notes;
  }

  private void keep() {
    try {
      while (!ended.await(KEEP_EVERY.toMillis(), TimeUnit.MILLISECONDS)) {
        var _ =
            connection.keepTables(
                KeepTablesRequest.newBuilder().addAllNumbers(numbers.values()).build());
      }
    } catch (HalcyonException e) {
      lost = e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Makes the tables appear; all that was loaded must be there.
  void finish() {
    HalcyonException failed = lost;
    if (failed != null) {
      throw failed;
    }
    var _ =
        connection.finishTables(
            FinishTablesRequest.newBuilder().setTables(saved).putAllNumbers(numbers).build());
  }

  @Override
  public void close() {
    ended.countDown();
    keeper.interrupt();
  }
}
