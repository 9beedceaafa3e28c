package io.halcyon.backup.restore;

import com.google.protobuf.ByteString;
import io.halcyon.backup.BackupException;
import io.halcyon.backup.parts.Execution;
import io.halcyon.backup.rpc.Loads;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.BeginTablesRequest;
import io.halcyon.proto.v1.BeginTablesResponse;
import io.halcyon.proto.v1.FinishTablesRequest;
import io.halcyon.proto.v1.KeepTablesRequest;
import io.halcyon.proto.v1.SavedTables;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The tables that a restore brings, from the numbers that their keys are given until they appear.
/// The cluster removes what was loaded for them if it hears nothing for ten minutes; so a thread
/// speaks up in between.
///
/// Used by one thread.
final class Tables implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Tables.class);
  private static final Duration KEEP_EVERY = Duration.ofMinutes(2);

  /// Routers of older releases refuse a compressed catalog, so only one near the limit of a message
  /// is compressed.
  private static final int PLAIN_BYTES_MAX = 15 << 20;

  private static final String BEGUN = "tables";

  private record Begun(Map<Integer, Integer> numbers, List<String> notes) {}

  private final Loads connection;
  private final SavedTables saved;
  private final Map<Integer, Integer> numbers;
  private final List<String> notes;
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread keeper;
  

  /// @param catalog the backup's, as records
  /// @param sourceClusterId the cluster that was backed up; empty unless all of it is restored
  /// @throws HalcyonException if the cluster cannot take them
  Tables(Execution<Loads> execution, byte[] catalog, Selection selection, String sourceClusterId)
      throws IOException, InterruptedException {
    boolean large = catalog.length > PLAIN_BYTES_MAX;
    this.connection = execution.cluster();
    this.saved =
        SavedTables.newBuilder()
            .setCatalog(large ? gzip(catalog) : ByteString.copyFrom(catalog))
            .setGzip(large)
            .addAllNames(selection.tables())
            .setDatabase(selection.database())
            .setNewName(selection.newName())
            .setIgnorePlacement(selection.ignorePlacement())
            .build();
    boolean resumed = execution.recall(BEGUN, Begun.class) != null;
    Begun begun = execution.once(BEGUN, Begun.class, () -> begin(sourceClusterId));
    this.numbers = begun.numbers();
    this.notes = begun.notes();
    if (resumed) {
      renew();
    }
    this.keeper = Thread.ofVirtual().name("halcyon-restore-keep").start(this::keep);
  }

  private Begun begin(String sourceClusterId) {
    BeginTablesResponse begun =
        connection.beginTables(
            BeginTablesRequest.newBuilder()
                .setTables(saved)
                .setSourceClusterId(sourceClusterId)
                .build());
    if (!begun.getSelectionUnderstood() && !(saved.getDatabase() + saved.getNewName()).isEmpty()) {
      throw new BackupException("a router is too old for --database and --as; upgrade all routers");
    }
    return new Begun(begun.getNumbersMap(), List.copyOf(begun.getNotesList()));
  }

  /// Returns the storage ids that an execution has allocated.
  static Collection<Integer> allocatedBy(Execution<?> execution) {
    Begun begun = execution.recall(BEGUN, Begun.class);
    return begun == null ? List.of() : begun.numbers().values();
  }

  private void renew() {
    connection.keepTables(KeepTablesRequest.newBuilder().addAllNumbers(numbers.values()).build());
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
        try {
          renew();
        } catch (HalcyonException e) {
          // If the ids have expired, finishing fails.
          log.atWarn().addKeyValue("problem", e.getMessage()).log("restored tables were not renewed");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Makes the tables appear; all that was loaded must be there.
  void finish() {
    connection.finishTables(
            FinishTablesRequest.newBuilder().setTables(saved).putAllNumbers(numbers).build());
  }

  @Override
  public void close() {
    ended.countDown();
    keeper.interrupt();
  }
}
