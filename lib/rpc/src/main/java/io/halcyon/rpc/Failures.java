package io.halcyon.rpc;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.v1.FailureDetail;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// The single mapping between a {@link Failure} and its external forms: the protobuf detail (in
/// frames and in the trailer `halcyon-failure-bin`), the gRPC status, and the SQLSTATE. Stateless.
public final class Failures {
  /// The trailer that carries a failure's detail.
  public static final Metadata.Key<FailureDetail> TRAILER =
      Metadata.Key.of(
          "halcyon-failure-bin", ProtoUtils.metadataMarshaller(FailureDetail.getDefaultInstance()));

  private static final Duration RETRY_AFTER_UNKNOWN = Duration.ofMillis(100);

  private static final String LOGIN_REFUSED = "login refused: ";

  private Failures() {}

  /// Returns the gRPC status, with the failure's message as description.
  public static Status status(Failure failure) {
    return code(failure).toStatus().withDescription(failure.message());
  }

  private static Status.Code code(Failure failure) {
    if (failure instanceof Failure.NotLeader
        || failure instanceof Failure.NotOwner
        || failure instanceof Failure.Unavailable
        || failure instanceof Failure.Blocked) {
      return Status.Code.UNAVAILABLE;
    }
    if (failure instanceof Failure.Overloaded) {
      return Status.Code.RESOURCE_EXHAUSTED;
    }
    if (failure instanceof Failure.DeadlineExceeded) {
      return Status.Code.DEADLINE_EXCEEDED;
    }
    if (failure instanceof Failure.Ambiguous) {
      return Status.Code.UNKNOWN;
    }
    if (failure instanceof Failure.RetryWindowPassed) {
      return Status.Code.ABORTED;
    }
    if (failure instanceof Failure.Invalid) {
      return Status.Code.INVALID_ARGUMENT;
    }
    if (failure instanceof Failure.Denied) {
      return Status.Code.PERMISSION_DENIED;
    }
    if (failure instanceof Failure.Unsupported) {
      return Status.Code.UNIMPLEMENTED;
    }
    if (failure instanceof Failure.WrongValue || failure instanceof Failure.ClockSkew) {
      return Status.Code.FAILED_PRECONDITION;
    }
    if (failure instanceof Failure.OutOfRange) {
      return Status.Code.OUT_OF_RANGE;
    }
    if (failure instanceof Failure.Corrupted) {
      return Status.Code.DATA_LOSS;
    }
    if (failure instanceof Failure.Internal) {
      return Status.Code.INTERNAL;
    }
    if (failure instanceof Failure.Conflicted
        || failure instanceof Failure.MustRestart
        || failure instanceof Failure.TxnEnded) {
      return Status.Code.ABORTED;
    }
    // Not RESOURCE_EXHAUSTED, which would make clients retry the same request.
    return Status.Code.FAILED_PRECONDITION;
  }

  /// Returns the five-character SQLSTATE, PostgreSQL's where it has one for the situation.
  public static String sqlState(Failure failure) {
    if (failure instanceof Failure.NotLeader
        || failure instanceof Failure.NotOwner
        || failure instanceof Failure.Unavailable
        || failure instanceof Failure.Blocked) {
      return SqlState.CANNOT_CONNECT_NOW; // nothing was applied, try again
    }
    if (failure instanceof Failure.Overloaded) {
      return SqlState.INSUFFICIENT_RESOURCES;
    }
    if (failure instanceof Failure.DeadlineExceeded) {
      return SqlState.QUERY_CANCELED;
    }
    if (failure instanceof Failure.Ambiguous || failure instanceof Failure.RetryWindowPassed) {
      return SqlState.STATEMENT_COMPLETION_UNKNOWN;
    }
    if (failure instanceof Failure.Invalid) {
      return SqlState.INVALID_PARAMETER_VALUE;
    }
    if (failure instanceof Failure.Denied) {
      return SqlState.INSUFFICIENT_PRIVILEGE;
    }
    if (failure instanceof Failure.Unsupported) {
      return SqlState.FEATURE_NOT_SUPPORTED;
    }
    if (failure instanceof Failure.WrongValue) {
      return SqlState.INVALID_TEXT_REPRESENTATION;
    }
    if (failure instanceof Failure.OutOfRange) {
      return SqlState.SNAPSHOT_TOO_OLD;
    }
    if (failure instanceof Failure.ClockSkew) {
      return SqlState.SYSTEM_ERROR;
    }
    if (failure instanceof Failure.Corrupted) {
      return SqlState.DATA_CORRUPTED;
    }
    if (failure instanceof Failure.Internal) {
      return SqlState.INTERNAL_ERROR;
    }
    if (failure instanceof Failure.Conflicted f) {
      return f.conflict().cause().sqlState();
    }
    if (failure instanceof Failure.MustRestart f) {
      return f.conflict().cause().sqlState();
    }
    if (failure instanceof Failure.LockNotAvailable f) {
      return f.conflict().cause().sqlState();
    }
    if (failure instanceof Failure.TxnEnded f) {
      return sqlState(f.cause());
    }
    return SqlState.PROGRAM_LIMIT_EXCEEDED;
  }

