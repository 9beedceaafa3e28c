package io.halcyon.node.replica.read;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.Expiry;
import io.halcyon.node.replica.state.LoadSampler;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.proto.internal.v1.CallResult;
import io.halcyon.proto.internal.v1.ShardMultiGetRequest;
import io.halcyon.proto.internal.v1.ShardScanRequest;
import io.halcyon.proto.internal.v1.ShardScanResponse;
import io.halcyon.proto.v1.GetResponse;
import io.halcyon.proto.v1.KeyValue;
import io.halcyon.proto.v1.MultiGetResponse;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.read.KeyState;
import io.halcyon.raftstorage.engine.read.ScanPage;
import io.halcyon.raftstorage.engine.read.ScanRange;
import io.halcyon.raftstorage.engine.read.Version;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The key-value reads that a shard serves: get, multi-get and scan.
final class Queries {
  private static final int SCAN_LIMIT_MAX = 10_000;
  private static final int SCAN_BYTES_MAX = 4 << 20;
  private static final int RESPONSE_BYTES_MAX = 8 << 20;
  private static final byte[] NO_VALUE = {};

  private Queries() {}

  /// A single key: the fast path.
  static final class Get implements Query {
    private final OpRequest request;
    private final byte[] key;

    Get(OpRequest request) {
      this.request = request;
      this.key = request.key();
    }

    @Override
    public List<Span> spans() {
      return List.of(Span.point(new Key(key)));
    }

    @Override
    public ReadResult read(ShardStore store, long readAt) {
      KeyState state = store.state(key, readAt, KeyState.NEVER_EXACT);
      Version version = state.version();
      return new ReadResult(
          version == null
              ? OpBodyCodec.getResult(readAt, 0, 0, NO_VALUE)
              : OpBodyCodec.getResult(
                  readAt, version.timestamp(), version.expiresAtMillis(), version.value()),
          state.timestamp());
    }

    @Override
    public @Nullable Failure checkOwnership(Ownership ownership) {
      return ownership.check(key);
    }

    @Override
    public void record(LoadSampler load) {
      load.recordKey(key);
    }

    @Override
    public long readAt() {
      return request.readAt();
    }

    @Override
    public long maxStalenessMillis() {
      return request.maxStalenessMillis();
    }

    @Override
    public Request.Read toParticipantRead(long readAt) {
      return points(readAt, spans());
    }

    @Override
    public byte[] encodeResponse(Response.Rows rows) {
      var version = rows.rows().getFirst().version();
      Value value = version.value();
      return value == null
          ? OpBodyCodec.getResult(rows.readAt(), 0, 0, NO_VALUE)
          : OpBodyCodec.getResult(
              rows.readAt(), version.timestamp(), value.expiresAtMillis(), value.bytes());
    }
  }

  private static Request.Read points(long readAt, List<Span> spans) {
    return new Request.Read(null, readAt, spans, 0, false, List.of());
  }

  static Query multiGet(ShardMultiGetRequest request) {
    if (request.getKeysCount() == 0 || request.getKeysCount() > Command.PARTS_MAX) {
      throw new HalcyonException(
          new Failure.Invalid(
              "a multi-get must name 1 to "
                  + Command.PARTS_MAX
                  + " keys, not "
                  + request.getKeysCount()));
    }
    return new MultiGet(
        request.getKeysList().stream().map(ByteString::toByteArray).toList(),
        request.getReadTimestamp(),
        request.getMaxStalenessMillis());
  }

  private record MultiGet(List<byte[]> keys, long readAt, long maxStalenessMillis)
      implements Query {
    @Override
    public List<Span> spans() {
      return keys.stream().map(key -> Span.point(new Key(key))).toList();
    }

    @Override
    public ReadResult read(ShardStore store, long at) {
      MultiGetResponse.Builder response = MultiGetResponse.newBuilder().setReadTimestamp(at);
      int bytes = 0;
      for (byte[] key : keys) {
        Version version = store.read(key, at);
        bytes += version == null ? 0 : key.length + version.value().length;
        requireResponseSize(bytes);
        GetResponse.Builder one = GetResponse.newBuilder().setReadTimestamp(at);
        if (version != null && !Expiry.expired(version.expiresAtMillis(), at)) {
          one.setFound(pair(key, version));
        }
        response.addResults(one);
      }
      return new ReadResult(
          CallResult.newBuilder().setMultiGet(response).build().toByteArray(),
          Math.min(at, store.maxTimestamp()));
    }

    @Override
    public @Nullable Failure checkOwnership(Ownership ownership) {
      for (byte[] key : keys) {
        Failure refused = ownership.check(key);
        if (refused != null) {
          return refused;
        }
      }
      return null;
    }

    @Override
    public void record(LoadSampler load) {
      keys.forEach(load::recordKey);
    }

    @Override
    public Request.Read toParticipantRead(long readAt) {
      return points(readAt, spans());
    }

    @Override
    public byte[] encodeResponse(Response.Rows rows) {
      MultiGetResponse.Builder response =
          MultiGetResponse.newBuilder().setReadTimestamp(rows.readAt());
      int bytes = 0;
      for (Row row : rows.rows()) {
        GetResponse.Builder one = GetResponse.newBuilder().setReadTimestamp(rows.readAt());
        if (row.version().exists()) {
          one.setFound(pair(row));
          bytes += one.getFound().getSerializedSize();
        }
        requireResponseSize(bytes);
        response.addResults(one);
      }
      return CallResult.newBuilder().setMultiGet(response).build().toByteArray();
    }
  }

