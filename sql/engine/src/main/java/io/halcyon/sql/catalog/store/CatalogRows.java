package io.halcyon.sql.catalog.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.Grant;
import io.halcyon.sql.catalog.RoleDescriptor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Assembles objects from the catalog's rows. A row is an object, or one {@link Grant} of a role.
/// The row of a role with separate grant rows starts with a mark. Any other role was stored by an
/// earlier release, and has its grants inline until it is written again.
///
/// A row id is `object id (32 bits) | 0`, or `role id | object id` for a grant, whose key is the
/// role's followed by the object id. Not thread-safe.
final class CatalogRows {
  /// The marks of rows that earlier releases stored.
  private static final Marks FIRST = new Marks(12);

  /// The marks that are written. Other releases recognize these rows by the exact number.
  private static final Marks LATER = new Marks(18);

  /// The prefixes of the rows of roles and of grants that are stored apart.
  private static final class Marks {
    final byte[] role;
    final byte[] grant;

    Marks(int version) {
      String mark = DescriptorCodec.NEEDS_LEVEL + version + " ";
      role = mark.getBytes(StandardCharsets.US_ASCII);
      grant = (mark + "grant ").getBytes(StandardCharsets.US_ASCII);
    }
  }

  private final @Nullable CatalogSnapshot known;
  private final Map<Integer, Descriptor> objects = new TreeMap<>();
  private final Set<Integer> splitRoles = new HashSet<>();
  private final List<Grant> grants = new ArrayList<>();

  /// @param known supplies the grants whose rows are not added; null if all rows are
  CatalogRows(@Nullable CatalogSnapshot known) {
    this.known = known;
  }

  static long rowId(int id, int grantedObject) {
    return ((long) id << Integer.SIZE) | Integer.toUnsignedLong(grantedObject);
  }

  static int objectId(long row) {
    return (int) (row >>> Integer.SIZE);
  }

  static boolean isGrant(long row) {
    return (int) row != 0;
  }

  static byte[] key(long row) {
    KeyEncoder key = CatalogIndex.OBJECTS.key().appendInt4(objectId(row), KeyOrder.ASC_NULLS_LAST);
    return (isGrant(row) ? key.appendInt4((int) row, KeyOrder.ASC_NULLS_LAST) : key)
        .distributedBy(0, 0)
        .toBytes();
  }

  /// Returns whether a stored role has its grants in rows of their own.
  static boolean isSplit(byte @Nullable [] role) {
    return role != null && (startsWith(role, FIRST.role) || startsWith(role, LATER.role));
  }

  private static boolean startsWith(byte[] value, byte[] mark) {
    return Arrays.mismatch(value, mark) == mark.length;
  }

  static byte[] formatSplit(RoleDescriptor role) {
    return format(LATER.role, role.withoutObjects());
  }

  static byte[] format(Grant grant) {
    return format(LATER.grant, grant);
  }

  private static byte[] format(byte[] mark, Object value) {
    try {
      byte[] json = DescriptorCodec.JSON.writeValueAsBytes(value);
      return ByteBuffer.allocate(mark.length + json.length).put(mark).put(json).array();
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("cannot serialize a catalog row", e);
    }
  }

  /// Returns null for the row of an object.
  static @Nullable Grant grantOf(byte[] value) {
    for (Marks marks : List.of(FIRST, LATER)) {
      if (startsWith(value, marks.grant)) {
        return DescriptorCodec.parse(value, marks.grant.length, Grant.class);
      }
    }
    return null;
  }

  /// @throws SqlError as {@link DescriptorCodec#parse}
  void add(byte[] value) {
    Grant grant = grantOf(value);
    if (grant != null) {
      grants.add(grant);
      return;
    }
    Descriptor object = DescriptorCodec.parse(value);
    if (object instanceof RoleDescriptor role && isSplit(value)) {
      splitRoles.add(role.id());
      if (known != null && known.find(role.id()) instanceof RoleDescriptor old) {
        object = role.withObjectsOf(old);
      }
    }
    objects.put(object.id(), object);
  }

  void addAbsentGrant(long row) {
    grants.add(Grant.none(objectId(row), (int) row));
  }

  /// Returns the objects, by id.
  List<Descriptor> objects() {
    for (Grant grant : grants) {
      if (splitRoles.contains(grant.role())
          && objects.get(grant.role()) instanceof RoleDescriptor role) {
        objects.put(role.id(), role.with(grant));
      }
    }
    grants.clear();
    return List.copyOf(objects.values());
  }
}