  private static String sqlState(Failure.EndCause cause) {
    return switch (cause) {
      case IDLE -> SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT;
      case TIMEOUT -> SqlState.TRANSACTION_TIMEOUT;
      case OPERATOR -> SqlState.ADMIN_SHUTDOWN;
      case UNKNOWN -> SqlState.NO_ACTIVE_SQL_TRANSACTION;
    };
  }

  /// Returns the protobuf form.
  public static FailureDetail detail(Failure failure) {
    FailureDetail.Builder detail =
        FailureDetail.newBuilder().setKind(failure.getClass().getSimpleName());
    if (failure instanceof Failure.NotLeader f) {
      detail.setShard(f.shard().value());
      NodeId leader = f.leaderHint();
      if (leader != null) {
        detail.setLeaderNode(leader.value());
      }
    } else if (failure instanceof Failure.NotOwner f) {
      detail.setShard(f.shard().value()).setEpoch(f.known().value());
    } else if (failure instanceof Failure.Unavailable f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.Blocked f) {
      detail.setDetail(f.detail()).setBlockedBy(UnsafeByteOperations.unsafeWrap(f.by()));
    } else if (failure instanceof Failure.Overloaded f) {
      detail
          .setDetail(f.detail())
          .setRetryAfterMillis(f.retryAfter().toMillis())
          .setAnswerBytes(f.answerBytes());
    } else if (failure instanceof Failure.DeadlineExceeded f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.Ambiguous f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.RetryWindowPassed f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.Invalid f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.Denied f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.Unsupported f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.WrongValue f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.OutOfRange f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.ClockSkew f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.Corrupted f) {
      detail.setShard(f.shard().value()).setDetail(f.detail());
    } else if (failure instanceof Failure.Internal f) {
      detail.setDetail(f.detail());
    } else if (failure instanceof Failure.Conflicted f) {
      detail.setConflict(TxnFailures.detail(f.conflict()));
    } else if (failure instanceof Failure.MustRestart f) {
      detail.setConflict(TxnFailures.detail(f.conflict()));
    } else if (failure instanceof Failure.LockNotAvailable f) {
      detail.setConflict(TxnFailures.detail(f.conflict()));
    } else if (failure instanceof Failure.TxnEnded f) {
      detail.setDetail(f.detail()).setEndCause(TxnFailures.endCause(f.cause()));
    } else {
      detail.setDetail(((Failure.TxnTooLarge) failure).detail());
    }
    return detail.build();
  }

  /// Returns the failure of a protobuf form; a kind this version does not know is `Internal`.
  public static Failure of(FailureDetail detail) {
    String text = detail.getDetail();
    return switch (detail.getKind()) {
      case "NotLeader" -> new Failure.NotLeader(shard(detail), leader(detail));
      case "NotOwner" -> new Failure.NotOwner(shard(detail), new Epoch(epoch(detail)));
      case "Unavailable" -> new Failure.Unavailable(text);
      case "Blocked" -> new Failure.Blocked(text, detail.getBlockedBy().toByteArray());
      case "Overloaded" ->
          new Failure.Overloaded(text, retryAfter(detail), Math.max(0, detail.getAnswerBytes()));
      case "DeadlineExceeded" -> new Failure.DeadlineExceeded(text);
      case "Ambiguous" -> new Failure.Ambiguous(text);
      case "RetryWindowPassed" -> new Failure.RetryWindowPassed(text);
      case "Invalid" -> new Failure.Invalid(text);
      case "Denied" -> new Failure.Denied(text);
      case "Unsupported" -> new Failure.Unsupported(text);
      case "WrongValue" -> new Failure.WrongValue(text);
      case "OutOfRange" -> new Failure.OutOfRange(text);
      case "ClockSkew" -> new Failure.ClockSkew(text);
      case "Corrupted" -> new Failure.Corrupted(shard(detail), text);
      case "Internal" -> new Failure.Internal(text);
      case "Conflicted" -> new Failure.Conflicted(TxnFailures.conflict(detail.getConflict()));
      case "MustRestart" -> new Failure.MustRestart(TxnFailures.conflict(detail.getConflict()));
      case "LockNotAvailable" ->
          new Failure.LockNotAvailable(TxnFailures.conflict(detail.getConflict()));
      case "TxnEnded" -> new Failure.TxnEnded(TxnFailures.endCause(detail.getEndCause()), text);
      case "TxnTooLarge" -> new Failure.TxnTooLarge(text);
      default -> new Failure.Internal("unknown failure " + detail.getKind() + ": " + text);
    };
  }

