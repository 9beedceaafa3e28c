package io.halcyon.cli.certificate;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.cli.output.Terminal;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CertificateCommandTest {
  @TempDir private Path directory;
  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

  private int cert(String... arguments) {
    Terminal terminal =
        Terminal.of(
            new ByteArrayInputStream(new byte[0]), new ByteArrayOutputStream(), errors, false);
    String[] all = new String[arguments.length + 2];
    all[0] = "cert";
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    all[all.length - 1] = "--ca-dir=" + directory;
    int code = Run.execute(terminal, all);
    terminal.flush();
    return code;
  }

  @Test
  void serversAndClientsCanUseWhatItMakes() throws IOException {
    assertThat(cert("create-ca")).isZero();
    assertThat(cert("create-node", "n1", "10.0.0.1", "--dir=" + directory.resolve("n1"))).isZero();
    assertThat(cert("create-router", "localhost")).isZero();
    assertThat(cert("create-client", "alice")).isZero();

    Path authority = directory.resolve("ca.crt");
    Path key = directory.resolve("n1/node.key");
    Tls.node(new PemFiles(authority, directory.resolve("n1/node.crt"), key));
    Tls.router(
        new PemFiles(authority, directory.resolve("router.crt"), directory.resolve("router.key")));
    Tls.client(
        new PemFiles(
            authority,
            directory.resolve("client.alice.crt"),
            directory.resolve("client.alice.key")));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
        .isEqualTo("rw-------");
  }

  @Test
  void anAuthorityIsNotReplacedAndAUserIsNoServer() {
    assertThat(cert("create-client", "alice")).isEqualTo(1);
    assertThat(cert("create-ca")).isZero();
    assertThat(cert("create-ca")).isEqualTo(1);
    assertThat(cert("create-client", "node")).isEqualTo(2);
    assertThat(errors.toString(StandardCharsets.UTF_8))
        .contains("no certificate authority in")
        .contains("there is a certificate authority already")
        .contains("a user cannot be called node");
  }
}
