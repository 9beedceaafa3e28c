package io.halcyon.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.halcyon.cli.output.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Gives a node the topology labels of its machine, which Kubernetes before 1.35 does not copy to
/// pods. A failure is retried by Kubernetes, which restarts the init container.
@Command(
    name = "kubernetes-labels",
    header = "Writes a configuration file with the host, zone and region of a Kubernetes node.",
    description = "The chart runs it before each node if topology.readNodeLabels is set.",
    footerHeading = "%nExample:%n",
    footer = {
      "  halcyon admin node kubernetes-labels --api https://kubernetes.default.svc \\",
      "    --account /account --machine worker-1 --to /labels/halcyon.yaml"
    })
final class KubernetesLabelsCommand implements Callable<Integer> {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String REGION_KEY = "topology.kubernetes.io/region";
  private static final int OK = 200;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Terminal terminal;

  @Option(names = "--api", required = true, paramLabel = "URL", description = "The API server.")
  private String api = "";

  @Option(
      names = "--account",
      required = true,
      paramLabel = "DIR",
      description = "Directory with the token and ca.crt of a service account that may get nodes.")
  private Path account = Path.of("");

  @Option(
      names = "--machine",
      required = true,
      paramLabel = "NAME",
      description = "Name of the Kubernetes Node.")
  private String machine = "";

  @Option(
      names = "--zone-key",
      paramLabel = "LABEL",
      defaultValue = "topology.kubernetes.io/zone",
      description = "Node label that holds the zone (${DEFAULT-VALUE}).")
  private String zoneKey = "";

  @Option(
      names = "--label",
      paramLabel = "NAME=VALUE",
      description = "Adds or overrides a label; may be repeated.")
  private Map<String, String> overrides = new LinkedHashMap<>();

  @Option(names = "--to", required = true, paramLabel = "FILE", description = "The file to write.")
  private Path to = Path.of("");

  KubernetesLabelsCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    JsonNode ofMachine = readNode().path("metadata").path("labels");
    Map<String, String> labels = new TreeMap<>();
    labels.put("host", machine);
    labels.put("zone", ofMachine.path(zoneKey).asText());
    labels.put("region", ofMachine.path(REGION_KEY).asText());
    labels.putAll(overrides);
    labels.values().removeIf(String::isEmpty);
    if (!labels.containsKey("zone")) {
      terminal.err().printf("warning: %s has no label %s, so no zone is known%n", machine, zoneKey);
    }
    // JSON is YAML.
    Files.writeString(to, JSON.writeValueAsString(Map.of("node", Map.of("labels", labels))) + "\n");
    terminal.out().println("labels: " + labels);
    return 0;
  }

  private JsonNode readNode() throws IOException, InterruptedException {
    URI node =
        URI.create(api + "/api/v1/nodes/" + URLEncoder.encode(machine, StandardCharsets.UTF_8));
    HttpRequest request =
        HttpRequest.newBuilder(node)
            .header("Authorization", "Bearer " + Files.readString(account.resolve("token")).strip())
            .timeout(TIMEOUT)
            .build();
    HttpResponse<String> response;
    try (HttpClient client =
        HttpClient.newBuilder().sslContext(trusting(account.resolve("ca.crt"))).build()) {
      response = client.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new IOException("cannot read " + node + ": " + e, e);
    }
    if (response.statusCode() != OK) {
      throw new IOException(
          ("cannot read %s: HTTP status %d; the service account needs permission to get " + "nodes")
              .formatted(node, response.statusCode()));
    }
    return JSON.readTree(response.body());
  }

  private static SSLContext trusting(Path authorities) throws IOException {
    try (InputStream in = Files.newInputStream(authorities)) {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("ca" + store.size(), each);
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(authorities + " holds no certificates in PEM", e);
    }
  }
}
