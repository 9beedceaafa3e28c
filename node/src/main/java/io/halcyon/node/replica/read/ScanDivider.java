package io.halcyon.node.replica.read;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.runtime.Lists;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.proto.internal.v1.ShardFragmentResponse;
import io.halcyon.raftstorage.engine.read.RangeDivision;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.fragment.MultiRangeFragment;
import io.halcyon.sql.fragment.SampleRequest;
import org.jspecify.annotations.Nullable;

/// Answers the request for a page of a long range with subranges instead, if the node has idle
/// cores. The router then requests several of them at once.
///
/// The answer shows no rows, and any division of a range has the same rows. So it needs neither a
/// lease nor the right epoch; the requests for the subranges are checked as usual.
///
/// Calls block on the store. Thread-safe.
public final class ScanDivider {
  /// A shorter subrange saves less time than its request takes.
  static final int SUBRANGE_KEYS_MIN = 8 << 10;

  /// The request for each subrange repeats the broadcast rows and the own writes. Preparing this
  /// many of their bytes costs about as much as evaluating one row.
  private static final int REQUEST_BYTES_PER_KEY = 4;

  private final ReplicaRole role;
  private final ReplicaData data;
  private final ScanThreads threads;

  public ScanDivider(ReplicaRole role, ReplicaData data, ScanThreads threads) {
    this.role = role;
    this.data = data;
    this.threads = threads;
  }

  /// Responds with subranges, or else runs the evaluation of the page.
  void divideOrEvaluate(ShardFragmentRequest request, Reply reply, Runnable evaluation) {
    int idle = request.getDivisible() ? threads.idle() : 0;
    RangeDivision division = idle < 2 ? null : divide(request, idle);
    if (division == null) {
      threads.evaluate(evaluation);
      return;
    }
    ShardFragmentResponse.Builder response =
        ShardFragmentResponse.newBuilder()
            .addAllBoundaries(Lists.map(division.boundaries(), ByteString::copyFrom))
            .setParallelism(idle);
    byte[] resume = division.resumeKey();
    if (resume != null) {
      response.setResume(ByteString.copyFrom(resume));
    }
    byte[] body = CallResult.newBuilder().setShardFragment(response).build().toByteArray();
    if (reply.reserve(body.length)) {
      reply.ok(body);
    }
  }

  private @Nullable RangeDivision divide(ShardFragmentRequest request, int idle) {
    // Another replica has cached other runs.
    if (role.leader() == null && !request.getFollowerRead()) {
      return null;
    }
    byte[] start = request.getStart().toByteArray();
    byte[] end = request.getEnd().toByteArray();
    int keysMin = SUBRANGE_KEYS_MIN + request.getSerializedSize() / REQUEST_BYTES_PER_KEY;
    try {
      return data.store()
          .divide(
              start,
              end,
              idle,
              keysMin,
              () -> readsAll(request.getFragment().toByteArray(), start, end));
    } catch (SqlError _) {
      // The evaluation reports the malformed fragment.
      return null;
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.Corrupted) {
        role.onStoreFailure(e.failure());
      }
      // The evaluation fails the request, or redirects it.
      return null;
    }
  }

  /// Returns whether a fragment reads every row of the range, and has no limit.
  private static boolean readsAll(byte[] fragment, byte[] start, byte[] end) {
    if (SampleRequest.of(fragment) != null) {
      return false;
    }
    var requested = MultiRangeFragment.of(fragment, start, end);
    if (requested.fragment().length != fragment.length) {
      return false;
    }
    Fragment whole = Fragment.of(fragment);
    return whole.lookup() == null && whole.enough() == Integer.MAX_VALUE;
  }
}
