package io.halcyon.txn.lock;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// The stored form of saved locks. Each page can be read by itself.
///
/// ```text
/// page = format (1) | lock*
/// lock = same txn as before (1) | txn? | key | mode (1) | state (1) | age (8) | sequence (8)
///        | count (1) | (first grant (8) | last grant (8))*
/// txn  = session (8) | sequence (8) | created (8) | coordinator (8) | attempt (4) | anchor key
/// key  = length (2) | bytes
/// ```
public final class LockPages {
  private static final int FORMAT = 1;

  // The positions in these lists are stored.
  private static final List<LockMode> MODES =
      List.of(LockMode.KEY_SHARED, LockMode.SHARED, LockMode.NO_KEY_EXCLUSIVE, LockMode.EXCLUSIVE);
  private static final List<SavedLock.State> STATES =
      List.of(SavedLock.State.HELD, SavedLock.State.UPGRADING, SavedLock.State.QUEUED);

  private LockPages() {}

  /// Encodes locks until the page has reached `pageBytes` or the iterator is exhausted.
  public static byte[] encode(Iterator<SavedLock> locks, int pageBytes) {
    var page = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(page)) {
      out.writeByte(FORMAT);
      TxnRef previous = null;
      while (out.size() < pageBytes && locks.hasNext()) {
        SavedLock lock = locks.next();
        boolean same = lock.txn().equals(previous);
        out.writeBoolean(same);
        if (!same) {
          writeTxn(out, lock.txn());
        }
        writeLock(out, lock);
        previous = lock.txn();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return page.toByteArray();
  }

  private static void writeTxn(DataOutputStream out, TxnRef txn) throws IOException {
    RequestId request = txn.id().request();
    out.writeLong(request.session());
    out.writeLong(request.sequence());
    out.writeLong(request.createdMillis());
    out.writeLong(txn.id().coordinator());
    out.writeInt(txn.id().attempt());
    writeKey(out, txn.anchor());
  }

  private static void writeLock(DataOutputStream out, SavedLock lock) throws IOException {
    writeKey(out, lock.key());
    out.writeByte(MODES.indexOf(lock.mode()));
    out.writeByte(STATES.indexOf(lock.state()));
    out.writeLong(lock.ageMillis());
    out.writeLong(lock.sequence());
    out.writeByte(lock.grants().ranges().size());
    for (GrantHistory.Range range : lock.grants().ranges()) {
      out.writeLong(range.first());
      out.writeLong(range.last());
    }
  }

  private static void writeKey(DataOutputStream out, Key key) throws IOException {
    out.writeShort(key.bytes().length);
    out.write(key.bytes());
  }

  /// Returns the locks of a page.
  ///
  /// @throws IllegalArgumentException if the page does not follow the layout
  public static List<SavedLock> decode(byte[] page) {
    List<SavedLock> locks = new ArrayList<>();
    try (var in = new DataInputStream(new ByteArrayInputStream(page))) {
      int format = in.readUnsignedByte();
      if (format != FORMAT) {
        throw new IllegalArgumentException("a page of saved locks has unknown format " + format);
      }
      while (in.available() > 0) {
        TxnRef txn = in.readBoolean() ? locks.get(locks.size() - 1).txn() : readTxn(in);
        locks.add(readLock(in, txn));
      }
    } catch (IOException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException(
          "a page of saved locks is malformed at lock " + locks.size(), e);
    }
    return locks;
  }

  private static TxnRef readTxn(DataInputStream in) throws IOException {
    var request = new RequestId(in.readLong(), in.readLong(), in.readLong());
    return new TxnRef(new TxnId(request, in.readLong(), in.readInt()), readKey(in));
  }

  private static SavedLock readLock(DataInputStream in, TxnRef txn) throws IOException {
    Key key = readKey(in);
    LockMode mode = MODES.get(in.readUnsignedByte());
    SavedLock.State state = STATES.get(in.readUnsignedByte());
    long ageMillis = in.readLong();
    long sequence = in.readLong();
    List<GrantHistory.Range> ranges = new ArrayList<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      ranges.add(new GrantHistory.Range(in.readLong(), in.readLong()));
    }
    return new SavedLock(key, txn, mode, state, ageMillis, sequence, new GrantHistory(ranges));
  }

  private static Key readKey(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readUnsignedShort()];
    in.readFully(bytes);
    return new Key(bytes);
  }
}
