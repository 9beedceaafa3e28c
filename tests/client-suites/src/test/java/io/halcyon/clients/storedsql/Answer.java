package io.halcyon.clients.storedsql;

import java.util.List;

/// The outcome of some SQL.
///
/// @param lines the column names, the sorted rows and the triggers that fired
/// @param message that of an error, which is shown but never compared
record Answer(String state, List<String> lines, String message) {
  static Answer of(List<String> lines) {
    return new Answer("00000", List.copyOf(lines), "");
  }

  static Answer error(String state, String message) {
    return new Answer(state, List.of(), message);
  }

  boolean succeeded() {
    return state.equals("00000");
  }

  boolean agreesWith(Answer other) {
    return state.equals(other.state) && lines.equals(other.lines);
  }

  @Override
  public String toString() {
    return succeeded() ? "ok " + lines : state + " " + message.replaceAll("\\s+", " ");
  }
}
