package io.halcyon.cli.output;

/// A value of a row that is JSON already.
public record RawJson(String text) {
  @Override
  public String toString() {
    return text;
  }
}
