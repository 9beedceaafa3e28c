package io.halcyon.core.file;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/// Closes existing directories to other users. New files are closed by the umask of the `halcyon`
/// script, which also reaches those of RocksDB and Ratis.
public final class PrivateFiles {
  private static final String MODE = "unix:mode";
  private static final int OTHERS = 07;
  private static final int STICKY = 01000;
  private static final int ALL_BITS = 07777;

  private PrivateFiles() {}

  /// Takes all permissions on a directory from others. Its group keeps its own and the setgid bit,
  /// on which volumes with an `fsGroup` rely. Only root may change such a volume's top, so its
  /// entries are closed instead. A sticky directory, such as `/tmp`, belongs to all users, and
  /// stays.
  ///
  /// @return false if the directory's content may still be open
  public static boolean closeToOthers(Path directory) throws IOException {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      return true;
    }
    if ((mode(directory) & STICKY) != 0) {
      return (mode(directory) & OTHERS) == 0;
    }
    if (tryClose(directory)) {
      return true;
    }
    boolean closed = true;
    for (Path entry : StrictFiles.list(directory)) {
      closed &=
          (Boolean) Files.getAttribute(entry, "isSymbolicLink", LinkOption.NOFOLLOW_LINKS)
              || tryClose(entry);
    }
    return closed;
  }

  private static boolean tryClose(Path path) throws IOException {
    int mode = mode(path);
    if ((mode & OTHERS) != 0) {
      try {
        Files.setAttribute(path, MODE, mode & ~OTHERS);
      } catch (FileSystemException refused) {
        return false;
      }
    }
    // Some file systems ignore the change.
    return (mode(path) & OTHERS) == 0;
  }

  private static int mode(Path path) throws IOException {
    return (Integer) Files.getAttribute(path, MODE) & ALL_BITS;
  }
}
