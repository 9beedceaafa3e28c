package io.halcyon.integration.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.certificates.LocalCertificates;
import io.halcyon.certificates.Subject;
import io.halcyon.cli.migrate.database.Address;
import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.integration.replication.PrivatePostgres.Version;
import io.halcyon.rpc.tls.PemFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Gives `psql` and `halcyon migrate` the same address, variables and files. Subscriptions connect
/// with the same code.
///
/// The role `postgres` may log in with or without TLS, `secure` only with it, and `halcyon` only
/// with its certificate. An `@` stands for the directory of the files.
@Tag("environment")
class LibpqTlsIT {
  private static final String TRANSPORT =
      "select case when ssl then 'tls' else 'plain' end from pg_stat_ssl where pid = pg_backend_pid()";

  @TempDir static Path directory;

  @SuppressWarnings("NullAway.Init") // set before all tests
  private static PrivatePostgres postgres;

  @BeforeAll
  static void start() throws IOException {
    LocalCertificates right = LocalCertificates.in(directory.resolve("right"));
    LocalCertificates wrong = LocalCertificates.in(directory.resolve("wrong"));
    Subject user = Subject.user("halcyon");
    Path home = Files.createDirectories(directory.resolve("right/.postgresql"));
    Files.copy(right.authority(), home.resolve("root.crt"));
    Files.copy(right.certificate(user), home.resolve("postgresql.crt"));
    secret(Files.copy(right.key(user), home.resolve("postgresql.key")));
    Files.copy(
        wrong.authority(),
        Files.createDirectories(directory.resolve("wrong/.postgresql")).resolve("root.crt"));
    Files.copy(right.certificate(user), directory.resolve("crt"));
    secret(Files.copy(right.key(user), directory.resolve("key")));
    secret(
        Files.write(directory.resolve("der"), PemFiles.privateKey(right.key(user)).getEncoded()));
    Files.setPosixFilePermissions(
        Files.copy(right.key(user), directory.resolve("open")),
        PosixFilePermissions.fromString("rw-r--r--"));

    postgres = PrivatePostgres.start(Version.NEWEST);
    Path data = Path.of(postgres.query("postgres", "show data_directory").getFirst());
    Files.copy(right.authority(), data.resolve("ca.crt"));
    Files.copy(right.certificate(Subject.ROUTER), data.resolve("server.crt"));
    Files.setOwner(
        secret(Files.copy(right.key(Subject.ROUTER), data.resolve("server.key"))),
        Files.getOwner(data));
    Files.writeString(
        data.resolve("pg_hba.conf"),
        """
        host all postgres 127.0.0.1/32 trust
        hostssl all secure 127.0.0.1/32 trust
        hostssl all halcyon 127.0.0.1/32 cert
        """);
    postgres.execute(
        "postgres",
        "create role secure login; create role halcyon login",
        "alter system set ssl = on",
        "alter system set ssl_ca_file = 'ca.crt'");
    postgres.restart();
  }

