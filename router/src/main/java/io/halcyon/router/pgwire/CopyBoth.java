package io.halcyon.router.pgwire;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.router.replication.ReplicationClient;
import io.halcyon.router.replication.WalSender;
import io.halcyon.sql.context.Client;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Lsn;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The copy-both mode of a replication stream. The connection's thread writes, and a second thread
/// reads the client's status updates.
final class CopyBoth implements ReplicationClient {
  private static final Logger log = LoggerFactory.getLogger(CopyBoth.class);

  private final MessageReader reader;
  private final MessageWriter writer;
  private final WireClient client;
  private final PhysicalClock clock;
  private final Runnable disconnect;
  private @Nullable Thread feedback;
  private volatile boolean ended;

  CopyBoth(
      MessageReader reader,
      MessageWriter writer,
      WireClient client,
      PhysicalClock clock,
      Runnable disconnect) {
    this.reader = reader;
    this.writer = writer;
    this.client = client;
    this.clock = clock;
    this.disconnect = disconnect;
  }

  @Override
  public void begin(WalSender sender) {
    writer.begin('W').int8(0).int16(0).end();
    feedback = Thread.ofVirtual().name("halcyon-postgres-feedback").start(() -> read(sender));
  }

  @Override
  public void data(Lsn position, byte[] message) {
    writer.begin('d').int8('w').int64(position.position()).int64(position.position());
    writer.int64(Calendar.ofUnixMillis(clock.wallMillis())).bytes(message).end();
  }

  @Override
  public void keepalive(Lsn position, boolean wantsReply) {
    writer.begin('d').int8('k').int64(position.position());
    writer.int64(Calendar.ofUnixMillis(clock.wallMillis())).int8(wantsReply ? 1 : 0).end();
  }

  @Override
  public void warn(SqlError warning) {
    client.notice("WARNING", warning);
  }

  @Override
  public void flush() {
    writer.flush();
  }

  @Override
  public void disconnect() {
    disconnect.run();
  }

  /// Declares that the client's further messages are for the connection's thread. Must be called
  /// before the client learns that the stream has ended.
  void end() {
    ended = true;
  }

  /// Waits until the second thread has left the input, which it does when more arrives.
  void awaitInput() {
    Thread reading = feedback;
    if (reading != null) {
      try {
        reading.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new Client.ClientGone(e);
      }
    }
  }

  private void read(WalSender sender) {
    try {
      while (true) {
        int type = reader.peek();
        if (ended) {
          return;
        }
        Message message = type < 0 || type == 'X' ? null : reader.next();
        if (message == null) {
          sender.fail(SqlError.cancelled());
          return;
        }
        if (message.type() == 'c') {
          sender.finish();
          return;
        }
        process(message, sender);
      }
    } catch (SqlError e) {
      sender.fail(e);
    } catch (IOException e) {
      log.atDebug().setCause(e).log("connection ended");
      sender.fail(SqlError.cancelled());
    }
  }

  private static void process(Message message, WalSender sender) {
    int kind = message.type() == 'd' ? message.int8() : 0;
    if (kind == 'r') {
      Lsn written = new Lsn(message.int64());
      Lsn flushed = new Lsn(message.int64());
      Lsn applied = new Lsn(message.int64());
      var _ = message.int64(); // the client's clock
      sender.onStatus(new WalSender.Status(written, flushed, applied, message.int8() != 0));
    } else if (kind != 'h') {
      // The feedback of a hot standby, `h`, is about transaction ids and means nothing here.
      throw new SqlError(
          SqlState.PROTOCOL_VIOLATION,
          "invalid standby message type 0x%02X".formatted(kind == 0 ? message.type() : kind));
    }
  }
}
