package io.halcyon.router.kv;

import io.halcyon.core.config.Describe;
import java.time.Duration;

/// Settings of load shedding, prefix `router.admission`.
///
/// @param operationsMax operations in flight through the router, at most
/// @param bytesMax bytes of requests in flight through the router, at most
/// @param retryAfter what a shed client is told to wait
/// @param ingestBytesMax memory for the batches of bulk loads
@Describe("Load shedding.")
public record AdmissionConfig(
    @Describe("Maximum operations in flight through the router.") int operationsMax,
    @Describe("Maximum bytes of requests in flight through the router.") long bytesMax,
    @Describe(
            "Retry delay suggested to a client rejected by admission control; per 64 KiB for "
                + "large requests.")
        Duration retryAfter,
    @Describe(
            "Memory for the batches of bulk loads, at most an eighth of the heap. Shards ingest "
                + "large batches as SST files. 0 turns ingestion off.")
        long ingestBytesMax) {
  public static final AdmissionConfig DEFAULT =
      new AdmissionConfig(20_000, 64L << 20, Duration.ofMillis(50), 256L << 20);

  public AdmissionConfig {
    if (operationsMax < 1) {
      throw new IllegalArgumentException(
          "router.admission.operations-max must be positive: " + operationsMax);
    }
    if (bytesMax < 1 << 20) {
      throw new IllegalArgumentException(
          "router.admission.bytes-max must be at least 1 MiB: " + bytesMax);
    }
    if (ingestBytesMax < 0) {
      throw new IllegalArgumentException(
          "router.admission.ingest-bytes-max must not be negative: " + ingestBytesMax);
    }
    if (retryAfter.isNegative()) {
      throw new IllegalArgumentException(
          "router.admission.retry-after must not be negative: " + retryAfter);
    }
  }
}
