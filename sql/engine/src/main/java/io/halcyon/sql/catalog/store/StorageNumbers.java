package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType.Scalar;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Numbers under which keys are stored that no committed catalog leads to: *drafts*, which a
/// transaction fills before it commits the catalog that leads to them, and what was *dropped* and
/// is removed when nobody can read it any more. A number is never given out twice, so what nobody
/// has removed takes room and does no harm.
///
/// Keys, beside the catalog: `table 1 | index 8 | number (4) | index (4)`, with `kind (1) |
/// timestamp (8)`; `table 1 | index 9`, with the next number (4); `table 1 | index 10 | number (4)`
/// if a draft was given up. Index 0 stands for all of a number. A placement group has its own range
/// of numbers, with the next one under `table 1 | index 9 | group (4)`. Stateless.
public final class StorageNumbers {

  /// Numbers of tables' objects are below.
  static final int FIRST = 1 << 30;

  /// For so long a draft is kept after it was made or renewed.
  public static final long LIFETIME_MILLIS = 600_000;

  /// Who drops keys does not know when it will commit.
  private static final long UNDATED = Long.MAX_VALUE;

  /// No index of a pinned table has this number or a greater one.
  public static final int AUXILIARY_INDEX = 0xFFFE;

  private static final int PAGE = 500;
  private static final byte DRAFT = 1;
  private static final byte DROPPED = 2;

  private StorageNumbers() {}

  /// Keys that no committed catalog leads to.
  ///
  /// @param index 0 for all of the number
  /// @param draft whether a transaction may still commit a catalog that does
  /// @param at when the draft was made or renewed; or a timestamp that nobody reads the keys above
  public record Unused(int number, int index, boolean draft, long at) {
    /// Returns how the keys begin.
    public byte[] start() {
      byte[] prefix = new KeyEncoder().tablePrefix(number, index).toBytes();
      return index == 0 ? Arrays.copyOf(prefix, prefix.length - Short.BYTES) : prefix;
    }

    /// Returns the first key behind them.
    public byte[] end() {
      return Objects.requireNonNull(StoredKey.prefixEnd(start()));
    }
  }

  /// Takes a number in a transaction of its own: whatever becomes of others, nobody else gets it.
  ///
  /// @param group the placement group of the keys
  public static int draft(Storage storage, int group) {
    return drafts(storage, group, 1).getFirst();
  }

  /// Takes several numbers likewise.
  public static List<Integer> drafts(Storage storage, int group, int count) {
    return storage.transact(transaction -> {
      int first = take(transaction, group, count);
      List<Integer> drafts = IntStream.range(first, first + count).boxed().toList();
      drafts.forEach(
          draft -> transaction.put(key(draft, 0), value(DRAFT, transaction.readTimestamp())));
      return drafts;
    });
  }

  /// Takes a number likewise, for a sequence's position: that is written apart from the transaction
  /// which makes the sequence, and stays if that is rolled back.
  public static int ofPosition(Storage storage) {
    return storage.transact(transaction -> take(transaction, 0, 1));
  }

  /// Takes a number likewise, for a pinned table: an object id would name no group.
  public static int pinned(Storage storage, int group) {
    return storage.transact(transaction -> take(transaction, group, 1));
  }

  /// The first number of a group is that of {@link CatalogIndex#keyIn}.
  private static int take(StorageTransaction transaction, int group, int count) {
    KeyEncoder counter = CatalogIndex.NEXT_NUMBER.key();
    byte[] key =
        (group == 0 ? counter : counter.appendInt4(group, KeyOrder.ASC_NULLS_LAST))
            .distributedBy(0, 0)
            .toBytes();
    int first =
        group == 0
            ? CatalogStore.count(transaction, key, FIRST, count)
            : StoredKey.firstStorageId(group) + CatalogStore.count(transaction, key, 1, count);
    if (StoredKey.groupOf(first + count) != group) {
      throw new SqlError(
              SqlState.PROGRAM_LIMIT_EXCEEDED, "the tablespace's storage IDs are exhausted")
          .withHint("Move the table to a new tablespace.");
    }
    return first;
  }

