package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.context.ReplicationSlots.Progress;
import io.halcyon.sql.context.ReplicationSlots.Reader;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import io.halcyon.sql.value.Lsn;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores replication slots next to the catalog, on its shard. A restore leaves them out.
///
/// Keys: `table 1 | index 30 | name`. A value has the components of {@link StoredSlot} in order, as
/// {@link DataOutputStream} writes them, with a boolean before each optional part. Stateless.
public final class SlotStore {
  private SlotStore() {}

  /// Returns a slot, even one that has expired; null if there is none. The commit validates the
  /// read.
  public static @Nullable StoredSlot find(StorageReads transaction, String name) {
    byte[] value = transaction.getValidated(key(name));
    return value == null ? null : decode(value);
  }

  /// Returns all slots by name, including those that have expired.
  public static List<StoredSlot> all(StorageReads transaction) {
    List<StoredSlot> all = new ArrayList<>();
    PrefixScan.forEach(
        transaction, CatalogIndex.SLOTS.key().toBytes(), (_, value) -> all.add(decode(value)));
    return all;
  }

  public static void put(StorageWrites transaction, StoredSlot slot) {
    transaction.put(key(slot.name()), encode(slot));
  }

  public static void remove(StorageWrites transaction, String name) {
    transaction.delete(key(name));
  }

  private static byte[] key(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    KeyEncoder key = CatalogIndex.SLOTS.key();
    key.appendBytes(bytes, 0, bytes.length, KeyOrder.ASC_NULLS_LAST);
    return key.distributedBy(0, 0).toBytes();
  }

  private static byte[] encode(StoredSlot slot) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeUTF(slot.name());
      out.writeLong(slot.id());
      out.writeInt(slot.databaseId());
      out.writeUTF(slot.state().name());
      out.writeBoolean(slot.twoPhase());
      out.writeLong(slot.confirmed().position());
      StoredSlot.Holder holder = slot.holder();
      out.writeBoolean(holder != null);
      if (holder != null) {
        out.writeLong(holder.token());
        out.writeLong(holder.until());
        write(holder.reader(), out);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void write(Reader reader, DataOutputStream out) throws IOException {
    out.writeInt(reader.processId());
    out.writeUTF(reader.user());
    out.writeUTF(reader.application());
    out.writeUTF(reader.host());
    out.writeLong(reader.startedMillis());
    Progress progress = reader.progress();
    out.writeBoolean(progress != null);
    if (progress != null) {
      out.writeBoolean(progress.caughtUp());
      out.writeLong(progress.sent().position());
      out.writeLong(progress.written().position());
      out.writeLong(progress.flushed().position());
      out.writeLong(progress.applied().position());
      out.writeLong(progress.replyMillis());
    }
  }

  private static StoredSlot decode(byte[] value) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(value))) {
      return new StoredSlot(
          in.readUTF(),
          in.readLong(),
          in.readInt(),
          StoredSlot.State.valueOf(in.readUTF()),
          in.readBoolean(),
          new Lsn(in.readLong()),
          in.readBoolean()
              ? new StoredSlot.Holder(in.readLong(), in.readLong(), reader(in))
              : null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Reader reader(DataInputStream in) throws IOException {
    return new Reader(
        in.readInt(),
        in.readUTF(),
        in.readUTF(),
        in.readUTF(),
        in.readLong(),
        in.readBoolean() ? progress(in) : null);
  }

  private static Progress progress(DataInputStream in) throws IOException {
    return new Progress(
        in.readBoolean(),
        new Lsn(in.readLong()),
        new Lsn(in.readLong()),
        new Lsn(in.readLong()),
        new Lsn(in.readLong()),
        in.readLong());
  }
}
