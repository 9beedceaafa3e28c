package io.halcyon.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Counts the objects that a protobuf message decodes to, without decoding it. Two bytes can encode
/// an object of fifty, so a limit on the size of a message does not bound its memory.
///
/// An element is a nested message, an item of a repeated field or a map, or an unknown field.
public final class MessageElements {
  /// One element for each KiB of heap.
  private static final long COUNT_MAX = Runtime.getRuntime().maxMemory() / 1024;

  /// The recursion limit of protobuf's parsers.
  private static final int DEPTH_MAX = 100;

  /// Packed numbers decode to a primitive array, so this many bytes of them count as one element.
  private static final int PACKED_BYTES = 8;

  /// An unknown field decodes to a map entry with a list for each wire type.
  private static final int UNKNOWN_FIELD_ELEMENTS = 4;

  private final CodedInputStream input;
  private long count;

  private MessageElements(CodedInputStream input) {
    this.input = input;
  }

  /// Returns the number of elements of an encoded message.
  ///
  /// @throws InvalidProtocolBufferException if it has too many, or is malformed
  public static long count(Descriptor type, byte[] buffer, int offset, int length)
      throws InvalidProtocolBufferException {
    var elements = new MessageElements(CodedInputStream.newInstance(buffer, offset, length));
    try {
      elements.addFields(type, 0);
      elements.input.checkLastTagWas(0);
      return elements.count;
    } catch (InvalidProtocolBufferException e) {
      throw e;
    } catch (IOException e) {
      throw new InvalidProtocolBufferException(e);
    }
  }

  /// Returns the approximate size of the objects in the message that a service is being handed, for
  /// a service that queues the messages of a stream. It is zero outside of a call.
  public static int currentBytes() {
    BoundedCall call = BoundedCalls.current();
    return call == null ? 0 : call.elementBytes();
  }

  /// Reads to the end of a message or group.
  ///
  /// @param type null for an unknown group
  private void addFields(@Nullable Descriptor type, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      throw new InvalidProtocolBufferException("it is nested too deeply");
    }
    for (int tag = input.readTag();
        tag != 0 && WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_END_GROUP;
        tag = input.readTag()) {
      addField(
          type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag)),
          tag,
          depth);
      if (count > COUNT_MAX) {
        throw new InvalidProtocolBufferException(
            "it has more than " + COUNT_MAX + " elements, one for each KiB of the server's heap");
      }
    }
  }

  private void addField(@Nullable FieldDescriptor field, int tag, int depth) throws IOException {
    int wireType = WireFormat.getTagWireType(tag);
    if (field != null && field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
      int bytes = input.readRawVarint32();
      input.skipRawBytes(bytes);
      count += 1 + bytes / PACKED_BYTES;
    } else if (field == null || wireType != field.getLiteType().getWireType()) {
      count += UNKNOWN_FIELD_ELEMENTS;
      if (wireType == WireFormat.WIRETYPE_START_GROUP) {
        addFields(null, depth + 1);
      } else {
        input.skipField(tag);
      }
    } else if (field.getType() == FieldDescriptor.Type.MESSAGE) {
      count++;
      int outerLimit = input.pushLimit(input.readRawVarint32());
      addFields(field.getMessageType(), depth + 1);
      input.checkLastTagWas(0);
      input.popLimit(outerLimit);
    } else {
      count += field.isRepeated() ? 1 : 0;
      input.skipField(tag);
    }
  }
}
