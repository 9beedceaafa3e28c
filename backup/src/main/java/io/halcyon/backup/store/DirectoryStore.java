package io.halcyon.backup.store;

import io.halcyon.core.file.DurableFiles;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Files in a directory. A file is written beside its place, synced, and then renamed.
final class DirectoryStore implements Store {
  private static final String DRAFT = ".tmp";

  private final Path directory;
  private final Stores stores;

  DirectoryStore(Path directory, Stores stores) {
    this.directory = directory.toAbsolutePath().normalize();
    this.stores = stores;
  }

  @Override
  public String place() {
    return directory.toString();
  }

  @Override
  public long size(String name) throws IOException {
    Path file = directory.resolve(name);
    return Files.isRegularFile(file) ? Files.size(file) : -1;
  }

  @Override
  public Instant modified(String name) throws IOException {
    return Files.getLastModifiedTime(directory.resolve(name)).toInstant();
  }

  @Override
  public List<String> files() throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    Path root = directory.toRealPath();
    List<String> names = new ArrayList<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            names.add(root.relativize(file).toString());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failed) throws IOException {
            // A running backup renames and deletes files meanwhile.
            if (failed instanceof NoSuchFileException) {
              return FileVisitResult.CONTINUE;
            }
            throw failed;
          }
        });
    return names;
  }

  @Override
  public InputStream read(String name, long size) throws IOException {
    return Files.newInputStream(directory.resolve(name));
  }

  @Override
  public FileDraft write(String name) throws IOException {
    Path file = directory.resolve(name);
    Path folder = parent(file);
    DurableFiles.createDirectories(folder);
    return new Draft(file, folder.resolve(file.getFileName() + DRAFT));
  }

  private static Path parent(Path file) {
    Path parent = file.getParent();
    if (parent == null) {
      throw new IllegalArgumentException(file + " is in no directory");
    }
    return parent;
  }

  /// A file under another name so far.
  private static final class Draft implements FileDraft {
    private final Path file;
    private final Path draft;
    private final FileOutputStream stream;
    private boolean finished;

    Draft(Path file, Path draft) throws IOException {
      this.file = file;
      this.draft = draft;
      this.stream = new FileOutputStream(draft.toFile());
    }

    @Override
    public OutputStream out() {
      return new FilterOutputStream(stream) {
        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
          out.write(bytes, offset, length);
        }

        @Override
        public void close() {
          // The draft is closed by its owner.
        }
      };
    }

    @Override
    public void finish() throws IOException {
      stream.getChannel().force(true);
      stream.close();
      DurableFiles.move(draft, file);
      // The folder may be new.
      DurableFiles.force(parent(parent(file)));
      finished = true;
    }

    @Override
    public void close() throws IOException {
      stream.close();
      if (!finished) {
        Files.deleteIfExists(draft);
      }
    }
  }

  @Override
  public boolean isEmpty() throws IOException {
    if (!Files.exists(directory)) {
      return true;
    }
    try (Stream<Path> found = Files.list(directory)) {
      return found.findAny().isEmpty();
    }
  }

  @Override
  public void remove(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public void delete(String first) throws IOException {
    remove(first);
    removeAll(directory);
  }

  private static void removeAll(Path root) throws IOException {
    if (!Files.exists(root)) {
      return;
    }
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failed)
              throws IOException {
            if (failed != null) {
              throw failed;
            }
            Files.delete(folder);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  @Override
  public List<Store> below() throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    List<Store> found = new ArrayList<>();
    try (Stream<Path> entries = Files.list(directory)) {
      entries
          .filter(Files::isDirectory)
          .sorted()
          .forEach(entry -> found.add(new DirectoryStore(entry, stores)));
    }
    return found;
  }

  @Override
  public String locate(Store other) {
    return other instanceof DirectoryStore there
        ? directory.relativize(there.directory).toString()
        : other.place();
  }

  @Override
  public Store at(String location) {
    return stores.at(
        Stores.isBucket(location) || location.startsWith("/")
            ? location
            : directory + "/" + location);
  }
}
