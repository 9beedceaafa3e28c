package io.halcyon.sql.catalog;

import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.type.SqlType;
import java.lang.ref.WeakReference;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One version of one object in {@link CatalogObjects}. A table that {@link DecodedTables} evicts
/// is kept as a {@link PackedTable}, and decoded on its next use. It keeps its identity for as long
/// as anything refers to it. Thread-safe.
final class CatalogEntry {
  /// This object, and the header of a packed table with its weak reference.
  private static final int OWN_BYTES = 48;

  private static final int PACKED_BYTES = 48;

  /// The most that the {@link RecordedReferences} of a text take beyond its length.
  private static final int REFERENCES_BYTES = 160;

  final int id;
  final int database;

  /// The estimated memory of the object and its index entries, with a table packed.
  final int bytes;

  /// The estimated memory of a table while it is decoded; 0 for an object that is never packed.
  final int decodedBytes;

  private final Map<Integer, SqlType> types;
  private volatile @Nullable Descriptor decoded;
  private volatile @Nullable RelationDescriptor described;
  // Guarded by this.
  private byte @Nullable [] packed;
  private @Nullable WeakReference<Descriptor> evicted;

  /// @param indexEntries how many keys it has in all indexes
  /// @param types what resolved the types of a table
  /// @param packed the table with unresolved types; null if it has not been packed
  CatalogEntry(
      Descriptor object,
      int database,
      int indexEntries,
      Map<Integer, SqlType> types,
      byte @Nullable [] packed) {
    this.id = object.id();
    this.database = database;
    this.types = Map.copyOf(types);
    this.decoded = object;
    this.packed = packed;
    DescriptorSize size = new DescriptorSize(object);
    boolean packable = object instanceof TableDescriptor table && !table.temporary();
    long sum = OWN_BYTES + (long) LongTrie.ENTRY_BYTES * indexEntries + referencesBytes(object);
    // A resolved type repeats its definition.
    sum +=
        packable
            ? PACKED_BYTES + size.packed()
            : size.decoded() * (object instanceof UserDefinedType ? 2 : 1);
    this.bytes = (int) Math.min(sum, Integer.MAX_VALUE);
    this.decodedBytes = packable ? (int) Math.min(size.decoded(), Integer.MAX_VALUE) : 0;
    if (packable) {
      DecodedTables.add(this);
    }
  }

  private static long referencesBytes(Descriptor object) {
    long sum = 0;
    for (StoredText text : StoredTexts.of(object)) {
      long length = text.sql().length();
      sum += length + Math.min(4 * length, REFERENCES_BYTES);
    }
    return sum;
  }

  /// Returns a list that decodes each object only when it is read.
  static List<Descriptor> objects(List<CatalogEntry> entries) {
    return new AbstractList<>() {
      @Override
      public Descriptor get(int index) {
        return entries.get(index).object();
      }

      @Override
      public int size() {
        return entries.size();
      }
    };
  }

  Descriptor object() {
    Descriptor object = decoded;
    return object == null ? unpack() : object;
  }

  private Descriptor unpack() {
    Descriptor object;
    synchronized (this) {
      object = decoded;
      if (object != null) {
        return object;
      }
      object = Objects.requireNonNull(evicted).get();
      if (object == null) {
        object = PackedTable.unpack(Objects.requireNonNull(packed)).resolved(types::get);
      }
      decoded = object;
    }
    DecodedTables.add(this);
    return object;
  }

  synchronized void pack() {
    Descriptor object = Objects.requireNonNull(decoded);
    if (packed == null) {
      packed = PackedTable.pack(DescriptorCodec.format(object));
    }
    evicted = new WeakReference<>(object);
    decoded = null;
    described = null;
  }

  /// Returns a table as the binder sees it. The result is cached while the table is decoded.
  RelationDescriptor described(String schemaName) {
    RelationDescriptor known = described;
    if (known == null || !known.schema().equals(schemaName)) {
      known = ((TableDescriptor) object()).relation(schemaName);
      described = known;
    }
    return known;
  }
}