  /// Begins a key that goes with the rows under a pinned number, but belongs to no index.
  public static KeyEncoder auxiliaryKey(int number) {
    return new KeyEncoder().tablePrefix(number, AUXILIARY_INDEX);
  }

  /// Keeps a draft for as long again as if it were new.
  ///
  /// @return false if it is none any more: it was given up, or a catalog leads to it
  public static boolean keep(StorageTransaction transaction, int draft) {
    byte[] key = key(draft, 0);
    byte[] state = transaction.getValidated(key);
    if (state == null || state[0] != DRAFT) {
      return false;
    }
    transaction.put(key, value(DRAFT, transaction.readTimestamp()));
    return true;
  }

  /// As {@link #keep}, with few requests, in a serializable transaction.
  public static boolean keepAll(StorageTransaction transaction, Collection<Integer> drafts) {
    List<byte[]> keys = drafts.stream().map(draft -> key(draft, 0)).toList();
    for (int from = 0; from < keys.size(); from += PAGE) {
      for (byte[] state : transaction.get(keys.subList(from, Math.min(keys.size(), from + PAGE)))) {
        if (state == null || state[0] != DRAFT) {
          return false;
        }
      }
    }
    keys.forEach(key -> transaction.put(key, value(DRAFT, transaction.readTimestamp())));
    return true;
  }

  /// As {@link #publish}, of drafts that are older than a serializable transaction.
  ///
  /// @return false if one is no draft any more
  public static boolean publishAll(StorageTransaction transaction, Collection<Integer> drafts) {
    boolean kept = keepAll(transaction, drafts);
    if (kept) {
      drafts.forEach(draft -> transaction.delete(key(draft, 0)));
    }
    return kept;
  }

  /// Returns how all keys begin that are stored under a number.
  public static byte[] prefix(int number) {
    return new Unused(number, 0, false, 0).start();
  }

  /// Returns whether a number is of those that are given out as drafts.
  public static boolean isDraft(int number) {
    return number >= FIRST;
  }

  /// The transaction's catalog leads to a draft. If it was given up meanwhile, the transaction
  /// fails, now or when it commits.
  public static void publish(StorageTransaction transaction, int number) {
    // The draft itself may be younger than the transaction's snapshot.
    if (isGivenUp(transaction, number)) {
      throw SchemaConflicts.changedMeanwhile();
    }
    transaction.delete(key(number, 0));
  }

  /// Returns whether a key is stored under a number of temporary tables, which are below 0.
  public static boolean isTemporary(byte[] key) {
    return key.length > 1 && key[0] == StoredKey.SQL && key[1] < 0;
  }

  /// The transaction's catalog does not lead to the keys of a table any more, its indexes included.
  public static void drop(StorageTransaction transaction, TableDescriptor table) {
    if (table.temporary()) {
      delete(transaction, table.storage(), 0);
      return;
    }
    put(transaction, table.storage(), 0);
    for (IndexDescriptor index : table.indexes()) {
      if (index.storage() != 0) {
        put(transaction, index.storage(), 0);
      }
    }
  }

  /// The transaction's catalog does not lead to an index any more.
  public static void drop(
      StorageTransaction transaction, TableDescriptor table, IndexDescriptor index) {
    if (table.temporary()) {
      delete(transaction, table.storage(), index.number());
      return;
    }
    if (index.storage() != 0) {
      put(transaction, index.storage(), 0);
    } else {
      put(transaction, table.storage(), index.number());
    }
  }

  /// The keys of {@link CatalogIndex#keyIn} are dropped with their tablespace.
  static void dropGroup(StorageTransaction transaction, int group) {
    put(transaction, StoredKey.firstStorageId(group), 0);
  }

  /// A new tablespace has the number of a group whose shards were deleted.
  static void reuseGroup(StorageTransaction transaction, int group) {
    transaction.delete(key(StoredKey.firstStorageId(group), 0));
  }

