package io.halcyon.sql.pgoutput;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.table.write.ChangeRecords;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.text.scalar.Encoding;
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

  private static final char MESSAGE = 'M';

  /// The offset of a `Message`'s position, which is filled in when it is sent.
  private static final int MESSAGE_POSITION = 2;

  private final long timestamp;
  private final MessageSpool messages;
  private final MessageSpool nonTransactional;
  private final List<RelationMessages> descriptions = new ArrayList<>();

  /// The latest of the descriptions for each relation.
  private final Map<Integer, RelationMessages> relations = new HashMap<>();

  /// The number of messages that have yet to be sent before the commit.
  private long unsent;

  PendingTransaction(long timestamp, SpillSpace space) {
    this.timestamp = timestamp;
    this.messages = new MessageSpool(space);
    this.nonTransactional = new MessageSpool(space);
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

  void message(ChangeRecords.Message message, Encoding encoding) {
    (message.transactional() ? messages : nonTransactional)
        .add(
            new MessageBuilder(MESSAGE)
                .int8(message.transactional() ? 1 : 0)
                .int64(0)
                .name(message.prefix(), encoding)
                .counted(message.content().array())
                .build());
  }

  private void addDescription(RelationMessages relation) {
    if (!relation.equals(relations.put(relation.id(), relation))) {
      messages.add(new MessageBuilder(DESCRIPTION).int32(descriptions.size()).build());
      descriptions.add(relation);
    }
  }

  /// Sends the non-transactional messages, and then the transaction unless it is empty.
  ///
  /// @param described the relations as the client knows them, by id; updated
  void send(DecoderOutput output, Map<Integer, RelationMessages> described) {
    long inTransaction = messages.count() == 0 ? 0 : 1 + messages.count() - descriptions.size();
    unsent = nonTransactional.count() + inTransaction;
    nonTransactional.forEach((message, _) -> {
      if (unsent > 1) {
        emit(message, output);
      } else {
        // A client that confirms this position must not get the message again.
        output.commit(Lsn.after(timestamp), positioned(message, Lsn.after(timestamp)));
      }
    });
    if (inTransaction == 0) {
      return;
    }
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
    Lsn position = Lsn.ofMessage(timestamp, --unsent);
    output.message(position, positioned(message, position));
  }

  private static byte[] positioned(byte[] message, Lsn position) {
    if (message[0] == MESSAGE) {
      ByteBuffer.wrap(message).putLong(MESSAGE_POSITION, position.position());
    }
    return message;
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
    try (nonTransactional) {
      messages.close();
    }
  }
}
