package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/// Reads a slot with pgjdbc's replication API, and renders the messages of `pgoutput` as text.
final class SlotReader implements AutoCloseable {
  /// @param positions of its `Begin` and its changes
  record Transaction(List<String> changes, List<Long> positions, LogSequenceNumber end) {}

  private final PublisherSession session;
  private final PGReplicationStream stream;
  private final Map<Integer, String> relations = new HashMap<>();
  private final List<String> descriptions = new ArrayList<>();

  SlotReader(String url, String slot, String publications, LogSequenceNumber from, boolean binary)
      throws SQLException {
    session = PublisherSession.replication(url);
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
    List<List<String>> all = new ArrayList<>();
    while (stream.getLastReceiveLSN().compareTo(LogSequenceNumber.valueOf(position)) < 0) {
      ByteBuffer begin = stream.readPending();
      if (begin == null) {
        LockSupport.parkNanos(5_000_000);
      } else {
        all.add(rest(begin).changes());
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

  /// Returns the `Type` and `Relation` messages so far.
  List<String> descriptions() {
    return descriptions;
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
      char type = (char) in.get();
      switch (type) {
        case 'C' -> {
          assertThat(in.getLong(in.position() + 1)).isEqualTo(commit);
          assertThat(positions).isSorted().doesNotHaveDuplicates();
          assertThat(positions.getLast()).isLessThan(commit);
          return new Transaction(changes, positions, stream.getLastReceiveLSN());
        }
        case 'Y' -> {
          var _ = in.getInt();
          descriptions.add("type " + name(in) + "." + name(in));
        }
        case 'R' -> relation(in);
        default -> {
          changes.add(type == 'T' ? truncate(in) : change(type, in));
          positions.add(stream.getLastReceiveLSN().asLong());
        }
      }
    }
  }

  private void relation(ByteBuffer in) {
    int id = in.getInt();
    var _ = name(in);
    relations.put(id, name(in));
    StringBuilder text = new StringBuilder(relations.get(id) + " " + (char) in.get());
    for (int columns = in.getShort(); columns > 0; columns--) {
      text.append(in.get() == 1 ? " *" : " ").append(name(in));
      var _ = in.getLong(); // type and modifier
    }
    descriptions.add(text.toString());
  }

  private String truncate(ByteBuffer in) {
    int count = in.getInt();
    var _ = in.get();
    return IntStream.range(0, count)
        .mapToObj(_ -> relations.get(in.getInt()))
        .sorted()
        .collect(Collectors.joining(" ", "T ", ""));
  }

  private String change(char type, ByteBuffer in) {
    StringBuilder text = new StringBuilder(type + " " + relations.get(in.getInt()));
    while (in.hasRemaining()) {
      text.append(' ').append((char) in.get());
      List<String> values = new ArrayList<>();
      for (int columns = in.getShort(); columns > 0; columns--) {
        char kind = (char) in.get();
        byte[] bytes = new byte[kind == 'n' ? 0 : in.getInt()];
        in.get(bytes);
        values.add(
            kind == 'b'
                ? HexFormat.of().formatHex(bytes)
                : new String(bytes, StandardCharsets.UTF_8));
      }
      text.append('(').append(String.join(",", values)).append(')');
    }
    return text.toString();
  }

  private static String name(ByteBuffer in) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (byte next = in.get(); next != 0; next = in.get()) {
      bytes.write(next);
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }

  @Override
  public void close() throws SQLException {
    session.close();
  }
}