  private static Path secret(Path file) throws IOException {
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  @AfterAll
  static void stop() {
    postgres.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tls     | user=postgres                                              | HOME=@
          plain   | user=postgres&sslmode=allow                                | HOME=@
          tls     | user=secure&sslmode=allow                                  | HOME=@
          refused | user=secure&sslmode=allow                                  | HOME=@/wrong
          plain   | user=postgres                                              | HOME=@/wrong
          refused | user=secure                                                | HOME=@/wrong
          tls     | user=secure&sslmode=require                                | HOME=@
          refused | user=postgres&sslmode=require                              | HOME=@/wrong
          refused | user=postgres&sslmode=require&sslrootcert=@/wrong/ca.crt   | HOME=@/right
          tls     | user=postgres&sslmode=require&sslrootcert=@/right/ca.crt   | HOME=@/wrong
          refused | user=postgres&ssl=true                                     | HOME=@/wrong
          refused | user=postgres                                              | HOME=@ PGSSLMODE=verify-full PGSSLROOTCERT=@/wrong/ca.crt
          tls     | user=postgres                                              | HOME=@ PGSSLMODE=verify-full PGSSLROOTCERT=@/right/ca.crt
          plain   | user=postgres&sslmode=disable                              | HOME=@ PGSSLMODE=verify-full
          tls     | user=postgres&sslmode=require&sslrootcert=                 | HOME=@ PGSSLROOTCERT=@/wrong/ca.crt
          refused | user=postgres&sslrootcert=system                           | HOME=@
          refused | user=postgres&sslrootcert=system&sslmode=prefer            | HOME=@
          tls     | user=postgres&sslnegotiation=direct&sslmode=require        | HOME=@
          refused | user=postgres&sslnegotiation=direct                        | HOME=@
          refused | user=postgres                                              | HOME=@ PGCHANNELBINDING=require
          refused | user=postgres                                              | HOME=@ PGTARGETSESSIONATTRS=standby
          refused | user=halcyon                                               | HOME=@
          tls     | user=halcyon&sslcert=@/crt&sslkey=@/key                    | HOME=@
          tls     | user=halcyon&sslcert=@/crt&sslkey=@/der                    | HOME=@
          refused | user=halcyon&sslcert=@/crt&sslkey=@/open                   | HOME=@
          tls     | sslmode=verify-full                                        | HOME=@/right PGUSER=halcyon
          tls     | user=halcyon                                               | HOME=@ PGSSLCERT=@/crt PGSSLKEY=@/key
          tls     | user=secure&sslcert=@/missing                              | HOME=@
          """)
  void bothConnectAlike(String expected, String parameters, String variables) throws Exception {
    assertThat(psql(uri(parameters), environment(variables))).as("psql").isEqualTo(expected);
    if (expected.equals("refused")) {
      assertThatThrownBy(() -> migrate(parameters, variables))
          .isInstanceOf(MigrationException.class);
    } else {
      assertThat(migrate(parameters, variables)).isEqualTo(expected);
    }
  }

  @Test
  void anErrorNamesTheFile() {
    // libpq would go on without checking the server.
    assertThatThrownBy(() -> migrate("user=postgres&sslmode=require&sslrootcert=@/typo", "HOME=@"))
        .hasMessageContaining("root certificate file \"%s/typo\" does not exist", directory);
    assertThatThrownBy(() -> migrate("user=halcyon&sslcert=@/crt&sslkey=@/crt.key", "HOME=@"))
        .hasMessageContaining("cannot read the key \"%s/crt.key\"", directory);
  }

  @Test
  void aKeyMayBeInPkcs12() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        "user",
        PemFiles.privateKey(directory.resolve("key")),
        new char[0],
        PemFiles.certificates(directory.resolve("crt")).toArray(Certificate[]::new));
    try (OutputStream out = Files.newOutputStream(directory.resolve("key.p12"))) {
      store.store(out, new char[0]);
    }
    secret(directory.resolve("key.p12"));

    assertThat(migrate("user=halcyon&sslkey=@/key.p12", "HOME=@")).isEqualTo("tls");
  }

  private static String uri(String parameters) {
    return "postgresql://127.0.0.1:%d/postgres?%s"
        .formatted(postgres.port(), parameters.replace("@", directory.toString()));
  }

  private static Map<String, String> environment(String variables) {
    Map<String, String> environment = new HashMap<>();
    for (String variable : variables.split(" ", -1)) {
      String[] pair = variable.split("=", 2);
      environment.put(pair[0], pair[1].replace("@", directory.toString()));
    }
    return environment;
  }

  private static String migrate(String parameters, String variables) {
    Address address = Address.parse(Side.SOURCE, uri(parameters), environment(variables));
    try (Database database = Database.open(address)) {
      return database.row(TRANSPORT).text(0);
    }
  }

  private static String psql(String uri, Map<String, String> environment) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(postgres.program("psql").toString(), "-XAtwc", TRANSPORT, uri)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    return process.waitFor() == 0 ? output : "refused";
  }
}
