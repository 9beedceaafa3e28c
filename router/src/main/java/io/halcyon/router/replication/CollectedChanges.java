package io.halcyon.router.replication;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.ReplicationSlots.Message;
import io.halcyon.sql.context.ReplicationSlots.Read;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.pgoutput.DecoderOutput;
import io.halcyon.sql.pgoutput.PgOutputOptions;
import io.halcyon.sql.pgoutput.ValueFormat;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Lsn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Collects whole transactions of a slot for an SQL function. Owned by the session's thread.
final class CollectedChanges implements DecoderOutput {
  private static final int MESSAGE_OVERHEAD_BYTES = 96;

  // The offsets in a `Begin` message.
  private static final int COMMIT_POSITION = 1;
  private static final int TRANSACTION_ID = 17;

  private static final int MESSAGE_FLAGS = 1;

  /// Unwinds the decoder when a limit is reached.
  private static final class Complete extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final Read read;
  private final PgOutputOptions options;
  private final SessionContext session;
  private final MemoryBudget budget;
  private final List<Message> messages = new ArrayList<>();
  private Lsn end;
  private long transactionId;

  /// @param end the position after the last commit that is wanted
  CollectedChanges(Read read, Lsn end, SessionContext session, MemoryBudget budget) {
    this.read = read;
    this.options = PgOutputOptions.parse(read.options());
    this.end = end;
    this.session = session;
    this.budget = budget;
  }

  /// Collects the messages, and returns the position below which they are complete.
  Lsn collect(SlotDecoder.Sources sources, HeldSlot slot) {
    String encoding = Objects.requireNonNull(session.services().settings().find("client_encoding"));
    ValueFormat format =
        new ValueFormat(session, Objects.requireNonNull(Encoding.find(encoding)), options.binary());
    SlotDecoder.Request request =
        new SlotDecoder.Request(
            read.databaseId(), options.publications(), format, slot.confirmed(), () -> {});
    try (SlotDecoder decoder = new SlotDecoder(sources, request, this)) {
      try {
        while (decoder.poll().compareTo(end) < 0) {
          slot.requireHeld();
        }
      } catch (SqlError e) {
        // A publication may be missing only after the changes that are wanted.
        if (!e.sqlState().equals(SqlState.UNDEFINED_OBJECT)
            || decoder.resolved().compareTo(end) < 0) {
          throw e;
        }
      }
      return end;
    } catch (Complete _) {
      return end;
    }
  }

  List<Message> messages() {
    return messages;
  }

  @Override
  public void message(Lsn position, byte[] message) {
    if (message[0] == 'B') {
      ByteBuffer begin = ByteBuffer.wrap(message);
      if (new Lsn(begin.getLong(COMMIT_POSITION)).compareTo(end) > 0) {
        throw new Complete();
      }
      transactionId = begin.getInt(TRANSACTION_ID);
    }
    add(position.equals(Lsn.NONE) ? messages.getLast().position() : position, message);
  }

  @Override
  public void commit(Lsn after, byte[] message) {
    add(after, message);
    if (messages.size() >= read.messagesMax()) {
      end = after;
      throw new Complete();
    }
  }

  private void add(Lsn position, byte[] message) {
    if (message[0] == 'M' && message[MESSAGE_FLAGS] == 0) {
      // It belongs to no transaction.
      if (position.compareTo(end) > 0) {
        throw new Complete();
      }
      transactionId = 0;
    }
    var _ = budget.reserve((long) message.length + MESSAGE_OVERHEAD_BYTES);
    messages.add(new Message(position, transactionId, new Bytes(message)));
  }

  @Override
  public boolean wantsMessages() {
    return options.messages();
  }

  @Override
  public void warn(SqlError warning) {
    session.services().notices().send(warning);
  }

  @Override
  public void onProgress() {
    budget.checkNotCancelled();
  }
}
