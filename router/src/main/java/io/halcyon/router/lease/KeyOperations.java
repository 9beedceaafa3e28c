package io.halcyon.router.lease;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.CountRequest;
import io.halcyon.proto.v1.CountResponse;
import io.halcyon.proto.v1.DeleteRangeRequest;
import io.halcyon.proto.v1.DeleteRangeResponse;
import io.halcyon.proto.v1.DeleteRequest;
import io.halcyon.proto.v1.DeleteResponse;
import io.halcyon.proto.v1.Fence;
import io.halcyon.proto.v1.GetResponse;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.ListLeasedKeysRequest;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.proto.v1.PutRequest;
import io.halcyon.proto.v1.PutResponse;
import io.halcyon.proto.v1.Write;
import io.halcyon.router.kv.UserKeys;
import io.halcyon.router.txn.kv.KvTransaction;
import io.halcyon.router.txn.kv.KvTransactions;
import io.halcyon.router.txn.kv.KvTransactions.IdentifiedRequest;
import io.halcyon.router.txn.kv.KvTransactions.Outcome;
import io.halcyon.router.txn.kv.KvTransactions.Requester;
import io.halcyon.router.txn.kv.LeaseStatements;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The key-value calls that the router runs as transactions: writes that have a lease or a fence or
/// return the previous value, and range deletion and count.
///
/// Previous values are too large to store with a request's outcome. They are read afterwards, just
/// below the commit timestamp, so a retried request gets the same values.
///
/// Thread-safe. Blocks; call it from virtual threads.
public final class KeyOperations implements LeaseStatements {
  private static final int DELETED_KEYS_MAX = 100_000;
  private static final int DELETED_KEY_BYTES_MAX = 16 << 20;
  private static final int PREVIOUS_BYTES_MAX = 3 << 20;
  private static final int PAIR_BYTES = 32;

  private final KvTransactions transactions;

  public KeyOperations(KvTransactions transactions) {
    this.transactions = transactions;
  }

  /// Returns the privileges that a put needs.
  public static List<KeyAccess> uses(PutRequest request) {
    List<KeyAccess> uses =
        uses(
            Span.point(key(request.getKey())),
            request.getReturnPrevious(),
            request.hasFence() ? request.getFence() : null);
    uses.set(0, KeyAccess.ofPut(uses.getFirst().start(), request.getValue().size()));
    return uses;
  }

  /// Returns the privileges that a deletion needs.
  public static List<KeyAccess> uses(DeleteRequest request) {
    return uses(
        Span.point(key(request.getKey())),
        request.getReturnPrevious(),
        request.hasFence() ? request.getFence() : null);
  }

  /// Returns the privileges that a range deletion needs. Its count reveals which keys existed, so
  /// it needs READ.
  public static List<KeyAccess> uses(DeleteRangeRequest request) {
    return uses(
        UserKeys.range(request.getStart(), request.getEnd()),
        true,
        request.hasFence() ? request.getFence() : null);
  }

  /// Returns the privileges that a count needs.
  public static List<KeyAccess> uses(CountRequest request) {
    return List.of(use(KeyRight.READ, UserKeys.range(request.getStart(), request.getEnd())));
  }

  public static List<KeyAccess> uses(ListLeasedKeysRequest request) {
    return List.of(use(KeyRight.READ, UserKeys.range(request.getStart(), request.getEnd())));
  }

  /// Returns the privileges that a program needs.
  public static List<KeyAccess> uses(OneShotRequest request) {
    var _ = KvTransactions.anchor(request);
    List<KeyAccess> uses = new ArrayList<>(KvTransactions.uses(request));
    if (request.hasFence()) {
      uses.addAll(Locks.uses(KeyRight.READ, request.getFence().getName()));
    }
    return uses;
  }

