package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.storage.Storage;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/// Names the storage of a sequence so that no copy of it has the same name. A restore or a copy of
/// a database assigns new storage ids, which are unique within a cluster. A random number that
/// backups omit tells clusters apart.
///
/// Key: `table 1 | index` holds that number (8), from its first use on. Stateless.
public final class StorageOrigin {
  private StorageOrigin() {}

  /// Returns whether {@link #of} may have been called in this cluster. Costs one request.
  public static boolean isInUse(Storage storage) {
    return storage.mayHave(CatalogIndex.CLUSTER_NONCE.key().toBytes());
  }

  /// Blocks.
  public static String of(Storage storage, SequenceDescriptor sequence) {
    byte[] key = CatalogIndex.CLUSTER_NONCE.key().distributedBy(0, 0).toBytes();
    byte[] nonce = storage.readSnapshot(snapshot -> snapshot.getValidated(key));
    if (nonce == null) {
      nonce =
          storage.transact(transaction -> {
            byte[] stored = transaction.getValidated(key);
            if (stored == null) {
              stored = ByteBuffer.allocate(Long.BYTES).putLong(Randomness.identity()).array();
              transaction.put(key, stored);
            }
            return stored;
          });
    }
    return HexFormat.of().formatHex(nonce) + "/" + sequence.positionKey();
  }
}
