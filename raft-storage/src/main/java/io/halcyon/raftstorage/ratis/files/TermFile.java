package io.halcyon.raftstorage.ratis.files;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.ratis.internal.RatisInternals;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/// Stores a replica's term and vote in Ratis's file and format. Replaces Ratis's own class
/// (docs/internals/raft-and-ratis.md#workarounds).
///
/// When the disk is full, Ratis's class renames an empty file over the good one, and the replica
/// continues in a term that it will not remember. This class keeps the old file and stops the
/// replica. Entries of the new term may reach the log before the replica stops, so the reported
/// term is never below the log's last term.
///
/// Thread-safe.
///
/// Without its workaround for Ratis, this test fails:
/// - `RatisFailureIT#aFullDiskCostsNeitherTermNorVote`
public final class TermFile implements RaftStorageMetadataFile {
  private static final String NAME = "raft-meta";
  private static final String TERM = "term";
  private static final String VOTE = "votedFor";

  private final Path file;
  private final LongSupplier lastEntryTerm;
  private final Consumer<IOException> failed;
  private RaftStorageMetadata written;

  private TermFile(RaftStorage storage, LongSupplier lastEntryTerm, Consumer<IOException> failed)
      throws IOException {
    this.file = storage.getStorageDir().getCurrentDir().toPath().resolve(NAME);
    this.lastEntryTerm = lastEntryTerm;
    this.failed = failed;
    this.written = storage.getMetadataFile().getMetadata();
    // Ratis treats a file that it cannot stat as missing, and would forget the vote.
    if (written.getTerm() < term(storage.getStorageDir().getCurrentDir().toPath())) {
      throw new IOException(file + " exists, but was not read");
    }
  }

  /// Installs this class in a storage that has just been opened.
  ///
  /// @param failed called when the file cannot be written; must not block
  public static void install(
      RaftStorage storage, LongSupplier lastEntryTerm, Consumer<IOException> failed)
      throws IOException {
    RatisInternals.replaceMetadataFile(storage, new TermFile(storage, lastEntryTerm, failed));
  }

  /// Returns whether the file exists in a log's directory but lacks the term or the vote.
  public static boolean damaged(Path current) throws IOException {
    Path file = current.resolve(NAME);
    if (!ReadErrors.exists(file)) {
      return false;
    }
    List<String> lines = lines(file);
    return lines.stream().noneMatch(line -> line.matches(TERM + "=[0-9]+"))
        || lines.stream().noneMatch(line -> line.startsWith(VOTE + "="));
  }

  /// Returns the term in a log's directory; 0 if none can be found.
  static long term(Path current) throws IOException {
    Path file = current.resolve(NAME);
    return !ReadErrors.exists(file)
        ? 0
        : lines(file).stream()
            .filter(line -> line.matches(TERM + "=[0-9]{1,18}"))
            .mapToLong(line -> Long.parseLong(line.substring(TERM.length() + 1)))
            .findFirst()
            .orElse(0);
  }

  private static List<String> lines(Path file) throws IOException {
    return new String(ReadErrors.readAllBytes(file), StandardCharsets.ISO_8859_1).lines().toList();
  }

  /// A vote that could not be written was not sent either.
  @Override
  public synchronized RaftStorageMetadata getMetadata() {
    long logged = lastEntryTerm.getAsLong();
    return logged > written.getTerm()
        ? RaftStorageMetadata.valueOf(logged, RaftStorageMetadata.getDefault().getVotedFor())
        : written;
  }

  @Override
  public synchronized void persist(RaftStorageMetadata next) throws IOException {
    if (next.equals(written)) {
      return;
    }
    String text = TERM + "=" + next.getTerm() + "\n" + VOTE + "=" + next.getVotedFor() + "\n";
    try {
      DurableFiles.write(file, text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      failed.accept(e);
      throw e;
    }
    written = next;
  }
}
