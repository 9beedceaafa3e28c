package io.halcyon.router.feed;

import com.google.protobuf.ByteString;
import io.halcyon.proto.v1.FollowRequest;
import io.halcyon.router.destination.DestinationPath;
import io.halcyon.router.feed.sink.FeedLines;
import io.halcyon.sql.catalog.store.JobKind;
import java.util.List;

/// The stored specification of a feed's job. Immutable.
///
/// @param start the position at which the feed begins, unless its sink has one
/// @param until the timestamp after which the job succeeds; 0 for none
public record FeedJobSpec(Definition definition, String start, long until) {
  public static final JobKind<FeedJobSpec> KIND =
      new JobKind<>("feed", FeedJobSpec.class, JobKind.Lifetime.CONTINUOUS);

  /// What two statements must agree on to mean the same job.
  ///
  /// @param prefixes key prefixes in hexadecimal
  /// @param role the id of the role whose privileges the feed has; 0 for a trusted client
  /// @param portionMillis how long the feed writes to one file or Kafka transaction
  public record Definition(
      DestinationPath to,
      List<String> tables,
      List<String> prefixes,
      boolean initialScan,
      boolean before,
      int role,
      int resolvedMillis,
      long portionMillis) {
    public Definition {
      tables = List.copyOf(tables);
      prefixes = List.copyOf(prefixes);
    }

    /// Returns a request that lacks only its start.
    FollowRequest.Builder request() {
      return FollowRequest.newBuilder()
          .addAllTables(tables)
          .addAllKeyPrefixes(keyPrefixes())
          .setInitialScan(initialScan)
          .setBefore(before)
          .setProgressMillis(resolvedMillis);
    }

    String follows() {
      return FeedLines.follows(tables, keyPrefixes(), before);
    }

    /// The jobs that continue one feed share a protection, so that a periodic job misses nothing.
    String protectionName() {
      return "feed job " + to.target() + FeedLines.fingerprint(follows());
    }

    private List<ByteString> keyPrefixes() {
      return prefixes.stream().map(ByteString::fromHex).toList();
    }
  }
}
