package io.halcyon.router.txn;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Encodes transaction names for users and tools. A name is opaque outside routers, and lets any
/// router find the anchor.
///
/// Layout, in URL-safe base64: `1 | session (8) | sequence (8) | created (8) | coordinator (8) |
/// attempt (4) | anchor, stored; empty if it has none yet`.
///
/// A client that knows a request id can use up the ids of that session's next requests. Full names
/// are therefore shown only to the owner and to operators. Other clients get a *brief* name, the
/// coordinator id in hexadecimal, which identifies the transaction while its router has it. So do
/// its low 32 bits in decimal, which are `pg_locks.transactionid`.
public final class TransactionNames {
  private static final byte VERSION = 1;
  private static final int HEADER = 1 + RequestId.BYTES + Long.BYTES + Integer.BYTES;
  private static final int TEXT_MAX = 20 * 1024;

  /// A decoded name.
  ///
  /// @param anchor null if the transaction had none when it was named
  public record Named(TxnId id, @Nullable Key anchor) {}

  private TransactionNames() {}

  public static String brief(TxnId id) {
    return HexFormat.of().toHexDigits(id.coordinator());
  }

  /// Returns a test for the coordinator id that a brief name stands for; null if it is not one.
  public static @Nullable LongPredicate parseBrief(String name) {
    if (name.matches("\\p{XDigit}{16}")) {
      return coordinator -> coordinator == HexFormat.fromHexDigitsToLong(name);
    }
    return name.matches("\\d{1,10}")
        ? coordinator -> (coordinator & 0xFFFF_FFFFL) == Long.parseLong(name)
        : null;
  }

  /// Describes a transaction to an operator, by a name that `halcyon admin txn abort` takes.
  ///
  /// @param session the id of its SQL session; 0 for none
  /// @param client `host:port`; empty for none
  public static String describe(String name, int session, String client) {
    // The full name contains the anchor key, which must not get into the audit log.
    Named named = parse(name);
    return "transaction "
        + (named == null ? name : brief(named.id()))
        + (session == 0 ? "" : " of session " + session)
        + (client.isEmpty() ? "" : " from " + client);
  }

  public static String of(Coordinator coordinator) {
    TxnRef txn = coordinator.ref();
    return of(coordinator.id(), txn == null ? null : txn.anchor());
  }

  public static String of(TxnRef txn) {
    return of(txn.id(), txn.anchor());
  }

  public static String of(TxnId id, @Nullable Key anchor) {
    byte[] at = anchor == null ? new byte[0] : anchor.bytes();
    RequestId request = id.request();
    byte[] bytes =
        ByteBuffer.allocate(HEADER + at.length)
            .put(VERSION)
            .putLong(request.session())
            .putLong(request.sequence())
            .putLong(request.createdMillis())
            .putLong(id.coordinator())
            .putInt(id.attempt())
            .put(at)
            .array();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /// Returns the transaction's identity without attempt and anchor; null if the name is malformed.
  public static @Nullable Owner owner(String name) {
    Named named = read(name);
    return named == null ? null : named.id().owner();
  }

  /// Decodes a name; null if it is malformed or its anchor is not a user key.
  public static @Nullable Named parse(String name) {
    Named named = read(name);
    Key anchor = named == null ? null : named.anchor();
    return anchor == null || StoredKey.isUser(anchor.bytes(), 0, anchor.bytes().length)
        ? named
        : null;
  }

  private static @Nullable Named read(String name) {
    if (name.length() > TEXT_MAX) {
      return null;
    }
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(name);
    } catch (IllegalArgumentException malformed) {
      return null;
    }
    if (bytes.length < HEADER || bytes[0] != VERSION) {
      return null;
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes, 1, bytes.length - 1);
    RequestId request = new RequestId(buffer.getLong(), buffer.getLong(), buffer.getLong());
    TxnId id = new TxnId(request, buffer.getLong(), buffer.getInt());
    byte[] anchor = new byte[buffer.remaining()];
    buffer.get(anchor);
    if (request.createdMillis() < 0 || id.attempt() < 0) {
      return null;
    }
    return new Named(id, anchor.length == 0 ? null : new Key(anchor));
  }
}