  /// Returns a mutable list that begins with the write.
  private static List<KeyAccess> uses(Span written, boolean read, @Nullable Fence fence) {
    List<KeyAccess> uses = new ArrayList<>(List.of(use(KeyRight.WRITE, written)));
    if (read) {
      uses.add(use(KeyRight.READ, written));
    }
    if (fence != null) {
      uses.addAll(Locks.uses(KeyRight.READ, fence.getName()));
    }
    return uses;
  }

  private static KeyAccess use(KeyRight right, Span range) {
    return new KeyAccess(right, range.start().bytes(), Objects.requireNonNull(range.end()).bytes());
  }

  @Override
  public void fence(KvTransaction txn, Fence fence) {
    var _ = new LockTable(txn).check(fence);
  }

  @Override
  public void checkNow(Fence fence) {
    var _ = transactions.read(0, 0, txn -> new LockTable(txn).check(fence));
  }

  @Override
  public void attach(KvTransaction txn, long lease, long role, Key key) {
    new LeaseTable(txn).attach(lease, role, List.of(key));
  }

  public OneShotResponse execute(OneShotRequest request, Requester requester) {
    OneShotRequest bound = request.toBuilder().clearLabel().build();
    return execute(request, transactions.identify(requester, request.getRequestId(), bound));
  }

  private OneShotResponse execute(OneShotRequest program, IdentifiedRequest named) {
    Outcome outcome =
        transactions.runOnce(
            named,
            KvTransactions.anchor(program),
            txn -> {
              if (program.hasFence()) {
                fence(txn, program.getFence());
              }
              List<Key> put = new ArrayList<>();
              OneShotResponse response = txn.run(program.getStepsList(), put::add);
              if (program.getLease() != 0) {
                new LeaseTable(txn).attach(program.getLease(), named.fingerprint().role(), put);
              }
              return response;
            });
    return KvTransactions.committed(
        Records.parse(OneShotResponse.parser(), outcome.answer()), outcome.timestamp());
  }

  public PutResponse put(PutRequest request, Requester requester) {
    Write.Put.Builder put =
        Write.Put.newBuilder().setValue(request.getValue()).setTtlMillis(request.getTtlMillis());
    OneShotRequest.Builder program =
        program(Write.newBuilder().setKey(request.getKey()).setPut(put))
            .setLease(request.getLease());
    if (request.hasFence()) {
      program.setFence(request.getFence());
    }
    long at =
        execute(program.build(), transactions.identify(requester, request.getRequestId(), request))
            .getTimestamp();
    PutResponse.Builder response = PutResponse.newBuilder().setTimestamp(at);
    if (request.getReturnPrevious()) {
      response.setPrevious(previous(request.getKey(), at));
    }
    return response.build();
  }

  public DeleteResponse delete(DeleteRequest request, Requester requester) {
    OneShotRequest.Builder program =
        program(
            Write.newBuilder()
                .setKey(request.getKey())
                .setDelete(Write.Delete.getDefaultInstance()));
    if (request.hasFence()) {
      program.setFence(request.getFence());
    }
    OneShotResponse done =
        execute(program.build(), transactions.identify(requester, request.getRequestId(), request));
    boolean existed = done.getResults(0).getOperation().getExisted();
    DeleteResponse.Builder response =
        DeleteResponse.newBuilder().setTimestamp(done.getTimestamp()).setExisted(existed);
    if (request.getReturnPrevious()) {
      response.setPrevious(
          existed
              ? previous(request.getKey(), done.getTimestamp())
              : GetResponse.getDefaultInstance());
    }
    return response.build();
  }

  private static OneShotRequest.Builder program(Write.Builder write) {
    return OneShotRequest.newBuilder().addSteps(OneShotStep.newBuilder().setWrite(write));
  }

