package io.halcyon.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.Status;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.wire.FrameWriter;
import io.halcyon.integration.faults.InjectedBugs.Bug;
import io.halcyon.rpc.Bugs;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.Failures;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.LogLines;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

/// Injects bugs into every method that a running router and node serve.
class HandlerBugsIT {
  private static final long UNKNOWN_NODE = 99;
  private static final List<String> NODE_FIELDS = List.of("node_id", "incarnation");

  /// Requests that reach the threads and callbacks of their methods, and are not refused at once.
  /// Other methods get a request whose byte strings are all `k`, from an unknown node.
  private static final Map<String, String> REQUESTS =
      Map.of(
          "halcyon.v1.Sql/Session", "id: 1 open {}",
          "halcyon.v1.Transactions/Session", "id: 1 begin {}",
          "halcyon.v1.Transactions/Execute", "steps { write { key: 'k' put {} } }",
          "halcyon.v1.Kv/Batch", "writes { key: 'k' put {} }",
          "halcyon.v1.Kv/MultiGet", "keys: 'k'",
          "halcyon.v1.Kv/WatchRange", "start: 'a' end: 'z'",
          "halcyon.v1.Kv/Scan", "start: 'a' end: 'z'",
          "halcyon.internal.v1.Shards/WatchShard", "shard: 1 epoch: 1 key: '\\001k'",
          "halcyon.internal.v1.Shards/FetchCheckpoint", "shard: 1");

  private final SoftAssertions softly = new SoftAssertions();
  private int injected;

  @Test
  void aBugEndsItsCallWithAnInternalErrorAndOneLogEntry() throws Exception {
    try (var cluster = Halcyon.cluster(1).shards(1).start();
        var log = new LogLines(Logger.ROOT_LOGGER_NAME);
        var loops = EventLoops.start(1)) {
      String node = cluster.node(1).running().orElseThrow().addresses().rpc();
      for (String address : List.of(cluster.routerAddress(), node)) {
        ManagedChannel channel = Channels.open(address, loops);
        try {
          injectIntoEachMethod(InjectedBugs.install(address), channel);
        } finally {
          channel.shutdownNow();
        }
      }

      assertThat(injected).isPositive();
      for (int number = 0; number < injected; number++) {
        String message = message(number);
        softly
            .assertThat(log.texts())
            // The audit log has its own record of each erasure.
            .filteredOn(text -> text.contains(message) && !text.startsWith("erasure failed"))
            .hasSize(1);
      }
      softly.assertAll();
      cluster.client().put("after", "1");
    }
  }

  private static String message(int number) {
    return "injected bug (" + number + ")";
  }

  private void injectIntoEachMethod(Server server, ManagedChannel channel) throws Exception {
    for (var service : server.getServices()) {
      for (MethodDescriptor<?, ?> method : service.getServiceDescriptor().getMethods()) {
        for (Bug bug : Bug.values()) {
          String message = message(injected++);
          Failure failure = call(channel, method, bug.headers(message));
          softly
              .assertThat(failure)
              .as("%s in %s", bug, method.getFullMethodName())
              .matches(each -> Bugs.isBug(each) && each.message().contains(message));
        }
      }
    }
  }

  private static <Q, A> Failure call(
      ManagedChannel channel, MethodDescriptor<Q, A> method, Metadata headers) throws Exception {
    CompletableFuture<Failure> ended = new CompletableFuture<>();
    ClientCall<Q, A> call =
        channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS));
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.complete(Failures.fromStatus(status, trailers));
          }
        },
        headers);
    call.request(Integer.MAX_VALUE);
    call.sendMessage(method.parseRequest(new ByteArrayInputStream(request(method))));
    call.halfClose();
    return ended.get();
  }

  private static byte[] request(MethodDescriptor<?, ?> method) throws TextFormat.ParseException {
    if (!(method.getRequestMarshaller() instanceof MethodDescriptor.PrototypeMarshaller<?> of
        && of.getMessagePrototype() instanceof Message prototype)) {
      return new FrameWriter().finish(0);
    }
    Message.Builder request = prototype.newBuilderForType();
    String text = REQUESTS.get(method.getFullMethodName());
    if (text != null) {
      TextFormat.merge(text, request);
      return request.build().toByteArray();
    }
    for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
      if (field.getType() == FieldDescriptor.Type.BYTES && !field.isRepeated()) {
        request.setField(field, ByteString.copyFromUtf8("k"));
      } else if (NODE_FIELDS.contains(field.getName()) && field.getJavaType() == JavaType.LONG) {
        request.setField(field, UNKNOWN_NODE);
      }
    }
    return request.build().toByteArray();
  }
}