  private static void requireResponseSize(int bytes) {
    Failure tooMany = checkResponseSize(bytes);
    if (tooMany != null) {
      throw new HalcyonException(tooMany);
    }
  }

  /// Returns a failure if a response with this many bytes of rows is too large; otherwise null.
  static @Nullable Failure checkResponseSize(long bytes) {
    return bytes > RESPONSE_BYTES_MAX
        ? new Failure.Invalid(
            "the answer exceeds " + RESPONSE_BYTES_MAX + " bytes; ask for fewer keys")
        : null;
  }

  /// @param epoch see {@link Ownership#checkRange}
  static Query scan(ShardScanRequest request, long epoch, ReplicaData data) {
    byte[] start = request.getStart().toByteArray();
    byte[] end = request.getEnd().toByteArray();
    if (start.length == 0
        || start.length > StoredKey.KEY_BYTES_MAX + 2
        || end.length > StoredKey.KEY_BYTES_MAX + 2) {
      throw new HalcyonException(new Failure.Invalid("a scan's bounds must be stored keys"));
    }
    if (end.length == 0) {
      return new Scan(request, start, null, epoch, data);
    }
    return new Scan(
        request, start, Arrays.compareUnsigned(end, start) < 0 ? start : end, epoch, data);
  }

  private record Scan(
      ShardScanRequest request, byte[] start, byte @Nullable [] end, long epoch, ReplicaData data)
      implements Query {
    @Override
    public List<Span> spans() {
      return List.of(new Span(new Key(start), end == null ? null : new Key(end)));
    }

    @Override
    public ReadResult read(ShardStore store, long at) {
      Ownership ownership = data.ownership();
      ScanPage page =
          store.scan(
              new ScanRange(
                  start,
                  end,
                  request.getReverse(),
                  at,
                  limit(),
                  limitBytes(),
                  request.getKeysOnly(),
                  ownership::owns));
      ShardScanResponse.Builder response = ShardScanResponse.newBuilder().setReadTimestamp(at);
      page.items()
          .forEach(item ->
              response.addItems(
                  pair(
                      item.key(),
                      new Version(item.timestamp(), item.expiresAtMillis(), item.value()))));
      return new ReadResult(
          scanned(response, page.resumeKey()), Math.min(at, store.maxTimestamp()));
    }

    @Override
    public @Nullable Failure checkOwnership(Ownership ownership) {
      return ownership.checkRange(epoch);
    }

    @Override
    public void record(LoadSampler load) {
      load.recordRange(start, true);
    }

    @Override
    public long readAt() {
      return request.getReadTimestamp();
    }

    @Override
    public long maxStalenessMillis() {
      return request.getMaxStalenessMillis();
    }

    private int limit() {
      return request.getLimit() <= 0 ? 1000 : Math.min(request.getLimit(), SCAN_LIMIT_MAX);
    }

    private int limitBytes() {
      return request.getLimitBytes() <= 0
          ? SCAN_BYTES_MAX
          : Math.min(request.getLimitBytes(), SCAN_BYTES_MAX);
    }

    @Override
    public Request.Read toParticipantRead(long readAt) {
      return new Request.Read(null, readAt, spans(), limit(), request.getReverse(), List.of());
    }

    @Override
    public byte[] encodeResponse(Response.Rows rows) {
      ShardScanResponse.Builder response =
          ShardScanResponse.newBuilder().setReadTimestamp(rows.readAt());
      int bytes = 0;
      Key last = null;
      for (Row row : rows.rows()) {
        if (!row.version().exists()) {
          continue; // a span of one key is answered like a point
        }
        if (bytes >= limitBytes() && last != null) {
          Key resume = request.getReverse() ? last : row.key();
          return scanned(response, resume.bytes());
        }
        KeyValue pair = pair(row);
        bytes += pair.getSerializedSize();
        last = row.key();
        response.addItems(request.getKeysOnly() ? pair.toBuilder().clearValue().build() : pair);
      }
      if (rows.rest().isEmpty()) {
        return scanned(response, null);
      }
      Span rest = rows.rest().getFirst();
      Key restEnd = rest.end();
      return scanned(
          response,
          request.getReverse() && restEnd != null ? restEnd.bytes() : rest.start().bytes());
    }

    private byte[] scanned(ShardScanResponse.Builder response, byte @Nullable [] resume) {
      data.load().recordRows(start, response.getItemsCount());
      if (resume != null) {
        response.setMore(true).setResume(ByteString.copyFrom(resume));
      }
      return CallResult.newBuilder().setShardScan(response).build().toByteArray();
    }
  }

  private static KeyValue pair(Row row) {
    Value value = Objects.requireNonNull(row.version().value());
    return pair(
        row.key().bytes(),
        new Version(row.version().timestamp(), value.expiresAtMillis(), value.bytes()));
  }

  private static KeyValue pair(byte[] storedKey, Version version) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFrom(storedKey))
        .setValue(ByteString.copyFrom(version.value()))
        .setTimestamp(version.timestamp())
        .setExpiresAtMillis(version.expiresAtMillis())
        .build();
  }
}
