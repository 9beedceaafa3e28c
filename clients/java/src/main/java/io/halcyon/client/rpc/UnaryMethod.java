package io.halcyon.client.rpc;

import io.grpc.MethodDescriptor;
import io.halcyon.proto.v1.AcquireRequest;
import io.halcyon.proto.v1.AcquireResponse;
import io.halcyon.proto.v1.CountRequest;
import io.halcyon.proto.v1.CountResponse;
import io.halcyon.proto.v1.DeleteRangeRequest;
import io.halcyon.proto.v1.DeleteRangeResponse;
import io.halcyon.proto.v1.DeleteRequest;
import io.halcyon.proto.v1.DeleteResponse;
import io.halcyon.proto.v1.FeedsGrpc;
import io.halcyon.proto.v1.GetHolderRequest;
import io.halcyon.proto.v1.GrantLeaseRequest;
import io.halcyon.proto.v1.KeepAliveRequest;
import io.halcyon.proto.v1.KvGrpc;
import io.halcyon.proto.v1.LeaseStatus;
import io.halcyon.proto.v1.LeasesGrpc;
import io.halcyon.proto.v1.ListLeasedKeysRequest;
import io.halcyon.proto.v1.ListLeasedKeysResponse;
import io.halcyon.proto.v1.LockHolder;
import io.halcyon.proto.v1.LocksGrpc;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.ProclaimRequest;
import io.halcyon.proto.v1.ProclaimResponse;
import io.halcyon.proto.v1.ProtectFeedRequest;
import io.halcyon.proto.v1.ProtectFeedResponse;
import io.halcyon.proto.v1.PutRequest;
import io.halcyon.proto.v1.PutResponse;
import io.halcyon.proto.v1.ReleaseRequest;
import io.halcyon.proto.v1.ReleaseResponse;
import io.halcyon.proto.v1.RevokeLeaseRequest;
import io.halcyon.proto.v1.RevokeLeaseResponse;
import io.halcyon.proto.v1.SqlExecuteRequest;
import io.halcyon.proto.v1.SqlExecuteResponse;
import io.halcyon.proto.v1.SqlGrpc;
import io.halcyon.proto.v1.TimeToLiveRequest;
import io.halcyon.proto.v1.TransactionsGrpc;

/// A method that [UnaryCalls] can call.
public final class UnaryMethod<Q, R> {
  public static final UnaryMethod<PutRequest, PutResponse> PUT =
      new UnaryMethod<>(KvGrpc.getPutMethod());
  public static final UnaryMethod<DeleteRequest, DeleteResponse> DELETE =
      new UnaryMethod<>(KvGrpc.getDeleteMethod());
  public static final UnaryMethod<DeleteRangeRequest, DeleteRangeResponse> DELETE_RANGE =
      new UnaryMethod<>(KvGrpc.getDeleteRangeMethod());
  public static final UnaryMethod<CountRequest, CountResponse> COUNT =
      new UnaryMethod<>(KvGrpc.getCountMethod());
  public static final UnaryMethod<OneShotRequest, OneShotResponse> EXECUTE =
      new UnaryMethod<>(TransactionsGrpc.getExecuteMethod());
  public static final UnaryMethod<GrantLeaseRequest, LeaseStatus> GRANT =
      new UnaryMethod<>(LeasesGrpc.getGrantMethod());
  public static final UnaryMethod<KeepAliveRequest, LeaseStatus> KEEP_ALIVE =
      new UnaryMethod<>(LeasesGrpc.getKeepAliveMethod());
  public static final UnaryMethod<RevokeLeaseRequest, RevokeLeaseResponse> REVOKE =
      new UnaryMethod<>(LeasesGrpc.getRevokeMethod());
  public static final UnaryMethod<TimeToLiveRequest, LeaseStatus> TIME_TO_LIVE =
      new UnaryMethod<>(LeasesGrpc.getTimeToLiveMethod());
  public static final UnaryMethod<ListLeasedKeysRequest, ListLeasedKeysResponse> LIST_LEASED_KEYS =
      new UnaryMethod<>(LeasesGrpc.getListLeasedKeysMethod());
  public static final UnaryMethod<ProtectFeedRequest, ProtectFeedResponse> PROTECT_FEED =
      new UnaryMethod<>(FeedsGrpc.getProtectFeedMethod());
  public static final UnaryMethod<AcquireRequest, AcquireResponse> ACQUIRE =
      new UnaryMethod<>(LocksGrpc.getAcquireMethod());
  public static final UnaryMethod<ReleaseRequest, ReleaseResponse> RELEASE =
      new UnaryMethod<>(LocksGrpc.getReleaseMethod());
  public static final UnaryMethod<ProclaimRequest, ProclaimResponse> PROCLAIM =
      new UnaryMethod<>(LocksGrpc.getProclaimMethod());
  public static final UnaryMethod<GetHolderRequest, LockHolder> GET_HOLDER =
      new UnaryMethod<>(LocksGrpc.getGetHolderMethod());
  public static final UnaryMethod<SqlExecuteRequest, SqlExecuteResponse> SQL =
      new UnaryMethod<>(SqlGrpc.getExecuteMethod());

  final MethodDescriptor<Q, R> descriptor;

  private UnaryMethod(MethodDescriptor<Q, R> descriptor) {
    this.descriptor = descriptor;
  }
}
