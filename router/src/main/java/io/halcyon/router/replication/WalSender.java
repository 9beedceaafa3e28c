package io.halcyon.router.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.context.ReplicationSlots.Progress;
import io.halcyon.sql.context.ReplicationSlots.Reader;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgoutput.DecoderOutput;
import io.halcyon.sql.pgoutput.ValueFormat;
import io.halcyon.sql.session.SqlSession;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.value.Lsn;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// One stream of a slot's changes: it sends the decoded transactions, with keepalives. Runs on the
/// session's thread; the public methods may be called by any thread.
public final class WalSender {
  private static final long KEEPALIVE_NANOS = Duration.ofMillis(500).toNanos();

  /// A status update of the client.
  ///
  /// @param flushed the position up to which the client will never need the changes again
  public record Status(Lsn written, Lsn flushed, Lsn applied, boolean wantsReply) {}

  /// Unwinds the decoder when the client has ended the stream.
  private static final class Finished extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final WalSenders.Services services;
  private final ReplicationCommand.Start start;
  private final HeldSlot slot;
  private final Reader reader;
  private final SqlSession session;
  private final ReplicationClient client;
  private final PhysicalClock clock;
  private final Output output = new Output();
  private final long timeoutMillis;
  private final AtomicBoolean replyWanted = new AtomicBoolean();

  /// All transactions below this position have been sent.
  private volatile Lsn sent;

  /// The end of the last transaction that was sent.
  private volatile Lsn lastCommit = Lsn.NONE;

  private volatile Status status = new Status(Lsn.NONE, Lsn.NONE, Lsn.NONE, false);
  private volatile long statusMillis;
  private volatile long statusNanos;
  private volatile @Nullable RuntimeException ending;

  @GuardedBy("this")
  private Timeouts.@Nullable Watch timeout;

  // Owned by the session's thread.
  private Lsn currentAtStart = Lsn.NONE;
  private long keepaliveNanos;

  WalSender(
      WalSenders.Services services,
      ReplicationCommand.Start start,
      HeldSlot slot,
      Reader reader,
      SqlSession session,
      ReplicationClient client) {
    this.services = services;
    this.start = start;
    this.slot = slot;
    this.reader = reader;
    this.session = session;
    this.client = client;
    this.clock = services.clock();
    this.timeoutMillis = Long.parseLong(session.settings().get("wal_sender_timeout"));
    this.sent = start.position().max(slot.confirmed());
  }

  /// Returns when the client has ended the stream.
  void run() {
    requireValidStart();
    try (SlotDecoder decoder = decoder()) {
      restartTimeout();
      client.begin(this);
      sendKeepalive();
      slot.saveSoon();
      while (true) {
        Lsn earlierCommit = lastCommit;
        Lsn resolved = decoder.poll();
        sent = sent.max(resolved);
        if (!lastCommit.equals(earlierCommit)) {
          client.flush();
        }
      }
    } catch (Finished _) {
      client.flush();
    } finally {
      finish();
      restartTimeout();
    }
  }

  private void requireValidStart() {
    slot.requireDatabase(session.identity().databaseId());
    currentAtStart = services.slots().current();
    if (start.position().timestamp() > currentAtStart.max(slot.confirmed()).timestamp()) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "requested starting point %s is ahead of the current position %s"
              .formatted(start.position(), currentAtStart));
    }
  }

  private SlotDecoder decoder() {
    ValueFormat format =
        new ValueFormat(
            session.context(), session.settings().clientEncoding(), start.options().binary());
    return new SlotDecoder(
        services.slots().sources(),
        new SlotDecoder.Request(
            slot.slot().databaseId(),
            start.options().publications(),
            format,
            sent,
            this::requireReplication),
        output);
  }

  /// The present privileges count, wherever in the past the stream is.
  private void requireReplication() {
    if (!WalSenders.mayReplicate(session.identity(), services.engine().cachedCatalog())) {
      throw WalSenders.denied();
    }
  }

  private void sendKeepalive() {
    long now = clock.monotonicNanos();
    keepaliveNanos = now;
    boolean silent =
        timeoutMillis > 0 && now - statusNanos > TimeUnit.MILLISECONDS.toNanos(timeoutMillis) / 2;
    client.keepalive(sent, silent);
    client.flush();
    Status last = status;
    boolean caughtUp = sent.compareTo(currentAtStart) >= 0;
    slot.report(
        reader.with(
            new Progress(
                caughtUp, sent, last.written(), last.flushed(), last.applied(), statusMillis)));
  }

  /// Takes a status update. A client cannot confirm what it has not been sent.
  public void onStatus(Status update) {
    if (ending != null) {
      return;
    }
    boolean awaited = slot.confirmed().compareTo(lastCommit) < 0;
    slot.confirm(update.flushed().min(sent));
    status = update;
    statusMillis = clock.millis();
    restartTimeout();
    if (update.wantsReply()) {
      replyWanted.set(true);
    }
    if (awaited && slot.confirmed().compareTo(lastCommit) >= 0) {
      slot.saveSoon();
    }
  }

  /// Ends the stream normally.
  public void finish() {
    end(new Finished());
  }

  /// Ends the stream with an error.
  public void fail(SqlError error) {
    end(error);
  }

  private synchronized void end(RuntimeException reason) {
    if (ending == null) {
      ending = reason;
    }
  }

  /// Enforces `wal_sender_timeout`, also while the session's thread is blocked in a write.
  private synchronized void restartTimeout() {
    statusNanos = clock.monotonicNanos();
    if (timeout != null) {
      timeout.close();
    }
    timeout = ending == null ? services.timeouts().watch(timeoutMillis, client::disconnect) : null;
  }

  private final class Output implements DecoderOutput {
    @Override
    public void message(Lsn position, byte[] message) {
      client.data(position, message);
    }

    @Override
    public void commit(Lsn end, byte[] message) {
      sent = end;
      lastCommit = end;
      client.data(end, message);
    }

    @Override
    public boolean wantsMessages() {
      return start.options().messages();
    }

    @Override
    public void warn(SqlError warning) {
      client.warn(warning);
    }

    /// Only keepalives are sent while the slot's lease is over.
    @Override
    public void onProgress() {
      while (true) {
        RuntimeException reason = ending;
        if (reason != null) {
          throw reason;
        }
        slot.requireHeld();
        if (replyWanted.getAndSet(false)
            || clock.monotonicNanos() - keepaliveNanos >= KEEPALIVE_NANOS) {
          sendKeepalive();
        }
        if (slot.isLeased()) {
          return;
        }
        LockSupport.parkNanos(SlotDecoder.POLL.toNanos());
      }
    }
  }
}
