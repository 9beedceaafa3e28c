package io.halcyon.integration.sql.protocol;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// A session that speaks PostgreSQL's protocol byte by byte, as no driver would. For one thread.
final class RawSession implements AutoCloseable {
  /// Longer than anything here takes; a test fails by it rather than hang.
  private static final int PATIENCE_MILLIS = 120_000;

  static final byte[] SYNC = message('S');
  static final byte[] FLUSH = message('H');

  private final Socket socket;
  private final DataInputStream in;
  private List<String> lastError = List.of();

  RawSession(String address) throws IOException {
    this(address, "application_name", "");
  }

  /// Begins with one more startup parameter.
  RawSession(String address, String parameter, String value) throws IOException {
    int colon = address.lastIndexOf(':');
    socket =
        new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    byte[] startup = message('?', 3 << 16, "user", "halcyon", parameter, value, "");
    send(Arrays.copyOfRange(startup, 1, startup.length));
    var _ = until("Z");
  }

  /// Returns a message of texts, numbers of their own widths, and bytes as they are.
  static byte[] message(char type, Object... fields) {
    byte[] body = bytes(fields);
    return bytes((byte) type, body.length + 4, body);
  }

  static byte[] bytes(Object... fields) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Object field : fields) {
      out.writeBytes(
          switch (field) {
            case String text -> (text + "\0").getBytes(StandardCharsets.UTF_8);
            case Byte one -> new byte[] {one};
            case Short two -> ByteBuffer.allocate(2).putShort(two).array();
            case Integer four -> ByteBuffer.allocate(4).putInt(four).array();
            case Long eight -> ByteBuffer.allocate(8).putLong(eight).array();
            default -> (byte[]) field;
          });
    }
    return out.toByteArray();
  }

  static byte[] query(String sql) {
    return message('Q', sql);
  }

  static byte[] parse(String sql) {
    return message('P', "", sql, (short) 0);
  }

  /// Binds the unnamed statement to values in the binary format.
  static byte[] bind(String portal, boolean binaryRows, byte[]... values) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] value : values) {
      all.writeBytes(bytes(value.length, value));
    }
    short one = 1;
    return message(
        'B',
        portal,
        "",
        one,
        one,
        (short) values.length,
        all.toByteArray(),
        one,
        (short) (binaryRows ? 1 : 0));
  }

  /// Binds a named statement to texts.
  static byte[] bindNamed(String statement, String... values) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (String value : values) {
      byte[] text = value.getBytes(StandardCharsets.UTF_8);
      all.writeBytes(bytes(text.length, text));
    }
    return message(
        'B', "", statement, (short) 0, (short) values.length, all.toByteArray(), (short) 0);
  }

  static byte[] execute(String portal, int most) {
    return message('E', portal, most);
  }

  void send(byte[]... messages) throws IOException {
    socket.getOutputStream().write(bytes((Object[]) messages));
  }

  /// Sends messages, of which the last alone ends a request, and returns the answers.
  List<String> ask(byte[]... messages) throws IOException {
    send(messages);
    return until("Z");
  }

  /// The same with the tags of commands.
  List<String> askTags(byte[]... messages) throws IOException {
    send(messages);
    return until("Z", true);
  }

  /// Returns the fields of the last error, each behind its letter.
  List<String> lastError() {
    return lastError;
  }

  /// Says nothing more, and returns all answers.
  List<String> hangUp() throws IOException {
    socket.shutdownOutput();
    return until("none");
  }

  /// Returns the answers up to one of a type, or to the end: each as its type, with an error's
  /// SQLSTATE, a setting, or the fields of a row.
  List<String> until(String last) throws IOException {
    return until(last, false);
  }

  private List<String> until(String last, boolean tags) throws IOException {
    List<String> answers = new ArrayList<>();
    for (int type = in.read(); type >= 0; type = in.read()) {
      int length = in.readInt() - 4;
      byte[] body = in.readNBytes(length);
      if (body.length < length) {
        throw new EOFException("a message is cut off after " + answers);
      }
      String told =
          tags && type == 'C' ? new String(body, StandardCharsets.UTF_8) : told(type, body);
      if (type == 'E') {
        lastError = List.of(new String(body, StandardCharsets.UTF_8).split("\0"));
      }
      answers.add(Character.toString(type) + told);
      if (answers.getLast().startsWith(last)) {
        break;
      }
    }
    return answers;
  }

  private static String told(int type, byte[] body) {
    List<String> texts = List.of(new String(body, StandardCharsets.UTF_8).split("\0"));
    return switch (type) {
      case 'E' ->
          " " + texts.get(2).substring(1) + (texts.get(2).startsWith("CXX") ? texts.get(3) : "");
      case 'S' -> " " + String.join("=", texts);
      case 'D' -> fields(ByteBuffer.wrap(body));
      default -> "";
    };
  }

  /// Each as its text, or in hexadecimal if it has other bytes than those of one.
  private static String fields(ByteBuffer row) {
    StringBuilder fields = new StringBuilder();
    for (int left = row.getShort(); left > 0; left--) {
      byte[] value = new byte[Math.max(0, row.getInt())];
      row.get(value);
      String text = new String(value, StandardCharsets.UTF_8);
      fields.append(' ').append(text.matches("[ -~]*") ? text : HexFormat.of().formatHex(value));
    }
    return fields.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
