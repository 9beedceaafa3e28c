package io.halcyon.integration.monitoring;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// An OTLP/HTTP collector on loopback. It reads the messages by the field numbers of the protocol.
final class TraceCollector implements AutoCloseable {
  /// @param raw all bytes of the span, one character each
  record Span(String trace, String id, String parent, String name, long nanos, String raw) {}

  private final HttpServer server;
  private final Map<String, Span> byId = new ConcurrentHashMap<>();

  TraceCollector() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1/traces",
        exchange -> {
          try (exchange) {
            for (ByteString resource :
                field(ByteString.readFrom(exchange.getRequestBody()), 1).getLengthDelimitedList()) {
              for (ByteString scope : field(resource, 2).getLengthDelimitedList()) {
                for (ByteString span : field(scope, 2).getLengthDelimitedList()) {
                  add(span);
                }
              }
            }
            exchange.sendResponseHeaders(200, -1);
          }
        });
    server.start();
  }

  private void add(ByteString span) throws IOException {
    long nanos =
        field(span, 8).getFixed64List().getFirst() - field(span, 7).getFixed64List().getFirst();
    String name = field(span, 5).getLengthDelimitedList().getFirst().toStringUtf8();
    byId.put(
        hex(span, 2),
        new Span(
            hex(span, 1),
            hex(span, 2),
            hex(span, 4),
            name,
            nanos,
            span.toString(StandardCharsets.ISO_8859_1)));
  }

  private static UnknownFieldSet.Field field(ByteString message, int number) throws IOException {
    return UnknownFieldSet.parseFrom(message).getField(number);
  }

  private static String hex(ByteString message, int number) throws IOException {
    return HexFormat.of()
        .formatHex(
            ByteString.copyFrom(field(message, number).getLengthDelimitedList()).toByteArray());
  }

  String endpoint() {
    return "http://localhost:" + server.getAddress().getPort() + "/v1/traces";
  }

  /// Returns the spans of the trace that a `traceparent` names.
  List<Span> spans(String traceparent) {
    return byId.values().stream().filter(span -> traceparent.contains(span.trace())).toList();
  }

  /// Returns the names from a span's unknown ancestor, given by its id, down to the span.
  String path(Span span) {
    Span parent = byId.get(span.parent());
    return (parent == null ? span.parent() : path(parent)) + " > " + span.name();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
