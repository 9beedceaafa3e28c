package io.halcyon.cli.output;

/// A row value that is already serialized as JSON.
public record RawJson(String text) {
  @Override
  public String toString() {
    return text;
  }
}
