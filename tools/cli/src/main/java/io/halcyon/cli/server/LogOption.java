package io.halcyon.cli.server;

import picocli.CommandLine.Option;

/// How a server logs.
final class LogOption {
  /// The form of a line.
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
