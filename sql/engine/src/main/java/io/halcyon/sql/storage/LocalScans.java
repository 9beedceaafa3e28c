package io.halcyon.sql.storage;

import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Reads ranges of keys that are in this process's memory. Stateless.
public final class LocalScans {
  private LocalScans() {}

  /// Implements {@link StorageReads#scanAll} by scanning one range after the other.
  public static List<RangePart> scanAll(
      RangesRequest request, Function<ScanRequest, ScanPage> scan) {
    List<RangePart> parts = new ArrayList<>();
    int left = request.limit();
    for (KeyRange range : request.ranges()) {
      if (left <= 0) {
        parts.add(new RangePart(List.of(), List.of(), range));
        continue;
      }
      int most = Math.min(left, request.limitEach());
      ScanPage page =
          scan.apply(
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