  private static void delete(StorageTransaction transaction, int number, int index) {
    byte[] start = new Unused(number, index, false, 0).start();
    PrefixScan.forEach(transaction, start, (key, _) -> transaction.delete(key));
  }

  private static void put(StorageTransaction transaction, int number, int index) {
    transaction.put(key(number, index), value(DROPPED, UNDATED));
  }

  /// Returns dropped keys with a timestamp that is worth waiting for, and notes that if it is new.
  ///
  /// @param seen a snapshot in which they were dropped already
  public static Unused dated(Storage storage, Unused dropped, long seen) {
    if (dropped.at() != UNDATED) {
      return dropped;
    }
    byte[] key = key(dropped.number(), dropped.index());
    storage.change(transaction -> {
      if (Arrays.equals(transaction.getValidated(key), value(DROPPED, UNDATED))) {
        transaction.put(key, value(DROPPED, seen));
      }
    });
    return new Unused(dropped.number(), dropped.index(), false, seen);
  }

  /// Returns whether anything may be unused; cheaper than a transaction.
  public static boolean mayBeUnused(Storage storage) {
    return storage.mayHave(CatalogIndex.UNUSED.key().toBytes());
  }

  /// Returns all that is unused.
  public static List<Unused> all(StorageTransaction transaction) {
    List<Unused> all = new ArrayList<>();
    PrefixScan.forEach(
        transaction,
        CatalogIndex.UNUSED.key().toBytes(),
        (key, value) -> all.add(parse(key, value)));
    // Advisory locks were once stored here too; taken for dropped keys, they name the catalog.
    all.removeIf(unused -> unused.number() < CatalogSnapshot.FIRST_USER_ID);
    return all;
  }

  /// Gives a draft up, unless its transaction has committed: that cannot commit from then on.
  ///
  /// @return whether its keys may be removed
  public static boolean giveUp(StorageTransaction transaction, Unused draft) {
    byte[] key = key(draft.number(), draft.index());
    if (transaction.getValidated(key) == null) {
      return false;
    }
    transaction.put(key, value(DROPPED, 0));
    markGivenUp(transaction, draft.number());
    return true;
  }

  /// Gives up a draft that has served its purpose, so that an erasure need not wait for it.
  static void giveUp(Storage storage, int draft) {
    var _ = storage.transact(transaction -> giveUp(transaction, new Unused(draft, 0, true, 0)));
  }

  static void markGivenUp(StorageTransaction transaction, int draft) {
    transaction.put(givenUp(draft), new byte[] {DROPPED});
  }

  /// The transaction commits only if the answer still holds.
  static boolean isGivenUp(StorageTransaction transaction, int draft) {
    return transaction.getValidated(givenUp(draft)) != null;
  }

  /// The keys are removed.
  public static void removed(StorageTransaction transaction, Unused unused) {
    transaction.delete(key(unused.number(), unused.index()));
  }

  private static Unused parse(byte[] key, byte @Nullable [] value) {
    ByteBuffer state = ByteBuffer.wrap(Objects.requireNonNull(value));
    KeyDecoder columns = new KeyDecoder(key);
    var _ = columns.tablePrefix(CatalogIndex.UNUSED.number());
    int number =
        (Integer) Objects.requireNonNull(columns.next(Scalar.INT4, KeyOrder.ASC_NULLS_LAST));
    int index =
        (Integer) Objects.requireNonNull(columns.next(Scalar.INT4, KeyOrder.ASC_NULLS_LAST));
    return new Unused(number, index, state.get() == DRAFT, state.getLong());
  }

  private static byte[] value(byte kind, long timestamp) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(timestamp).array();
  }

  private static byte[] givenUp(int number) {
    return CatalogIndex.GIVEN_UP
        .key()
        .appendInt4(number, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  private static byte[] key(int number, int index) {
    return CatalogIndex.UNUSED
        .key()
        .appendInt4(number, KeyOrder.ASC_NULLS_LAST)
        .appendInt4(index, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
