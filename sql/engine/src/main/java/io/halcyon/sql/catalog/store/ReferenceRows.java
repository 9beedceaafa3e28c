package io.halcyon.sql.catalog.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.RecordedReferences;

/// Stores the {@link RecordedReferences} of objects. The key is the object's id and the value JSON.
///
/// They are apart from the descriptors, so that storing those of an existing table conflicts with
/// none of its transactions. An object without a row is bound when its references are first needed.
/// Stateless.
final class ReferenceRows {
  private ReferenceRows() {}

  static byte[] key(int object) {
    return CatalogIndex.REFERENCES
        .key()
        .appendInt4(object, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  static byte[] format(RecordedReferences references) {
    try {
      return DescriptorCodec.JSON.writeValueAsBytes(references);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize references", e);
    }
  }

  /// Adds a row to the catalog version that was read with it.
  static void addTo(CatalogSnapshot catalog, byte[] value) {
    catalog.references().record(DescriptorCodec.parse(value, 0, RecordedReferences.class), true);
  }
}
