package io.halcyon.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What an installation does with the secrets that an earlier one has left.
@Tag("environment") // Helm's library is built for Linux on amd64 only
class ChartCertificatesTest {
  private static final String CA = "shop-halcyon-ca";
  private static final String NODE = "shop-halcyon-node-tls";
  private static final String ROUTER = "shop-halcyon-router-tls";
  private static final String NAMES =
      "extraDnsNames: [db.example.com], extraIpAddresses: [192.0.2.7]";
  private static final Map<String, Secret> FIRST = install(Map.of(), "");

  private static Map<String, Secret> install(Map<String, Secret> kept, String tls) {
    String values =
        "tls: {%s}\nnode: {podTemplate: {secrets: %s}}"
            .formatted(tls, new ObjectMapper().valueToTree(kept));
    Map<String, Secret> secrets = new HashMap<>();
    Chart.all(Chart.renderFile("1.33.0", values), Secret.class)
        .forEach(secret -> secrets.put(secret.getMetadata().getName(), secret));
    return secrets;
  }

  private static Map<String, Secret> firstWithout(String... names) {
    Map<String, Secret> kept = new HashMap<>(FIRST);
    List.of(names).forEach(kept::remove);
    return kept;
  }

  private static X509Certificate certificate(Map<String, Secret> secrets, String name, String entry)
      throws GeneralSecurityException {
    byte[] pem =
        Base64.getDecoder().decode(Objects.requireNonNull(secrets.get(name)).getData().get(entry));
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
  }

  private static void assertSignedByTheFirstCa(Map<String, Secret> secrets, String name)
      throws GeneralSecurityException {
    X509Certificate ca = certificate(FIRST, CA, "ca.crt");
    assertThat(secrets.get(CA)).isEqualTo(FIRST.get(CA));
    assertThat(certificate(secrets, name, "ca.crt")).isEqualTo(ca);
    certificate(secrets, name, "tls.crt").verify(ca.getPublicKey());
  }

  @Test
  void aReinstallKeepsAllSecrets() {
    assertThat(install(FIRST, "")).hasSize(3).isEqualTo(FIRST);
  }

  @Test
  void missingCertificatesAreIssuedByTheKeptCa() throws GeneralSecurityException {
    Map<String, Secret> again = install(firstWithout(NODE, ROUTER), "");
    assertSignedByTheFirstCa(again, NODE);
    assertSignedByTheFirstCa(again, ROUTER);
  }

  @Test
  void extraNamesReissueTheRoutersCertificateOnce() throws GeneralSecurityException {
    Map<String, Secret> named = install(FIRST, NAMES);
    assertSignedByTheFirstCa(named, ROUTER);
    assertThat(certificate(named, ROUTER, "tls.crt").getSubjectAlternativeNames())
        .map(name -> String.valueOf(name.get(1)))
        .contains("db.example.com", "192.0.2.7", "shop-halcyon", "127.0.0.1");
    assertThat(named.get(NODE)).isEqualTo(FIRST.get(NODE));
    assertThat(install(named, NAMES)).isEqualTo(named);
  }

  @Test
  void aCaThatIsStillTrustedIsNeverReplacedSilently() {
    assertThatThrownBy(() -> install(firstWithout(CA), NAMES)).hasMessageContaining("put it back");
    assertThatThrownBy(() -> install(firstWithout(CA, NODE), ""))
        .hasMessageContaining("put it back");
  }

  @Test
  void theCaOfAnotherReleaseSignsAndIsNotCopied() throws GeneralSecurityException {
    Map<String, Secret> joined =
        install(Map.of("west-ca", Objects.requireNonNull(FIRST.get(CA))), "caSecret: west-ca");
    assertThat(joined).containsOnlyKeys(NODE, ROUTER);
    certificate(joined, NODE, "tls.crt").verify(certificate(FIRST, CA, "ca.crt").getPublicKey());
  }

  @Test
  void aJoiningReleaseNeverCreatesACa() {
    assertThatThrownBy(() -> install(Map.of(), "caSecret: west-ca"))
        .hasMessageContaining("no secret west-ca in the namespace data");
    assertThatThrownBy(() -> Chart.renderFile("1.33.0", "cluster: {join: ['west:7410']}"))
        .hasMessageContaining("needs the CA of the cluster to join");
  }

  @Test
  void extraNamesReachCertManagerAndAreRefusedWithOwnSecrets() {
    assertThat(Chart.renderFile("1.33.0", "tls: {issuer: {name: own}, " + NAMES + "}"))
        .contains("- db.example.com", "- 192.0.2.7");
    assertThatThrownBy(() -> install(Map.of(), "nodeSecret: a, routerSecret: b, " + NAMES))
        .hasMessageContaining("cannot change secrets of your own");
  }
}
