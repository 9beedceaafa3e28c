package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.AclEntry;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Limits the size of the catalog while one transaction edits it. Each router holds the whole
/// catalog in memory, in several versions. A catalog that did not fit would crash all routers, and
/// again at every restart. Not thread-safe.
final class CatalogSize {
  private static final long BYTES_MAX = ValueLimit.BYTES_MAX / 2;

  /// The size that is counted for a role's ownership of an object, or for its privileges on one.
  private static final int GRANT_BYTES = 16;

  private CatalogSnapshot measured;
  private long total;
  private long temporary;

  /// @param base a committed version, with the session's temporary tables
  CatalogSize(CatalogSnapshot base) {
    measured = base.whole();
    temporary = base.temporary().stream().mapToLong(CatalogSize::of).sum();
    total = base.storedBytes + temporary;
  }

  /// Checks that the catalog is within the limit or has not grown, so that an oversized catalog can
  /// still shrink.
  ///
  /// @param base a committed version, with the session's temporary tables
  /// @return the size in bytes of the temporary tables' definitions
  /// @throws SqlError 54000
  long require(CatalogSnapshot base, CatalogSnapshot now) {
    for (DescriptorDiff change : DescriptorDiff.between(measured, now.whole())) {
      long more = of(change.newDescriptor()) - of(change.oldDescriptor());
      total += more;
      temporary += SchemaDescriptor.isTemporary(change.latest()) ? more : 0;
    }
    measured = now.whole();
    if (total > BYTES_MAX && total > new CatalogSize(base).total) {
      throw new SqlError(SqlState.PROGRAM_LIMIT_EXCEEDED, "the catalog would be too large")
          .withDetail(
              "The definitions of all objects would take %d bytes; the limit is %d."
                  .formatted(total, BYTES_MAX))
          .withHint(
              "Drop unused objects, or increase the heap of all routers: the catalog may use "
                  + "one sixteenth of it.");
    }
    return temporary;
  }

  /// Returns the size in bytes that is counted for an object.
  static long of(@Nullable Descriptor object) {
    if (object instanceof RoleDescriptor role) {
      long grants = (long) role.owns().size() + role.privileges().size() + role.forgone().size();
      for (Set<AclEntry> entries : role.entries().values()) {
        grants += entries.size();
      }
      return DescriptorCodec.format(role.withoutObjects()).length + GRANT_BYTES * grants;
    }
    return object == null ? 0 : DescriptorCodec.format(object).length;
  }
}
