package io.halcyon.sql.plpgsql;

/// A PL/pgSQL statement with its location in the body.
///
/// @param line the line of its first token, counted from 1
public record LocatedStep(int line, Step step) {
  /// Returns the location as an error's context shows it, such as `line 3 at RAISE`.
  public String describe() {
    return "line " + line + " at " + kind();
  }

  private String kind() {
    return switch (step) {
      case Step.Block _ -> "statement block";
      case Step.Conditional conditional -> conditional.keyword();
      case Step.Loop loop -> kindOf(loop.header());
      case Step.Jump jump -> jump.kind().name();
      case Step.Return _ -> "RETURN";
      case Step.ReturnNext _ -> "RETURN NEXT";
      case Step.ReturnQuery _ -> "RETURN QUERY";
      case Step.Assign _ -> "assignment";
      case Step.Open _, Step.OpenBound _ -> "OPEN";
      case Step.Close _ -> "CLOSE";
      case Step.Fetch fetch -> fetch.into().isEmpty() ? "MOVE" : "FETCH";
      case Step.Sql sql -> sql.source().dynamic() ? "EXECUTE" : "SQL statement";
      case Step.Perform _ -> "PERFORM";
      case Step.Call _ -> "CALL";
      case Step.End end -> end.commit() ? "COMMIT" : "ROLLBACK";
      case Step.Raise _, Step.RaiseAgain _ -> "RAISE";
      case Step.Assert _ -> "ASSERT";
      case Step.Diagnostics _ -> "GET DIAGNOSTICS";
    };
  }

  private static String kindOf(Step.LoopHeader header) {
    return switch (header) {
      case Step.While loop -> loop.condition() == null ? "LOOP" : "WHILE";
      case Step.Range _ -> "FOR with integer loop variable";
      case Step.OverRows over ->
          over.source().dynamic() ? "FOR over EXECUTE statement" : "FOR over SELECT rows";
      case Step.OverCursor _ -> "FOR over cursor";
      case Step.OverElements _ -> "FOREACH over array";
    };
  }
}
