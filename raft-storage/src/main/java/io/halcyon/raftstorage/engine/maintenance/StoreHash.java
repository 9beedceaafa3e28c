package io.halcyon.raftstorage.engine.maintenance;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/// Hashes of the replicated content of a store at one log index.
///
/// Each replica drops old history and outcomes by its own clock, a bucket at a time. These families
/// therefore have one hash per bucket. Two stores are comparable from the later of their first
/// complete buckets on.
///
/// @param parts ordered by family and bucket; empty families and buckets are omitted
/// @param firstCompleteBuckets by family; 0 for a family that is not listed
public record StoreHash(List<Part> parts, Map<String, Integer> firstCompleteBuckets) {
  /// @param bucket 0 in a family without buckets
  /// @param sha256 of the records, in hexadecimal
  public record Part(String family, int bucket, long records, String sha256) {}

  public StoreHash {
    parts = List.copyOf(parts);
    firstCompleteBuckets = Map.copyOf(firstCompleteBuckets);
  }

  /// Returns the parts that all of `stores` must have in common with this one.
  public List<Part> comparableWith(Collection<StoreHash> stores) {
    return parts.stream()
        .filter(
            part -> isComplete(part) && stores.stream().allMatch(store -> store.isComplete(part)))
        .toList();
  }

  private boolean isComplete(Part part) {
    return part.bucket() >= firstCompleteBuckets.getOrDefault(part.family(), 0);
  }
}
