package io.halcyon.rpc.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.halcyon.rpc.Threads;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.Tls;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves `/healthz` (the process is alive), `/readyz` (it can serve; else 503 with the reason),
/// `/metrics` (Prometheus text) and further pages and actions over HTTP or HTTPS.
///
/// Requests run on virtual threads. A bounded number of pages is computed at a time, and further
/// requests are answered 503. The probes and `/metrics` each have slots of their own. No slot is
/// held while the server waits for a client, and [ClientWaits] bounds those waits. Thread-safe.
public final class HttpEndpoints implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(HttpEndpoints.class);
  private static final int BACKLOG = 128;
  private static final int CONCURRENT_MAX = 64;
  private static final int CLIENT_WAITS_MAX = 256;

  /// For the TLS handshake and the whole request, and again for reading the response.
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(15);

  /// The JDK's server keeps, for each connection, a buffer of twice the largest write.
  private static final int WRITE_BYTES_MAX = 16 * 1024;

  private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /// A cross-site page cannot make a browser send this header, which prevents request forgery.
  private static final String ACTION_HEADER = "Halcyon-Action";

  /// Marks the request of a script. It gets no challenge, because the browser would keep the
  /// response from the script while it prompts for a password.
  private static final String SCRIPT_HEADER = "X-Requested-With";

  /// Authorizes requests; may block.
  public interface Gate {
    /// Returns the response for a rejected request; empty if the request is allowed. Status 401
    /// prompts the user to log in.
    ///
    /// @param from the client's IP address
    Optional<HttpPage> refusal(@Nullable Login login, String from);
  }

  /// The sender of a request.
  ///
  /// @param login verified only if the server has a {@link Gate}
  /// @param from the IP address
  public record Client(@Nullable Login login, String from) {}

  private final HttpServer server;
  private final ExecutorService executor;
  private final Map<String, BiFunction<URI, Client, HttpPage>> pages;
  private final Map<String, BiFunction<URI, Client, HttpPage>> actions;
  private final Set<String> localPaths;
  private final Gate gate;
  private final ClientWaits waits;
  private final Semaphore sharedSlots = new Semaphore(CONCURRENT_MAX);
  private final Map<String, Semaphore> ownSlots =
      Map.of(
          "/healthz", new Semaphore(CONCURRENT_MAX),
          "/readyz", new Semaphore(CONCURRENT_MAX),
          "/metrics", new Semaphore(CONCURRENT_MAX));
  private final AtomicBoolean closed = new AtomicBoolean();

  private HttpEndpoints(HttpServer server, ExecutorService executor, Builder builder) {
    this.server = server;
    this.executor = executor;
    this.pages = Map.copyOf(builder.pages);
    this.actions = Map.copyOf(builder.actions);
    this.localPaths = Set.copyOf(builder.localPaths);
    this.gate = builder.gate;
    this.waits = new ClientWaits(builder.clientTimeout, CLIENT_WAITS_MAX);
  }

  public static Builder builder() {
    return new Builder();
  }

  public int port() {
    return server.getAddress().getPort();
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      server.stop(0);
      executor.shutdownNow();
      waits.close();
    }
  }

  /// Runs a task of the JDK's server, which reads one request and then calls [#serve].
  private void execute(Runnable request) {
    executor.execute(() -> {
      waits.begin();
      try {
        request.run();
      } finally {
        waits.end();
      }
    });
  }

  private void serve(HttpExchange exchange) throws IOException {
    // No page uses the request's body. Closing it reads and discards it.
    exchange.getRequestBody().close();
    if (!waits.end()) {
      throw new InterruptedIOException("the request did not arrive in time");
    }
    HttpPage page = answerInSlot(exchange);
    waits.begin();
    send(exchange, page);
  }

  private HttpPage answerInSlot(HttpExchange exchange) {
    Semaphore slots = ownSlots.getOrDefault(exchange.getRequestURI().getPath(), sharedSlots);
    if (!slots.tryAcquire()) {
      return HttpPage.text(503, "too many requests at a time\n");
    }
    try {
      return answer(exchange);
    } finally {
      slots.release();
    }
  }

  private HttpPage answer(HttpExchange exchange) {
    String method = exchange.getRequestMethod();
    String path = exchange.getRequestURI().getPath();
    BiFunction<URI, Client, HttpPage> page = actions.get(path);
    if (page == null) {
      if (!method.equals("GET") && !method.equals("HEAD")) {
        return HttpPage.text(405, "only GET and HEAD\n");
      }
      page = pages.get(path);
    } else if (!method.equals("POST") || !exchange.getRequestHeaders().containsKey(ACTION_HEADER)) {
      return HttpPage.text(405, "only POST, with a header " + ACTION_HEADER + "\n");
    }
    if (page == null) {
      return HttpPage.text(404, "not found\n");
    }
    InetAddress from = exchange.getRemoteAddress().getAddress();
    boolean local =
        from.isLoopbackAddress() || from.equals(exchange.getLocalAddress().getAddress());
    if (localPaths.contains(path) && !local) {
      return HttpPage.text(403, "only from the server's own machine\n");
    }
    try {
      Optional<Login> login =
          Login.ofHeader(exchange.getRequestHeaders().getFirst("Authorization"));
      Client client = new Client(login.orElse(null), from.getHostAddress());
      Optional<HttpPage> refusal = gate.refusal(client.login(), client.from());
      return refusal.isPresent() ? refusal.get() : page.apply(exchange.getRequestURI(), client);
    } catch (RuntimeException e) {
      log.atWarn().addKeyValue("path", path).setCause(e).log("page failed");
      return HttpPage.text(500, "internal error\n");
    }
  }

  private static void send(HttpExchange exchange, HttpPage page) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", page.contentType());
      exchange.getResponseHeaders().set("X-Frame-Options", "DENY");
      exchange.getResponseHeaders().set("X-Content-Type-Options", "nosniff");
      exchange.getResponseHeaders().set("Cache-Control", "no-store");
      if (page.status() == 401 && !exchange.getRequestHeaders().containsKey(SCRIPT_HEADER)) {
        exchange
            .getResponseHeaders()
            .set("WWW-Authenticate", "Basic realm=\"Halcyon\", charset=\"UTF-8\"");
      }
      byte[] body = page.body();
      if (body.length == 0 || exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(page.status(), -1);
        return;
      }
      exchange.sendResponseHeaders(page.status(), body.length);
      OutputStream out = exchange.getResponseBody();
      for (int from = 0; from < body.length; from += WRITE_BYTES_MAX) {
        out.write(body, from, Math.min(WRITE_BYTES_MAX, body.length - from));
      }
      // Closing the exchange would hide a failure, and the server would keep the connection's
      // buffers.
      out.flush();
    }
  }

  /// Collects the pages; not thread-safe.
  public static final class Builder {
    private final Map<String, BiFunction<URI, Client, HttpPage>> pages = new TreeMap<>();
    private final Map<String, BiFunction<URI, Client, HttpPage>> actions = new TreeMap<>();
    private final Set<String> localPaths = new TreeSet<>();
    private Gate gate = (login, from) -> Optional.empty();
    private @Nullable Tls tls;
    private Duration clientTimeout = CLIENT_TIMEOUT;

    private Builder() {
      health(Optional::empty);
      readiness(Optional::empty);
    }

    /// Serves Prometheus text at `/metrics`.
    public Builder metrics(Supplier<String> text) {
      return page(
          "/metrics",
          () -> new HttpPage(200, METRICS_TYPE, text.get().getBytes(StandardCharsets.UTF_8)));
    }

    /// Sets the check for `/healthz`. The process is alive unless the supplier returns a problem,
    /// which should be one that only a restart fixes.
    public Builder health(Supplier<Optional<String>> problem) {
      return check("/healthz", "ok", problem);
    }

    /// Sets the check for `/readyz`. The process is ready unless the supplier returns a problem.
    public Builder readiness(Supplier<Optional<String>> problem) {
      return check("/readyz", "ready", problem);
    }

    private Builder check(String path, String good, Supplier<Optional<String>> problem) {
      return page(
          path,
          () ->
              problem
                  .get()
                  .map(reason -> HttpPage.text(503, reason + "\n"))
                  .orElseGet(() -> HttpPage.text(200, good + "\n")));
    }

    /// Serves a further page at exactly this path, or replaces one.
    public Builder page(String path, Supplier<HttpPage> page) {
      return route(path, uri -> page.get());
    }

    /// Serves a page that takes one query parameter, which is empty if the request has none.
    public Builder page(String path, String parameter, Function<String, HttpPage> page) {
      return route(path, uri -> page.apply(parameter(uri, parameter)));
    }

    private static String parameter(URI uri, String name) {
      return Arrays.stream(Objects.requireNonNullElse(uri.getRawQuery(), "").split("&", -1))
          .filter(pair -> pair.startsWith(name + "="))
          .map(pair -> URLDecoder.decode(pair.substring(name.length() + 1), StandardCharsets.UTF_8))
          .findFirst()
          .orElse("");
    }

    private Builder route(String path, Function<URI, HttpPage> page) {
      if (!path.startsWith("/")) {
        throw new IllegalArgumentException("path must begin with a slash: " + path);
      }
      pages.put(path, (uri, client) -> page.apply(uri));
      return this;
    }

    /// Serves a state-changing action at exactly this path. It requires POST with a
    /// `Halcyon-Action` header.
    public Builder action(String path, Supplier<HttpPage> action) {
      actions.put(path, (uri, client) -> action.get());
      return this;
    }

    /// Serves an action that takes one query parameter, which is empty if the request has none.
    public Builder action(
        String path, String parameter, BiFunction<Client, String, HttpPage> action) {
      actions.put(path, (uri, client) -> action.apply(client, parameter(uri, parameter)));
      return this;
    }

    /// Serves an action only to clients on the server's own machine.
    public Builder localAction(String path, Supplier<HttpPage> action) {
      localPaths.add(path);
      return action(path, action);
    }

    /// Serves over HTTPS, and only requests that the gate allows.
    public Builder guarded(Tls protection, Gate keeper) {
      tls = protection;
      gate = keeper;
      return this;
    }

    /// Sets how long the server waits for a client, for tests.
    Builder clientTimeout(Duration timeout) {
      clientTimeout = timeout;
      return this;
    }

    private HttpServer bind(InetSocketAddress address) throws IOException {
      if (tls == null) {
        return HttpServer.create(address, BACKLOG);
      }
      HttpsServer server = HttpsServer.create(address, BACKLOG);
      server.setHttpsConfigurator(new HttpsConfigurator(tls.accepting()));
      return server;
    }

    /// Starts on the loopback address.
    ///
    /// @param port 0 takes a free one
    /// @throws IOException if the port cannot be bound
    public HttpEndpoints start(int port) throws IOException {
      return start(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    /// @throws IOException if the address cannot be bound
    public HttpEndpoints start(InetSocketAddress address) throws IOException {
      HttpServer server = bind(address);
      ExecutorService executor = Threads.perTask("halcyon-http-");
      HttpEndpoints endpoints = new HttpEndpoints(server, executor, this);
      server.createContext("/", endpoints::serve);
      server.setExecutor(endpoints::execute);
      server.start();
      return endpoints;
    }
  }
}
