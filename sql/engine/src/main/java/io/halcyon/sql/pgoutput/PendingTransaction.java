package io.halcyon.sql.pgoutput;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Lsn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Collects the messages of one commit timestamp in their order, and sends them as one transaction.
/// Their positions are counted back from the commit, so none can be sent earlier. Not thread-safe.
final class PendingTransaction implements ChangeSink, AutoCloseable {
  /// PostgreSQL reserves the lower transaction ids.
  private static final int FIRST_TRANSACTION_ID = 3;

  /// In the spool, the type of an entry that holds an index into `descriptions`.
  private static final char DESCRIPTION = 'R';

  private final long timestamp;
  private final MessageSpool messages;
  private final List<RelationMessages> descriptions = new ArrayList<>();

  /// The latest of the descriptions for each relation.
  private final Map<Integer, RelationMessages> relations = new HashMap<>();

  /// The number of messages that have yet to be sent before the commit.
  private long unsent;

  PendingTransaction(long timestamp, SpillSpace space) {
    this.timestamp = timestamp;
    this.messages = new MessageSpool(space);
  }

  /// Adds one message for all relations, unless there are none.
  void truncate(List<RelationMessages> truncated, int options) {
    if (truncated.isEmpty()) {
      return;
    }
    MessageBuilder message = new MessageBuilder('T').int32(truncated.size()).int8(options);
    for (RelationMessages relation : truncated) {
      addDescription(relation);
      message.int32(relation.id());
    }
    messages.add(message.build());
  }

  @Override
  public void insert(RelationMessages relation, byte[] message) {
    add(relation, message);
  }

  @Override
  public void update(RelationMessages relation, byte[] message) {
    add(relation, message);
  }

  @Override
  public void update(RelationMessages relation, KeyUpdate update) {
    add(relation, update.update());
  }

  @Override
  public void delete(RelationMessages relation, byte[] message) {
    add(relation, message);
  }

  void add(RelationMessages relation, byte[] message) {
    addDescription(relation);
    messages.add(message);
  }

  private void addDescription(RelationMessages relation) {
    if (!relation.equals(relations.put(relation.id(), relation))) {
      messages.add(new MessageBuilder(DESCRIPTION).int32(descriptions.size()).build());
      descriptions.add(relation);
    }
  }

  /// Sends the transaction, unless it is empty.
  ///
  /// @param described the relations as the client knows them, by id; updated
  void send(DecoderOutput output, Map<Integer, RelationMessages> described) {
    if (messages.count() == 0) {
      return;
    }
    unsent = 1 + messages.count() - descriptions.size();
    long commit = Lsn.ofCommit(timestamp).position();
    long micros = Calendar.ofUnixMillis(HlcTimestamp.millisOf(timestamp));
    emit(new MessageBuilder('B').int64(commit).int64(micros).int32(id()).build(), output);
    messages.forEach((message, _) -> {
      if (message[0] == DESCRIPTION) {
        describe(descriptions.get(ByteBuffer.wrap(message).getInt(1)), output, described);
      } else {
        emit(message, output);
      }
    });
    Lsn end = Lsn.after(timestamp);
    output.commit(
        end,
        new MessageBuilder('C').int8(0).int64(commit).int64(end.position()).int64(micros).build());
  }

  /// Returns a transaction id, which is a label only. It repeats after some hours.
  private int id() {
    HlcTimestamp time = new HlcTimestamp(timestamp);
    long count = (time.millis() << 8) + time.counter();
    return FIRST_TRANSACTION_ID + Math.floorMod(count, Integer.MAX_VALUE - FIRST_TRANSACTION_ID);
  }

  private void emit(byte[] message, DecoderOutput output) {
    output.onProgress();
    output.message(Lsn.ofMessage(timestamp, --unsent), message);
  }

  /// Descriptions have no position, as in PostgreSQL, since each connection gets them again.
  private static void describe(
      RelationMessages relation, DecoderOutput output, Map<Integer, RelationMessages> described) {
    if (!relation.equals(described.put(relation.id(), relation))) {
      relation.messages().forEach(message -> output.message(Lsn.NONE, message.array()));
    }
  }

  @Override
  public void close() {
    messages.close();
  }
}
