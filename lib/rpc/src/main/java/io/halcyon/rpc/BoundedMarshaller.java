package io.halcyon.rpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.halcyon.core.failure.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes a request of a {@link BoundedCall} only if the call admits its {@link MessageElements}.
/// Otherwise the call ends, and drops the empty message that stands in for the request. Stateless.
final class BoundedMarshaller<Q> implements PrototypeMarshaller<Q> {
  private final PrototypeMarshaller<Q> plain;
  private final Message empty;

  private BoundedMarshaller(PrototypeMarshaller<Q> plain, Message empty) {
    this.plain = plain;
    this.empty = empty;
  }

  /// Returns a service whose protobuf requests pass through this marshaller.
  static ServerServiceDefinition in(ServerServiceDefinition service) {
    ServiceDescriptor described = service.getServiceDescriptor();
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(described.getName())
            .setSchemaDescriptor(described.getSchemaDescriptor());
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
    service.getMethods().forEach(method -> methods.add(in(method)));
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder bounded = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(bounded::addMethod);
    return bounded.build();
  }

  private static <Q, A> ServerMethodDefinition<Q, A> in(ServerMethodDefinition<Q, A> method) {
    MethodDescriptor<Q, A> old = method.getMethodDescriptor();
    if (old.getRequestMarshaller() instanceof PrototypeMarshaller<Q> plain
        && plain.getMessagePrototype() instanceof Message empty) {
      return ServerMethodDefinition.create(
          old.toBuilder(new BoundedMarshaller<>(plain, empty), old.getResponseMarshaller()).build(),
          method.getServerCallHandler());
    }
    return method;
  }

  @Override
  public Class<Q> getMessageClass() {
    return plain.getMessageClass();
  }

  @Override
  public @Nullable Q getMessagePrototype() {
    return plain.getMessagePrototype();
  }

  @Override
  public InputStream stream(Q request) {
    return plain.stream(request);
  }

  @Override
  public Q parse(InputStream stream) {
    BoundedCall call = BoundedCalls.current();
    if (call == null) {
      return plain.parse(stream);
    }
    byte[] bytes = read(stream);
    Message request = empty;
    try {
      if (call.admit(MessageElements.count(empty.getDescriptorForType(), bytes, 0, bytes.length))) {
        request = empty.getParserForType().parseFrom(bytes);
      }
    } catch (InvalidProtocolBufferException e) {
      call.refuse(new Failure.Invalid("the request cannot be decoded: " + e.getMessage()));
    }
    return plain.getMessageClass().cast(request);
  }

  private static byte[] read(InputStream stream) {
    try {
      if (!(stream instanceof KnownLength)) {
        return stream.readAllBytes();
      }
      // One copy, where `readAllBytes` makes two.
      byte[] bytes = new byte[stream.available()];
      stream.readNBytes(bytes, 0, bytes.length);
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a request from the transport", e);
    }
  }
}