  public DeleteRangeResponse deleteRange(DeleteRangeRequest request, Requester requester) {
    if (request.getStart().isEmpty() && request.getEnd().isEmpty() && !request.getAll()) {
      throw Records.invalid("a range without bounds would delete every key: set `all` to do that");
    }
    Span range = UserKeys.range(request.getStart(), request.getEnd());
    Outcome outcome =
        transactions.runOnce(
            transactions.identify(requester, request.getRequestId(), request),
            LeaseKeys.lock(request.getStart()), // any key that is derived from the request
            txn -> delete(txn, request, range));
    DeleteRangeResponse.Builder response =
        Records.parse(DeleteRangeResponse.parser(), outcome.answer()).toBuilder()
            .setTimestamp(outcome.timestamp());
    if (request.getReturnPrevious() && response.getDeleted() > 0) {
      response.addAllPrevious(
          before(
              outcome.timestamp(),
              txn -> {
                List<KeyValue> pairs = new ArrayList<>();
                txn.scan(range, null, row -> pairs.add(pair(row)));
                return pairs;
              }));
    }
    return response.build();
  }

  private DeleteRangeResponse delete(KvTransaction txn, DeleteRangeRequest request, Span range) {
    if (request.hasFence()) {
      fence(txn, request.getFence());
    }
    AtomicLong keys = new AtomicLong();
    AtomicLong keyBytes = new AtomicLong();
    AtomicLong pairBytes = new AtomicLong();
    txn.scan(
        range,
        null,
        row -> {
          if (keys.incrementAndGet() > DELETED_KEYS_MAX
              || keyBytes.addAndGet(row.key().bytes().length) > DELETED_KEY_BYTES_MAX) {
            throw Records.invalid(
                "the range has more than %d keys, or %d bytes of keys: delete it in parts"
                    .formatted(DELETED_KEYS_MAX, DELETED_KEY_BYTES_MAX));
          }
          if (request.getReturnPrevious()
              && pairBytes.addAndGet(PAIR_BYTES + row.bytes()) > PREVIOUS_BYTES_MAX) {
            throw Records.invalid(
                "the previous pairs exceed %d bytes: delete the range in parts, or without them"
                    .formatted(PREVIOUS_BYTES_MAX));
          }
          txn.write(row.key(), null);
        });
    return DeleteRangeResponse.newBuilder().setDeleted(keys.get()).build();
  }

  public CountResponse count(CountRequest request, Requester requester) {
    Span range = UserKeys.range(request.getStart(), request.getEnd());
    return transactions.read(
        0,
        requester.millis(),
        txn -> {
          AtomicLong count = new AtomicLong();
          txn.scan(range, null, _ -> count.incrementAndGet());
          return CountResponse.newBuilder()
              .setCount(count.get())
              .setReadTimestamp(txn.readTimestamp())
              .build();
        });
  }

  private GetResponse previous(ByteString user, long committedAt) {
    Row row = before(committedAt, txn -> txn.committed(List.of(key(user))).getFirst());
    GetResponse.Builder previous = GetResponse.newBuilder().setReadTimestamp(committedAt - 1);
    return (row.version().exists() ? previous.setFound(pair(row)) : previous).build();
  }

  /// The write has committed, so a failure from here on must not claim that it had no effect.
  private <R> R before(long committedAt, Function<KvTransaction, R> read) {
    try {
      return transactions.read(committedAt - 1, 0, read);
    } catch (HalcyonException e) {
      throw new HalcyonException(
          new Failure.Ambiguous(
              "written, but the previous values could not be read: " + e.failure().message()),
          e);
    }
  }

  private static KeyValue pair(Row row) {
    Value value = Objects.requireNonNull(row.version().value());
    return KeyValue.newBuilder()
        .setKey(UserKeys.user(ByteString.copyFrom(row.key().bytes())))
        .setValue(ByteString.copyFrom(value.bytes()))
        .setTimestamp(row.version().timestamp())
        .setExpiresAtMillis(value.expiresAtMillis())
        .build();
  }

  private static Key key(ByteString user) {
    return new Key(UserKeys.stored(user).toByteArray());
  }
}
