package io.halcyon.cli.certificate;

import io.halcyon.certificates.CertificateAuthority;
import io.halcyon.certificates.Subject;
import io.halcyon.cli.output.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Creates TLS certificates.
@Command(
    name = "cert",
    header = "Creates the TLS certificates of a cluster.",
    description = {
      "Your own certificate authority (CA) signs certificates for nodes, routers and "
          + "users, offline. Keep ca.key away from the cluster: anyone who has it can "
          + "impersonate any user or server."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon cert create-ca",
      "  halcyon cert create-node n1.example.com 10.0.0.1 --dir for-n1",
      "  halcyon cert create-router db.example.com localhost 127.0.0.1",
      "  halcyon cert create-client alice"
    })
public final class CertificateCommand implements Runnable {
  private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3_650);

  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private CertificateCommand() {}

  /// Returns the command with its sub-commands.
  public static CommandLine line(Terminal terminal) {
    CommandLine line = new CommandLine(new CertificateCommand());
    line.addSubcommand(new CreateAuthority(terminal));
    line.addSubcommand("create-node", new CommandLine(new CreateServer(terminal, Subject.NODE)));
    line.addSubcommand(
        "create-router", new CommandLine(new CreateServer(terminal, Subject.ROUTER)));
    line.addSubcommand(new CreateClient(terminal));
    return line;
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "name what to do: " + String.join(", ", spec.subcommands().keySet()));
  }

  private static void tell(Terminal terminal, Path certificate) {
    terminal
        .out()
        .println("wrote " + certificate + " and " + certificate.toString().replace(".crt", ".key"));
  }

  @Command(name = "create-ca", header = "Creates the certificate authority; run once per cluster.")
  static final class CreateAuthority implements Callable<Integer> {
    private final Terminal terminal;

    @Option(
        names = "--ca-dir",
        paramLabel = "DIR",
        defaultValue = "certificates",
        description = "Where to write ca.crt and ca.key (${DEFAULT-VALUE}).")
    private Path directory = Path.of("certificates");

    @Option(names = "--validity", paramLabel = "TIME", description = "Validity period (3650d).")
    private Duration validity = AUTHORITY_VALIDITY;

    CreateAuthority(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
      tell(terminal, CertificateAuthority.create(directory, validity).certificateFile());
      return 0;
    }
  }

  @Command(header = "Issues a server's certificate.")
  static final class CreateServer implements Callable<Integer> {
    private final Terminal terminal;
    private final Subject subject;

    @Mixin private final CertificateOptions options = new CertificateOptions();

    @Parameters(
        paramLabel = "HOST",
        arity = "1..*",
        description =
            "Every host name and address of the server; wildcards such as *.example.com are "
                + "allowed.")
    private List<String> hosts = List.of();

    CreateServer(Terminal terminal, Subject subject) {
      this.terminal = terminal;
      this.subject = subject;
    }

    @Override
    public Integer call() throws IOException {
      CertificateAuthority authority = CertificateAuthority.open(options.authority);
      tell(terminal, authority.issue(subject, hosts, options.validity, options.target()));
      return 0;
    }
  }

  @Command(name = "create-client", header = "Issues a user's certificate.")
  static final class CreateClient implements Callable<Integer> {
    private final Terminal terminal;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    private CommandSpec spec;

    @Mixin private final CertificateOptions options = new CertificateOptions();

    @Parameters(paramLabel = "USER", description = "The user's name.")
    private String user = "";

    CreateClient(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
      Subject subject;
      try {
        subject = Subject.user(user);
      } catch (IllegalArgumentException e) {
        throw new ParameterException(spec.commandLine(), e.getMessage(), e);
      }
      CertificateAuthority authority = CertificateAuthority.open(options.authority);
      tell(terminal, authority.issue(subject, List.of(), options.validity, options.target()));
      return 0;
    }
  }
}
