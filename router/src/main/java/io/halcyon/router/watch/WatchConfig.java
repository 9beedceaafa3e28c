package io.halcyon.router.watch;

import io.halcyon.core.config.Describe;
import java.time.Duration;

/// Settings of watches and change feeds, prefix `router.watch`.
///
/// @param watchesMax watches open at a time, at most
/// @param feedsMax change feeds open at a time, at most
/// @param bufferBytesMax events of one watch that wait for a slow shard or a slow client, besides
///   one message of each shard, or a share of 16 MiB if that is less; from half of it on, shards
///   that are ahead are not asked for more
/// @param messageBytesMax events in one message to the client, about; the events of one timestamp
///   are never parted
/// @param slowClientTimeout how long a client may take nothing while events wait
@Describe("Watches and change feeds.")
public record WatchConfig(
    @Describe(
            "Maximum concurrent watches; one role gets nine tenths. Waits for locks and "
                + "observations each have the same bound.")
        int watchesMax,
    @Describe("Maximum concurrent change feeds; one role gets nine tenths.") int feedsMax,
    @Describe(
            "Bytes of events that one watch may buffer for a slow shard or client, plus one "
                + "message per shard, together about 16 MiB at most. "
                + "A larger transaction ends a watch, but not a feed.")
        int bufferBytesMax,
    @Describe(
            "Target size of a message to the client; the events of one timestamp are never "
                + "split.")
        int messageBytesMax,
    @Describe("How long a client may stop reading while events are pending.")
        Duration slowClientTimeout) {
  public static final WatchConfig DEFAULT =
      new WatchConfig(1_000, 200, 16 << 20, 1 << 20, Duration.ofSeconds(30));

  public WatchConfig {
    if (watchesMax < 1) {
      throw new IllegalArgumentException(
          "router.watch.watches-max must be positive: " + watchesMax);
    }
    if (feedsMax < 1) {
      throw new IllegalArgumentException("router.watch.feeds-max must be positive: " + feedsMax);
    }
    if (bufferBytesMax < 64 << 10) {
      throw new IllegalArgumentException(
          "router.watch.buffer-bytes-max must be at least 64 KiB: " + bufferBytesMax);
    }
    if (messageBytesMax < 1 << 10 || messageBytesMax > 2 << 20) {
      throw new IllegalArgumentException(
          "router.watch.message-bytes-max must be from 1 KiB to 2 MiB: " + messageBytesMax);
    }
    if (slowClientTimeout.toMillis() < 1) {
      throw new IllegalArgumentException(
          "router.watch.slow-client-timeout must be at least 1ms: " + slowClientTimeout);
    }
  }
}
