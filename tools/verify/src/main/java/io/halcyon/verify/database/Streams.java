package io.halcyon.verify.database;

import io.halcyon.core.failure.Failure;
import java.util.List;
import java.util.Optional;

/// Sources of numbers, and the watches, feeds and observers on them. Every method may throw as
/// those of [Session] do.
public interface Streams {
  /// What is written to, and followed.
  enum Source {
    /// Keys with a common prefix, whose streams need every shard.
    KEYS,
    KEY,
    ROWS,
    /// The value of an election's leader.
    LEADER
  }

  /// A way to follow a source.
  enum Kind {
    PREFIX_WATCH(Source.KEYS),
    RANGE_WATCH(Source.KEYS),
    KEY_FEED(Source.KEYS),
    KEY_WATCH(Source.KEY),
    TABLE_FEED(Source.ROWS),
    OBSERVER(Source.LEADER);

    private final Source source;

    Kind(Source source) {
      this.source = source;
    }

    public Source source() {
      return source;
    }
  }

  /// What a stream has delivered since it was last polled.
  ///
  /// @param values in order; 0 for an election without a leader
  /// @param failure the error with which the stream ended after them
  record Delivery(List<Long> values, Optional<Failure> failure) {
    public Delivery {
      values = List.copyOf(values);
    }
  }

  /// An open stream, which receives in the background. One thread at a time; neither method waits
  /// for the database.
  interface Receiver extends AutoCloseable {
    Delivery poll();

    @Override
    void close();
  }

  /// Creates what the sources need. Idempotent.
  void create();

  /// @param value positive
  void write(Source source, long value);

  /// Returns whether the routers also share one address.
  boolean hasLoadBalancer();

  /// Opens a stream that starts now.
  ///
  /// @param balanced whether its client knows only the load balancer, rather than every router
  Receiver open(Kind kind, boolean balanced);
}
