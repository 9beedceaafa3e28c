package io.halcyon.cli.kv;

import io.halcyon.cli.input.EncodingOption;
import io.halcyon.cli.input.InvalidInputException;
import io.halcyon.cli.input.TextInput;
import io.halcyon.cli.txn.TxnInterpreter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "txn",
    header = "Runs transactions from a file, or from standard input.",
    description = {
      "One statement a line:",
      "",
      "  begin [serializable | snapshot | read committed] [read only]",
      "  get KEY...              put KEY VALUE           delete KEY",
      "  scan PREFIX [limit N]   scan from START to END [limit N]",
      "  lock KEY... [for update | for share] [nowait | skip locked]",
      "  savepoint NAME          rollback to NAME        release NAME",
      "  commit                  rollback",
      "",
      "Quotes keep blanks together. A backslash escapes a quote, a blank, # or a backslash, and is",
      "otherwise text; within single quotes only \\' is an escape. # and a blank begin a comment.",
      "",
      "Stops at the first failure. A failure or the end of the input rolls back the "
          + "open transaction.",
      "Serialization failures are not retried. The same statements work in `halcyon kv " + "shell`."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon kv txn transfer.txn",
      "  printf 'begin\\nput a 1\\nput b 2\\ncommit\\n' | halcyon kv txn -o json"
    })
final class KvTxnCommand implements Callable<Integer> {
  @Mixin private final KvOptions options;
  @Mixin private final EncodingOption encoding = new EncodingOption();
  private final KvContext context;

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "File of statements; - or omitted for standard input.")
  private @Nullable Path file;

  KvTxnCommand(KvContext context) {
    this.context = context;
    this.options = new KvOptions(context);
  }

  @Override
  public Integer call() throws IOException {
    Path named = file;
    if (named == null || named.toString().equals("-")) {
      // Standard input is not closed here, because this command did not open it.
      return run(new TextInput(context.terminal().in(), encoding.charset()));
    }
    try (TextInput lines = new TextInput(Files.newInputStream(named), encoding.charset())) {
      return run(lines);
    } catch (NoSuchFileException e) {
      throw options.wrong("no such file: " + named);
    }
  }

  private int run(TextInput lines) throws IOException {
    try (Clients.Lease lease = options.connect();
        TxnInterpreter interpreter =
            new TxnInterpreter(
                lease.client(), context.terminal(), options.printer(), options.bytes())) {
      return run(lines, interpreter) ? 0 : 1;
    }
  }

  private boolean run(TextInput lines, TxnInterpreter interpreter) throws IOException {
    long number = 0;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      number++;
      List<String> words;
      try {
        words = TxnInterpreter.words(line);
      } catch (IllegalArgumentException e) {
        throw new InvalidInputException(number, String.valueOf(e.getMessage()));
      }
      if (!words.isEmpty() && !interpreter.execute(words)) {
        context.terminal().report("in line " + number + ": " + line.strip());
        return false;
      }
    }
    if (interpreter.isOpen()) {
      context.terminal().err().println("error: the input ends without a commit; rolled back");
      return false;
    }
    return true;
  }
}
