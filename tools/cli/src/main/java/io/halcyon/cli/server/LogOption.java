package io.halcyon.cli.server;

import picocli.CommandLine.Option;

/// The option that selects a server's log format.
final class LogOption {
  /// The format of a log line.
  enum Form {
    TEXT,
    JSON
  }

  @Option(
      names = "--log",
      paramLabel = "FORM",
      defaultValue = "text",
      description =
          "Log format on standard output: text or json, one line per event "
              + "(${DEFAULT-VALUE}). HALCYON_LOG_LEVEL sets the log level.")
  private Form form = Form.TEXT;

  boolean json() {
    return form == Form.JSON;
  }
}
