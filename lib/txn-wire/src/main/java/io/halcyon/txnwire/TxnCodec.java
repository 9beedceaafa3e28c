package io.halcyon.txnwire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.LoadClassCode;
import io.halcyon.proto.internal.v1.TxnCall;
import io.halcyon.proto.internal.v1.TxnCallResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import java.io.IOException;

/// Encodes and decodes coordinator requests and participant responses as the bodies of `TXN_CALL`
/// operations.
///
/// Decoded input comes from another process, so it is validated before use: first its size and
/// number of parts, then key and value lengths, spans, timestamps, and missing or unknown fields.
/// Any violation throws an `Invalid` that describes it. Encoding checks only the size. Decoded
/// records share no bytes with the input. Stateless.
public final class TxnCodec {
  /// The maximum message size in bytes, equal to that of an operation in a frame
  /// (`FrameConfig.OP_BYTES_MAX`).
  public static final int MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

  /// The maximum number of parts (keys, writes, spans, rows and single fields) in a message.
  public static final int PARTS_MAX = 1 << 17;

  private TxnCodec() {}

  /// A response, with the time that its call has waited for other transactions.
  public record Timed(Response response, long lockWaitMillis) {}

  /// A request, with the way in which it counts as load.
  public record Classified(Request request, LoadClass loadClass) {}

  /// @throws HalcyonException with `Invalid` if the message would exceed {@link
  ///   #MESSAGE_BYTES_MAX}; the sender must split it or commit in two phases
  /// @throws IllegalArgumentException for an `Apply`, which only the node creates
  public static byte[] encode(Request request) {
    return bytes(RequestEncoder.encode(request));
  }

  /// As {@link #encode(Request)}.
  public static byte[] encode(Request request, LoadClass loadClass) {
    TxnCall call = RequestEncoder.encode(request);
    return bytes(
        switch (loadClass) {
          case KEYED -> call;
          case FAN_OUT -> call.toBuilder().setLoadClass(LoadClassCode.LOAD_CLASS_FAN_OUT).build();
          case BULK -> call.toBuilder().setLoadClass(LoadClassCode.LOAD_CLASS_BULK).build();
        });
  }

  /// @throws HalcyonException with `Invalid` if the message would be larger than {@link
  ///   #MESSAGE_BYTES_MAX}
  public static byte[] encode(Response response) {
    return bytes(ResponseEncoder.encode(response));
  }

  /// As {@link #encode(Response)}.
  public static byte[] encode(Timed timed) {
    int millis = Math.clamp(timed.lockWaitMillis(), 0, Integer.MAX_VALUE);
    return bytes(
        ResponseEncoder.encode(timed.response()).toBuilder().setLockWaitMillis(millis).build());
  }

  /// @throws HalcyonException with `Invalid` if the bytes are not a request within the bounds
  public static Request decodeRequest(byte[] buffer, int offset, int length) {
    return RequestDecoder.decode(parse(TxnCall.parser(), buffer, offset, length));
  }

  /// As {@link #decodeRequest(byte[], int, int)}.
  public static Classified decodeCall(byte[] buffer, int offset, int length) {
    TxnCall call = parse(TxnCall.parser(), buffer, offset, length);
    return new Classified(
        RequestDecoder.decode(call),
        switch (call.getLoadClass()) {
          case LOAD_CLASS_UNSPECIFIED, UNRECOGNIZED -> LoadClass.KEYED;
          case LOAD_CLASS_FAN_OUT -> LoadClass.FAN_OUT;
          case LOAD_CLASS_BULK -> LoadClass.BULK;
        });
  }

  /// Returns whether an encoded request is a prepare, a refresh or a resolution, without decoding
  /// it.
  public static boolean isCommitChunk(byte[] buffer, int offset, int length) {
    try {
      int tag = CodedInputStream.newInstance(buffer, offset, length).readTag();
      int field = WireFormat.getTagFieldNumber(tag);
      return field == TxnCall.PREPARE_FIELD_NUMBER
          || field == TxnCall.REFRESH_FIELD_NUMBER
          || field == TxnCall.RESOLVE_FIELD_NUMBER;
    } catch (IOException malformed) {
      return false; // decoding reports it
    }
  }

  /// @throws HalcyonException with `Invalid` if the bytes are not a request within the bounds
  public static Request decodeRequest(byte[] body) {
    return decodeRequest(body, 0, body.length);
  }

  /// @throws HalcyonException with `Invalid` if the bytes are not a response within the bounds
  public static Response decodeResponse(byte[] buffer, int offset, int length) {
    return ResponseDecoder.decode(parse(TxnCallResult.parser(), buffer, offset, length));
  }

  /// @throws HalcyonException with `Invalid` if the bytes are not a response within the bounds
  public static Response decodeResponse(byte[] body) {
    return decodeResponse(body, 0, body.length);
  }

  /// As {@link #decodeResponse(byte[])}.
  public static Timed decodeTimed(byte[] body) {
    TxnCallResult result = parse(TxnCallResult.parser(), body, 0, body.length);
    return new Timed(
        ResponseDecoder.decode(result), Integer.toUnsignedLong(result.getLockWaitMillis()));
  }

  private static byte[] bytes(MessageLite message) {
    int size = message.getSerializedSize();
    if (size > MESSAGE_BYTES_MAX) {
      throw MessageLimits.invalid(
          "transaction message of "
              + size
              + " bytes exceeds the limit of "
              + MESSAGE_BYTES_MAX
              + "; split it");
    }
    return message.toByteArray();
  }

  private static <T> T parse(Parser<T> parser, byte[] buffer, int offset, int length) {
    MessageLimits.checkMessage(buffer, offset, length);
    try {
      return parser.parseFrom(buffer, offset, length);
    } catch (InvalidProtocolBufferException e) {
      throw MessageLimits.malformed(e);
    }
  }
}
