package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.catalog.ObjectName;
import java.nio.charset.StandardCharsets;

/// The unit in which DDL transactions conflict and lock: one aspect of an object, or a name.
///
/// @param id the object, or the {@linkplain ObjectName#within namespace} of a name
/// @param detail tells apart several items of one kind and object
public record CatalogItem(Kind kind, int id, String detail) {
  /// The names are part of lock keys, so routers must agree on them.
  public enum Kind {
    /// An object's descriptor, apart from the items below.
    DEFINITION,
    /// An object's existence, and all that dependent objects may rely on.
    STRUCTURE,
    NAME,
    /// The owner and privileges of an object, or the plain privileges of one grantee.
    PRIVILEGES,
    /// An {@link Access} to an object. The detail is the role's id.
    ACCESS,
    /// The membership between two roles, in either direction.
    MEMBERSHIP,
    /// The settings of a role, or those of a database for one role.
    SETTINGS,
    /// A role's default privilege on what one owner creates in one schema.
    DEFAULT_PRIVILEGES,
    /// An extension in a database.
    EXTENSION
  }

  public CatalogItem(Kind kind, int id) {
    this(kind, id, "");
  }

  CatalogItem(Kind kind, int id, int other) {
    this(kind, id, Integer.toString(other));
  }

  /// Returns the item of a name.
  public static CatalogItem of(ObjectName name) {
    return new CatalogItem(Kind.NAME, name.within(), name.name());
  }

  static CatalogItem of(Access access) {
    return new CatalogItem(Kind.ACCESS, access.object(), access.role());
  }

  private String part() {
    return kind.name() + " " + detail;
  }

  /// Returns the id under which sessions report its lock, like that of an access.
  public int shownId() {
    return new Access(id, part().hashCode() & Integer.MAX_VALUE).id();
  }

  /// Returns the key that is locked, and never written: `table 1 | index 6 | id (4) | kind |
  /// detail`.
  public byte[] lockKey() {
    byte[] text = part().getBytes(StandardCharsets.UTF_8);
    return CatalogIndex.GATES
        .key()
        .appendInt4(id, KeyOrder.ASC_NULLS_LAST)
        .appendBytes(text, 0, text.length, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
