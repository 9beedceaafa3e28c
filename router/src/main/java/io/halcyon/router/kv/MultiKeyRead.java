package io.halcyon.router.kv;

import com.google.protobuf.ByteString;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.CallResult;
import java.util.List;

/// A multi-key read as {@link SplitCall} sees it: it builds the request for each shard and merges
/// the responses. Its owner calls it under one lock.
interface MultiKeyRead {
  /// Returns how many keys the call has.
  int size();

  /// Returns the stored key at an index of the call.
  ByteString key(int index);

  /// Returns whether one part must complete before the others can be built.
  boolean needsOnePartFirst();

  /// Returns whether the first attempt of a part may go to any replica.
  boolean fromAnyReplica();

  /// Builds the request for one shard.
  ///
  /// @param indices the indices of its keys in the call, ascending
  Call buildPart(List<Integer> indices);

  /// Merges a part's response.
  ///
  /// @throws io.halcyon.core.failure.HalcyonException if the response does not match the part
  void merge(List<Integer> indices, CallResult result);

  /// Returns the merged response.
  CallResult mergedResult();
}
