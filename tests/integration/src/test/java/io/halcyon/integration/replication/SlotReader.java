package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.pgoutput.MessageText;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/// Reads a slot with pgjdbc's replication API, and renders the messages of `pgoutput` as text.
final class SlotReader implements AutoCloseable {
  /// @param positions of its `Begin` and its changes
  record Transaction(List<String> changes, List<Long> positions, LogSequenceNumber end) {}

  private final PublisherSession session;
  private final PGReplicationStream stream;
  private final MessageText text = new MessageText();

  SlotReader(String url, String slot, String publications, LogSequenceNumber from, boolean binary)
      throws SQLException {
    // A test may leave a reader unread for long. A later option in the URL overrides this one.
    session = PublisherSession.replication(url.replace("?", "?options=-c%20wal_sender_timeout=0&"));
    try {
      stream =
          session
              .connection()
              .unwrap(PGConnection.class)
              .getReplicationAPI()
              .replicationStream()
              .logical()
              .withSlotName(slot)
              .withStartPosition(from)
              .withAutomaticFlush(false)
              .withSlotOption("proto_version", 1)
              .withSlotOption("publication_names", publications)
              .withSlotOption("binary", binary)
              .start();
    } catch (SQLException e) {
      session.close();
      throw e;
    }
  }

  SlotReader(String url, String slot, String publications) throws SQLException {
    this(url, slot, publications, LogSequenceNumber.INVALID_LSN, false);
  }

  /// Waits for the next transaction.
  Transaction next() throws SQLException {
    return rest(Objects.requireNonNull(stream.read()));
  }

  /// Returns the changes of each transaction up to a position.
  List<List<String>> upTo(String position) throws SQLException {
    return transactionsUpTo(position).stream().map(Transaction::changes).toList();
  }

  List<Transaction> transactionsUpTo(String position) throws SQLException {
    List<Transaction> all = new ArrayList<>();
    while (stream.getLastReceiveLSN().compareTo(LogSequenceNumber.valueOf(position)) < 0) {
      ByteBuffer begin = stream.readPending();
      if (begin == null) {
        LockSupport.parkNanos(5_000_000);
      } else {
        all.add(rest(begin));
      }
    }
    return all;
  }

  /// Confirms everything that has been received.
  void confirm() throws SQLException {
    stream.setFlushedLSN(stream.getLastReceiveLSN());
    stream.setAppliedLSN(stream.getLastReceiveLSN());
    stream.forceUpdateStatus();
  }

  /// Ends the stream, and returns its connection for further commands.
  PublisherSession finish() throws SQLException {
    stream.close();
    return session;
  }

  private Transaction rest(ByteBuffer begin) throws SQLException {
    assertThat((char) begin.get()).isEqualTo('B');
    long commit = begin.getLong();
    List<String> changes = new ArrayList<>();
    List<Long> positions = new ArrayList<>(List.of(stream.getLastReceiveLSN().asLong()));
    while (true) {
      ByteBuffer in = Objects.requireNonNull(stream.read());
      if (in.get(in.position()) == 'C') {
        assertThat(in.getLong(in.position() + 2)).isEqualTo(commit);
        assertThat(positions).isSorted().doesNotHaveDuplicates();
        assertThat(positions.getLast()).isLessThan(commit);
        return new Transaction(changes, positions, stream.getLastReceiveLSN());
      }
      String change = text.of(in);
      if (change != null) {
        changes.add(change);
        positions.add(stream.getLastReceiveLSN().asLong());
      }
    }
  }

  /// Closes the socket without a last message, which fails if the router has disconnected.
  @Override
  public void close() throws SQLException {
    session.connection().abort(Runnable::run);
  }
}
