package io.halcyon.cli.admin;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.sql.auth.login.PasswordHashes;
import io.halcyon.sql.auth.login.ScramVerifier;
import io.halcyon.sql.lexer.QuotedName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Creates users from files, such as those of a mounted secret, so that no password appears on a
/// command line.
@Command(
    name = "users",
    header = "Creates users, or sets their passwords, from a directory of files.",
    description =
        "Each file is named after a user and contains the password; a trailing newline is"
            + " ignored. Names that begin with a dot are skipped. Other users and all "
            + "privileges are unchanged. Only SCRAM verifiers are sent.",
    footerHeading = "%nExamples:%n",
    footer = "  halcyon admin users --from /run/secrets/users")
final class UsersCommand implements Callable<Integer> {
  private static final int PASSWORD_BYTES_MAX = 1024;

  @Mixin private final AdminOptions options = new AdminOptions();
  private final Terminal terminal;

  @Option(
      names = "--from",
      required = true,
      paramLabel = "DIR",
      description = "One file for each user.")
  private Path directory = Path.of("");

  UsersCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    Map<String, ScramVerifier> users = read();
    List<Row> rows = new ArrayList<>();
    try (HalcyonClient client = options.connectAsClient()) {
      users.forEach((user, verifier) -> {
        boolean known =
            !client.sql().query("SELECT 1 FROM pg_roles WHERE rolname = $1", user).isEmpty();
        client
            .sql()
            .update(
                "%s USER %s PASSWORD '%s'"
                    .formatted(
                        known ? "ALTER" : "CREATE", QuotedName.always(user), verifier.text()));
        rows.add(Row.of("user", user).with("state", known ? "password set" : "created"));
      });
    }
    new Printer(terminal, options.format()).rows(rows);
    return 0;
  }

  private Map<String, ScramVerifier> read() throws IOException {
    if (!StrictFiles.isDirectory(directory)) {
      throw options.wrong(directory + " is not a directory");
    }
    Map<String, ScramVerifier> users = new TreeMap<>();
    try (var files = Files.newDirectoryStream(directory, "[!.]*")) {
      for (Path file : files) {
        boolean fits = StrictFiles.isRegularFile(file) && Files.size(file) <= PASSWORD_BYTES_MAX;
        String password = fits ? Files.readString(file).replaceFirst("\\r?\\n\\z", "") : "";
        if (password.isEmpty()) {
          throw options.wrong(
              file + " must hold a password of 1 to " + PASSWORD_BYTES_MAX + " bytes");
        }
        users.put(
            file.getFileName().toString(),
            ScramVerifier.ofPasswordOrVerifier(password)
                .orElseThrow(() ->
                    options.wrong(
                        "%s holds %s: put the password itself there"
                            .formatted(file, PasswordHashes.describeUnsupported(password)))));
      }
    }
    return users;
  }
}
