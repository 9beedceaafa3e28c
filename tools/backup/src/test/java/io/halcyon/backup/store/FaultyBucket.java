package io.halcyon.backup.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.nio2blob.FilesystemNio2BlobStore;

/// An S3 server with the bucket `backups`, behind a proxy that injects faults. While it is open,
/// the SDK is configured with its loopback address and static credentials.
final class FaultyBucket {
  private static final Set<String> FORWARDED =
      Set.of("range", "content-md5", "content-type", "etag", "last-modified", "content-range");

  /// @param headers by their names in lower case
  record Request(String method, URI uri, Map<String, String> headers, byte[] body) {
    String query() {
      return Objects.requireNonNullElse(uri.getQuery(), "");
    }

    boolean completesUpload() {
      return method.equals("POST") && query().contains("uploadId=");
    }

    boolean listsUploads() {
      return method.equals("GET") && query().contains("uploads");
    }
  }

  /// @param status 0 to close the connection without an answer
  record Response(int status, Map<String, String> headers, byte[] body) {
    static final Response LOST = of(0, "");

    static Response of(int status, String body) {
      return new Response(status, Map.of(), body.getBytes(UTF_8));
    }

    static Response error(int status, String code) {
      return of(status, "<Error><Code>%1$s</Code><Message>%1$s</Message></Error>".formatted(code));
    }
  }

  /// Answers a request, perhaps by {@link FaultyBucket#forward}.
  interface Behaviour {
    Response answer(Request request) throws IOException;
  }

  private final S3Proxy server;
  private final HttpServer proxy;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Map<String, String> settings;
  private volatile Behaviour behaviour = this::forward;

  FaultyBucket(Path directory) throws Exception {
    FilesystemNio2BlobStore store = new FilesystemNio2BlobStore(directory.toString());
    store.createContainer("backups");
    server =
        S3Proxy.builder()
            .endpoint(URI.create("http://127.0.0.1:0"))
            .awsAuthentication(AuthenticationType.NONE, "", "")
            .blobStore(store)
            .build();
    server.start();
    proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext("/", this::serve);
    proxy.start();
    settings =
        Map.of(
            "aws.endpointUrl", "http://127.0.0.1:" + proxy.getAddress().getPort(),
            "aws.region", "us-east-1",
            "aws.disableEc2Metadata", "true",
            "aws.accessKeyId", "somebody",
            "aws.secretAccessKey", "secret");
    settings.forEach(System::setProperty);
  }

  void behave(Behaviour from) {
    behaviour = from;
  }

  /// Returns the answer of the real server.
  Response forward(Request request) throws IOException {
    HttpRequest.Builder sent =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getPort() + request.uri()))
            .method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body()));
    request
        .headers()
        .forEach((name, value) -> {
          if (FORWARDED.contains(name)) {
            sent.header(name, value);
          }
        });
    try {
      HttpResponse<byte[]> got = client.send(sent.build(), HttpResponse.BodyHandlers.ofByteArray());
      Map<String, String> headers = new HashMap<>();
      FORWARDED.forEach(
          name -> got.headers().firstValue(name).ifPresent(value -> headers.put(name, value)));
      if (request.method().equals("HEAD")) {
        headers.put("content-length", got.headers().firstValue("content-length").orElse("0"));
      }
      return new Response(got.statusCode(), headers, got.body());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /// Returns the server's list of all incomplete uploads, as XML.
  String uploads() throws IOException {
    var list = new Request("GET", URI.create("/backups?uploads"), Map.of(), new byte[0]);
    return new String(forward(list).body(), UTF_8);
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      Map<String, String> headers = new HashMap<>();
      exchange
          .getRequestHeaders()
          .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), values.getFirst()));
      String method = exchange.getRequestMethod();
      byte[] body = exchange.getRequestBody().readAllBytes();
      Response response =
          behaviour.answer(new Request(method, exchange.getRequestURI(), headers, body));
      if (response.status() != 0) {
        response.headers().forEach(exchange.getResponseHeaders()::set);
        boolean empty = response.body().length == 0 || method.equals("HEAD");
        exchange.sendResponseHeaders(response.status(), empty ? -1 : response.body().length);
        if (!empty) {
          exchange.getResponseBody().write(response.body());
        }
      }
    }
  }

  void stop() throws Exception {
    settings.keySet().forEach(System::clearProperty);
    proxy.stop(0);
    client.close();
    server.stop();
  }
}