  // Fields of a peer's message are clamped rather than refused: the failure itself matters more.

  private static ShardId shard(FailureDetail detail) {
    return new ShardId(Math.max(0, detail.getShard()));
  }

  private static long epoch(FailureDetail detail) {
    return Math.max(0, detail.getEpoch());
  }

  private static @Nullable NodeId leader(FailureDetail detail) {
    return detail.getLeaderNode() > 0 ? new NodeId(detail.getLeaderNode()) : null;
  }

  private static Duration retryAfter(FailureDetail detail) {
    return Duration.ofMillis(Math.max(0, detail.getRetryAfterMillis()));
  }

  /// Returns the exception that a gRPC service fails a call with: status plus trailer.
  public static StatusRuntimeException exception(Failure failure) {
    return status(failure).asRuntimeException(trailers(failure));
  }

  /// Returns trailers that carry the failure's detail.
  public static Metadata trailers(Failure failure) {
    Metadata trailers = new Metadata();
    trailers.put(TRAILER, detail(failure));
    return trailers;
  }

  /// Converts an exception to a failure: the failure that it carries, else one derived from its
  /// gRPC status, else `Internal`. Unwraps the exceptions of futures.
  public static Failure fromException(Throwable thrown) {
    if (thrown instanceof HalcyonException e) {
      return e.failure();
    }
    if (thrown instanceof StatusRuntimeException e) {
      return fromStatus(e.getStatus(), e.getTrailers());
    }
    if (thrown instanceof StatusException e) {
      return fromStatus(e.getStatus(), e.getTrailers());
    }
    if (thrown instanceof CompletionException e && e.getCause() != null) {
      return fromException(e.getCause());
    }
    if (thrown instanceof ExecutionException e && e.getCause() != null) {
      return fromException(e.getCause());
    }
    return new Failure.Internal(thrown.toString());
  }

  /// Returns the failure that ended a call.
  public static Failure fromStatus(Status status, @Nullable Metadata trailers) {
    FailureDetail detail = trailers == null ? null : trailers.get(TRAILER);
    if (detail != null) {
      return of(detail);
    }
    String text = text(status);
    return switch (status.getCode()) {
      case UNAVAILABLE, CANCELLED -> new Failure.Unavailable(text);
      case RESOURCE_EXHAUSTED -> new Failure.Overloaded(text, RETRY_AFTER_UNKNOWN);
      case DEADLINE_EXCEEDED -> new Failure.DeadlineExceeded(text);
      case UNKNOWN -> new Failure.Ambiguous(text);
      case ABORTED -> new Failure.RetryWindowPassed(text);
      case INVALID_ARGUMENT -> new Failure.Invalid(text);
      case UNAUTHENTICATED -> new Failure.Invalid(LOGIN_REFUSED + text);
      case PERMISSION_DENIED -> new Failure.Denied(text);
      case UNIMPLEMENTED -> new Failure.Unsupported(text);
      case FAILED_PRECONDITION -> new Failure.WrongValue(text);
      case OUT_OF_RANGE -> new Failure.OutOfRange(text);
      case OK, NOT_FOUND, ALREADY_EXISTS, INTERNAL, DATA_LOSS -> new Failure.Internal(text);
    };
  }

  /// Returns whether a failure is about the caller's credentials. Unlike any other `Invalid`, it
  /// does not rule out that an earlier attempt of the request succeeded.
  public static boolean isRefusedLogin(Failure failure) {
    return failure instanceof Failure.Invalid invalid && invalid.detail().startsWith(LOGIN_REFUSED);
  }

  /// Returns whether a call ended before a service saw any of its messages: no connection was
  /// established, or the server refused the caller.
  public static boolean neverStarted(Status status, @Nullable Metadata trailers) {
    if (trailers != null && trailers.containsKey(TRAILER)) {
      return false;
    }
    return switch (status.getCode()) {
      case UNAUTHENTICATED, PERMISSION_DENIED -> true;
      case UNAVAILABLE -> isFailureToConnect(status.getCause());
      default -> false;
    };
  }

  private static boolean isFailureToConnect(@Nullable Throwable cause) {
    return cause != null
        && (cause instanceof ConnectException
            || cause instanceof UnknownHostException
            || cause instanceof CertificateException
            || isFailureToConnect(cause.getCause()));
  }

  private static String text(Status status) {
    String description = status.getDescription();
    Throwable cause = status.getCause();
    String text = description == null ? status.getCode().name() : description;
    return cause == null || cause.getMessage() == null ? text : text + ": " + cause.getMessage();
  }
}
