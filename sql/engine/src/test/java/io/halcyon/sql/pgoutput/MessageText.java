package io.halcyon.sql.pgoutput;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Renders the messages of one stream of `pgoutput` as text, such as `U t K(1,) N(2,a)`.
public final class MessageText {
  private static final int FIRST_USER_TYPE = 10_000;

  private final Map<Integer, String> relations = new HashMap<>();
  private final List<String> descriptions = new ArrayList<>();

  private final boolean detailed;

  public MessageText() {
    this(false);
  }

  /// @param detailed whether a change shows the whole description of its relations, and its options
  public MessageText(boolean detailed) {
    this.detailed = detailed;
  }

  /// Returns the text of a change; null for any other message.
  public @Nullable String of(ByteBuffer in) {
    char type = (char) in.get();
    if (type == 'Y') {
      var _ = in.getInt();
      descriptions.add("type " + name(in) + "." + name(in));
    } else if (type == 'R') {
      relation(in);
    }
    return switch (type) {
      case 'T' -> truncate(in);
      case 'M' -> message(in);
      case 'I', 'U', 'D' -> change(type, in);
      default -> null;
    };
  }

  /// Returns the `Type` and `Relation` messages so far.
  List<String> descriptions() {
    return descriptions;
  }

  private void relation(ByteBuffer in) {
    int id = in.getInt();
    String schema = name(in);
    relations.put(id, name(in));
    StringBuilder text = new StringBuilder(relations.get(id) + " " + (char) in.get());
    for (int columns = in.getShort(); columns > 0; columns--) {
      text.append(in.get() == 1 ? " *" : " ").append(name(in));
      int type = in.getInt();
      int modifier = in.getInt();
      if (detailed && type < FIRST_USER_TYPE) {
        text.append(':').append(type).append(':').append(modifier);
      }
    }
    if (detailed) {
      relations.put(id, "[" + schema + "." + text + "]");
    }
    descriptions.add(text.toString());
  }

  private static String message(ByteBuffer in) {
    String kind = in.get() == 1 ? "M " : "non-transactional M ";
    var _ = in.getLong();
    String prefix = name(in);
    byte[] content = new byte[in.getInt()];
    in.get(content);
    return kind + prefix + " " + new String(content, StandardCharsets.UTF_8);
  }

  private String truncate(ByteBuffer in) {
    int count = in.getInt();
    byte options = in.get();
    return IntStream.range(0, count)
        .mapToObj(_ -> relations.get(in.getInt()))
        .sorted()
        .collect(Collectors.joining(" ", "T ", detailed ? " " + options : ""));
  }

  private String change(char type, ByteBuffer in) {
    StringBuilder text = new StringBuilder(type + " " + relations.get(in.getInt()));
    while (in.hasRemaining()) {
      text.append(' ').append((char) in.get());
      List<String> values = new ArrayList<>();
      for (int columns = in.getShort(); columns > 0; columns--) {
        char kind = (char) in.get();
        byte[] bytes = new byte[kind == 'n' ? 0 : in.getInt()];
        in.get(bytes);
        values.add(
            kind == 'b'
                ? HexFormat.of().formatHex(bytes)
                : new String(bytes, StandardCharsets.UTF_8));
      }
      text.append('(').append(String.join(",", values)).append(')');
    }
    return text.toString();
  }

  private static String name(ByteBuffer in) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (byte next = in.get(); next != 0; next = in.get()) {
      bytes.write(next);
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
