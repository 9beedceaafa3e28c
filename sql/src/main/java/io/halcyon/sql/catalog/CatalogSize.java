package io.halcyon.sql.catalog;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.value.ValueLimit;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Bounds the catalog as one transaction changes it. Each router keeps all of it, some versions at
/// a time: one that did not fit would end them all, again at each start. Not thread-safe.
final class CatalogSize {
  private static final long BYTES_MAX = ValueLimit.BYTES_MAX / 2;

  private record Weighed(Descriptor object, int bytes) {}

  // By id: of the committed objects that are replaced, and of what the transaction has.
  private final Map<Integer, Weighed> replaced = new HashMap<>();
  private final Map<Integer, Weighed> own = new HashMap<>();

  /// Requires that it is not too large, or no larger than it was: what is too large can be dropped.
  ///
  /// @param base a committed version, with the session's temporary tables
  /// @return how many bytes of it are temporary tables
  /// @throws SqlError 54000
  long require(CatalogSnapshot base, Map<Integer, Descriptor> written, Set<Integer> removed) {
    long temporary = 0;
    for (Descriptor object : base.all()) {
      temporary += SchemaDescriptor.isTemporary(object) ? bytes(object, replaced) : 0;
    }
    long before = base.storedBytes + temporary;
    long now = before;
    for (Descriptor object : written.values()) {
      long more = (long) bytes(object, own) - bytes(base.whole().find(object.id()), replaced);
      now += more;
      temporary += SchemaDescriptor.isTemporary(object) ? more : 0;
    }
    for (int id : removed) {
      Descriptor gone = base.whole().find(id);
      now -= bytes(gone, replaced);
      temporary -= SchemaDescriptor.isTemporary(gone) ? bytes(gone, replaced) : 0;
    }
    if (now > Math.max(BYTES_MAX, before)) {
      throw new SqlError(SqlState.PROGRAM_LIMIT_EXCEEDED, "the catalog would be too large")
          .withDetail(
              "The definitions of all objects would take %d bytes; the limit is %d."
                  .formatted(now, BYTES_MAX))
          .withHint(
              "Drop unused objects, or increase the heap of all routers: the catalog may use "
                  + "one sixteenth of it.");
    }
    return temporary;
  }

  @SuppressWarnings("ReferenceEquality") // to compare them would cost as much as to weigh them
  private static int bytes(@Nullable Descriptor object, Map<Integer, Weighed> known) {
    if (object == null) {
      return 0;
    }
    Weighed last = known.get(object.id());
    if (last == null || last.object() != object) {
      last = new Weighed(object, CatalogStore.format(object).length);
      known.put(object.id(), last);
    }
    return last.bytes();
  }
}
