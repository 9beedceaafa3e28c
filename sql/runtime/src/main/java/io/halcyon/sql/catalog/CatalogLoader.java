package io.halcyon.sql.catalog;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Builds a catalog from stored rows without holding all its tables decoded. Not thread-safe.
public final class CatalogLoader {
  private static final Pattern TABLE =
      Pattern.compile(
          "(?:" + DescriptorCodec.NEEDS_LEVEL + "\\d+ )?\\{\"kind\":\"table\",\"id\":(\\d+),");
  private static final int HEAD_BYTES = 64;

  /// How many packed bytes are decoded at once.
  private static final int BATCH_BYTES = 128 << 10;

  private final NavigableMap<Integer, byte[]> tables = new TreeMap<>();

  /// Returns true only for the stored row of a table. Does not decode it.
  public static boolean isTable(byte[] stored) {
    return head(stored).lookingAt();
  }

  private static Matcher head(byte[] stored) {
    return TABLE.matcher(
        new String(stored, 0, Math.min(stored.length, HEAD_BYTES), StandardCharsets.US_ASCII));
  }

  /// Takes a stored row if it recognizes a table. The caller decodes all others.
  public boolean addIfTable(byte[] stored) {
    Matcher head = head(stored);
    if (!head.lookingAt()) {
      return false;
    }
    tables.put(Integer.parseInt(head.group(1)), PackedTable.pack(stored));
    return true;
  }

  /// Returns the catalog of the added tables and the other objects. Empties this loader.
  ///
  /// @throws io.halcyon.sql.error.SqlError as {@link DescriptorCodec#parse}
  public CatalogSnapshot load(long version, List<Descriptor> others) {
    CatalogObjects objects = add(CatalogObjects.empty(), new ArrayList<>(others));
    while (!tables.isEmpty()) {
      objects = add(objects, new ArrayList<>());
    }
    return new CatalogSnapshot(version, objects);
  }

  /// Adds a batch, with some more tables and all tables whose row types it uses.
  private CatalogObjects add(CatalogObjects objects, List<Descriptor> batch) {
    Map<Integer, byte[]> packed = new HashMap<>();
    for (long bytes = 0; bytes < BATCH_BYTES && !tables.isEmpty(); ) {
      bytes += tables.firstEntry().getValue().length;
      take(tables.firstKey(), batch, packed);
    }
    for (int i = 0; i < batch.size(); i++) {
      for (int oid : Dependencies.userTypes(batch.get(i))) {
        take(RowTypes.relation(oid), batch, packed);
      }
    }
    return objects.with(batch, List.of(), packed);
  }

  private void take(int id, List<Descriptor> batch, Map<Integer, byte[]> packed) {
    byte[] table = tables.remove(id);
    if (table != null) {
      packed.put(id, table);
      batch.add(PackedTable.unpack(table));
    }
  }
}
