package io.halcyon.sql.pgoutput;

import static java.util.Objects.requireNonNull;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.memory.SpillSpace;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Lsn;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Collects the messages of one commit timestamp, which arrive in key order, and sends them as one
/// transaction: truncations, deletes, updates, inserts. Each of these releases the unique keys that
/// the next may take. Not thread-safe.
final class PendingTransaction implements AutoCloseable {
  /// PostgreSQL reserves the lower transaction ids.
  private static final int FIRST_TRANSACTION_ID = 3;

  private final long timestamp;
  private final Map<Integer, RelationMessages> relations = new HashMap<>();
  private final Set<Integer> truncated = new TreeSet<>();
  private final MessageSpool deletes;
  private final MessageSpool updates;
  private final MessageSpool keyUpdates;
  private final MessageSpool inserts;

  /// The number of messages that have yet to be sent before the commit.
  private long unsent;

  PendingTransaction(long timestamp, SpillSpace space) {
    this.timestamp = timestamp;
    this.deletes = new MessageSpool(space);
    this.updates = new MessageSpool(space);
    this.keyUpdates = new MessageSpool(space);
    this.inserts = new MessageSpool(space);
  }

  long timestamp() {
    return timestamp;
  }

  void truncate(RelationMessages relation) {
    relations.put(relation.id(), relation);
    truncated.add(relation.id());
  }

  void delete(RelationMessages relation, byte[] message) {
    add(relation, message, deletes);
  }

  void update(RelationMessages relation, byte[] message) {
    add(relation, message, updates);
  }

  void update(RelationMessages relation, KeyUpdate update) {
    add(relation, update.toBytes(), keyUpdates);
  }

  void insert(RelationMessages relation, byte[] message) {
    add(relation, message, inserts);
  }

  private void add(RelationMessages relation, byte[] message, MessageSpool spool) {
    relations.put(relation.id(), relation);
    spool.add(message);
  }

  /// Sends the transaction, unless it is empty.
  ///
  /// @param described the relations as the client knows them, by id; updated
  void send(DecoderOutput output, Map<Integer, RelationMessages> described) {
    if (relations.isEmpty()) {
      return;
    }
    if (keyUpdates.count() > 0) {
      new UpdateOrder(update -> updates.add(update.update()), this::replace, output::onProgress)
          .sort(keyUpdates);
    }
    unsent =
        1 + (truncated.isEmpty() ? 0 : 1) + deletes.count() + updates.count() + inserts.count();
    long commit = Lsn.ofCommit(timestamp).position();
    long micros = Calendar.ofUnixMillis(HlcTimestamp.millisOf(timestamp));
    emit(new MessageBuilder('B').int64(commit).int64(micros).int32(id()).build(), output);
    if (!truncated.isEmpty()) {
      truncated.forEach(id -> describe(id, output, described));
      MessageBuilder message = new MessageBuilder('T').int32(truncated.size()).int8(0);
      truncated.forEach(message::int32);
      emit(message.build(), output);
    }
    for (MessageSpool spool : List.of(deletes, updates, inserts)) {
      spool.forEach((message, _) -> {
        describe(ByteBuffer.wrap(message).getInt(1), output, described);
        emit(message, output);
      });
    }
    Lsn end = Lsn.after(timestamp);
    output.commit(
        end,
        new MessageBuilder('C').int8(0).int64(commit).int64(end.position()).int64(micros).build());
  }

  private void replace(KeyUpdate update) {
    if (update.isReplaceable()) {
      deletes.add(update.delete());
      inserts.add(update.insert());
    } else {
      updates.add(update.update());
    }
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
  private void describe(int id, DecoderOutput output, Map<Integer, RelationMessages> described) {
    RelationMessages relation = requireNonNull(relations.get(id));
    if (!relation.equals(described.put(id, relation))) {
      relation.messages().forEach(message -> output.message(Lsn.NONE, message.array()));
    }
  }

  @Override
  public void close() {
    try (deletes;
        updates;
        keyUpdates;
        inserts) {
      relations.clear();
    }
  }
}
