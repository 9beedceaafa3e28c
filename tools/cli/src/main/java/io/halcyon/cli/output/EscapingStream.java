package io.halcyon.cli.output;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/// A UTF-8 output filter that escapes every control character except line feed and tab. Not
/// thread-safe.
final class EscapingStream extends OutputStream {
  /// The first byte of U+0080 to U+00BF, of which those below U+00A0 are control characters.
  private static final int LEAD = 0xC2;

  private final OutputStream out;
  private boolean afterLead;

  EscapingStream(OutputStream out) {
    this.out = out;
  }

  @Override
  public void write(int value) throws IOException {
    int b = value & 0xFF;
    boolean control = afterLead && b >= 0x80 && b < 0xA0;
    if (afterLead && !control) {
      out.write(LEAD);
    }
    afterLead = b == LEAD;
    if (control || isControl(b)) {
      out.write(ControlCharacters.escape((char) b).getBytes(StandardCharsets.US_ASCII));
    } else if (!afterLead) {
      out.write(b);
    }
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int plainFrom = offset;
    for (int i = offset; i < offset + length; i++) {
      int b = bytes[i] & 0xFF;
      if (afterLead || b == LEAD || isControl(b)) {
        out.write(bytes, plainFrom, i - plainFrom);
        write(b);
        plainFrom = i + 1;
      }
    }
    out.write(bytes, plainFrom, offset + length - plainFrom);
  }

  private static boolean isControl(int b) {
    return (b < ' ' && b != '\n' && b != '\t') || b == 0x7F;
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }
}
