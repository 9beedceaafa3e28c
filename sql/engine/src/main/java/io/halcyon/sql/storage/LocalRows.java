package io.halcyon.sql.storage;

import io.halcyon.sql.encoding.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keys in this process's memory, which no other transaction changes and no commit validates.
public interface LocalRows extends StorageReads {
  @Override
  default List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    return get(keys);
  }

  @Override
  default byte @Nullable [] getValidated(byte[] key) {
    return get(List.of(key)).getFirst();
  }

  @Override
  default List<byte @Nullable []> peek(List<byte[]> keys) {
    return get(keys);
  }

  /// Reading them takes no snapshot.
  @Override
  default long readTimestamp() {
    return 0;
  }

  @Override
  default List<RangePart> scanAll(RangesRequest request) {
    List<RangePart> parts = new ArrayList<>();
    int left = request.limit();
    for (KeyRange range : request.ranges()) {
      if (left <= 0) {
        parts.add(new RangePart(List.of(), List.of(), range));
        continue;
      }
      int most = Math.min(left, request.limitEach());
      ScanPage page =
          scan(
              new ScanRequest(
                  range.start(), range.toBefore(), range.part(), most, request.reverse()));
      left -= page.keys().size();
      KeyRange rest =
          page.more() && page.keys().size() < request.limitEach()
              ? range.behind(page.keys().getLast(), request.reverse())
              : null;
      parts.add(new RangePart(page.keys(), page.values(), rest));
    }
    return parts;
  }
}
