package io.halcyon.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A Java file, divided into code and comments.
///
/// @param code the text without comments and literals
/// @param comments each comment as one line without its markers; adjacent line comments are one
record JavaSource(String code, List<String> comments) {
  private static final Pattern COMMENT_OR_LITERAL =
      Pattern.compile(
          "(?<comment>(?://[^\\n]*+\\s*+)++|/\\*.*?\\*/)"
              + "|'(?:[^'\\\\]|\\\\.[^']*+)'"
              + "|\"\"\"(?:[^\"\\\\]++|\\\\.|\"(?!\"\"))*+\"\"\""
              + "|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"",
          Pattern.DOTALL);
  private static final Pattern LINE_START = Pattern.compile("(?:^|\\n)\\s*+[/*]*+ ?");

  static JavaSource parse(String text) {
    StringBuilder code = new StringBuilder();
    List<String> comments = new ArrayList<>();
    Matcher found = COMMENT_OR_LITERAL.matcher(text);
    while (found.find()) {
      String comment = found.group("comment");
      if (comment != null) {
        comments.add(LINE_START.matcher(comment).replaceAll(" "));
      }
      found.appendReplacement(code, " ");
    }
    return new JavaSource(found.appendTail(code).toString(), List.copyOf(comments));
  }
}
