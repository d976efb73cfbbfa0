package io.picsou.log.rotation;

import io.picsou.log.rotation.NameTemplate.Position;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Lists the files of a rotated log, and paces the listings so that their cost is constant. */
public final class LogDirectory {
  /** The time between two listings while a file is expected. It grows with the number of files. */
  private static final Duration INTERVAL = Duration.ofMillis(200);

  private static final Duration INTERVAL_PER_FILE = Duration.ofMillis(1).dividedBy(4);

  /** The same while nothing suggests a new file. */
  private static final Duration QUIET_INTERVAL = Duration.ofSeconds(2);

  private static final Duration QUIET_INTERVAL_PER_FILE = Duration.ofMillis(20);

  final RotationSettings settings;
  final LongSupplier nanoTime;
  private final FileView.Shared shared;

  /** The content of the files by their version, so that each is opened only once. */
  private final Map<Object, Content> contents = new HashMap<>();

  /** Without a declaration, it is empty until there is a rotated file. */
  private Optional<NameTemplate> template;

  private long listedNanos;
  private int listedFiles;

  /** The directory's time before the last listing. */
  private FileTime listedTime = FileTime.fromMillis(0);

  /**
   * Creates a directory whose first listing is due.
   *
   * @param isCancelled ends long reads with a {@code ClosedChannelException}
   */
  public LogDirectory(
      RotationSettings settings, LongSupplier nanoTime, BooleanSupplier isCancelled) {
    this.settings = settings;
    this.nanoTime = nanoTime;
    this.shared = new FileView.Shared(new LinkedHashMap<>(), isCancelled);
    this.template = settings.template();
    expireListing();
  }

  /** Returns whether it is time for a listing, if a file is expected. */
  public boolean isListingDue() {
    return hasPassed(INTERVAL, INTERVAL_PER_FILE);
  }

  /** Returns whether it is time for a listing, although nothing suggests a new file. */
  boolean isQuietListingDue() {
    return hasPassed(QUIET_INTERVAL, QUIET_INTERVAL_PER_FILE);
  }

  private boolean hasPassed(Duration interval, Duration perFile) {
    return nanoTime.getAsLong() - listedNanos
        >= interval.toNanos() + listedFiles * perFile.toNanos();
  }

  void expireListing() {
    listedFiles = 0;
    listedNanos = nanoTime.getAsLong() - QUIET_INTERVAL.toNanos();
  }

  /** A new file changes the directory's time, unless it comes within the same tick of the clock. */
  boolean hasChanged() throws IOException {
    return !modified().equals(listedTime);
  }

  private FileTime modified() throws IOException {
    Path directory = settings.pattern().toAbsolutePath().getParent();
    return Files.isDirectory(directory) ? Files.getLastModifiedTime(directory) : listedTime;
  }

  /** Lists the files in their order, and refuses any other match of the pattern. */
  Listing list() throws IOException {
    listedNanos = nanoTime.getAsLong();
    listedTime = modified();
    Scan scan = new Scan(settings, shared);
    List<ListedFile> others = new ArrayList<>(scan.others());
    listedFiles = others.size();
    // Temporary files come last, and counter 999 before 1000, because each needs its predecessor.
    others.sort(
        Comparator.comparingInt(each -> Forms.isTemporary(each) ? each.name().length() : 0));
    if (template.isEmpty()) {
      template = findTemplate(others);
    }
    List<Member> members = new ArrayList<>();
    List<ListedFile> strays = others;
    if (template.isPresent()) {
      strays = addRotated(scan, template.get(), others, members);
    }
    Optional<ListedFile> current = scan.current();
    if (current.isPresent() && members.stream().noneMatch(each -> each.hasKeyOf(current.get()))) {
      members.add(
          new Member(current.get(), List.of(current.get()), null, content(scan, current.get())));
    }
    contents
        .keySet()
        .retainAll(members.stream().map(each -> each.file().version()).collect(Collectors.toSet()));
    Listing listing = new Listing(scan, settings, template, members);
    listing.refuseStrays(strays);
    return listing;
  }

  /** Names without a number suggest no template, so they are left to the check for stray files. */
  private Optional<NameTemplate> findTemplate(List<ListedFile> others) throws IOException {
    String currentName = settings.currentName();
    List<String> names =
        others.stream()
            .filter(each -> !Forms.isTemporary(each))
            .map(ListedFile::name)
            .filter(name -> !TemplateProposal.forName(name, currentName).isEmpty())
            .toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(TemplateFinder.find(names, currentName));
  }

  /** Adds the files whose names fit, and returns the others. */
  private List<ListedFile> addRotated(
      Scan scan, NameTemplate names, List<ListedFile> others, List<Member> members)
      throws IOException {
    Forms forms = new Forms(scan, names);
    if (scan.current().isPresent()) {
      forms.add(scan.current().get());
    }
    List<ListedFile> strays = new ArrayList<>();
    for (ListedFile file : others) {
      if (!forms.add(file)) {
        strays.add(file);
      }
    }
    for (Map.Entry<Position, List<ListedFile>> each : forms.byPosition().entrySet()) {
      ListedFile file = forms.choose(each.getValue(), form -> contents.containsKey(form.version()));
      members.add(new Member(file, each.getValue(), each.getKey(), content(scan, file)));
    }
    return strays;
  }

  private Content content(Scan scan, ListedFile file) throws IOException {
    if (!contents.containsKey(file.version())) {
      try (FileView view = scan.open(file)) {
        contents.put(file.version(), view.content());
      } catch (AccessDeniedException e) {
        return Content.UNREADABLE; // The source fails at that file only if it needs its lines.
      }
    }
    return contents.get(file.version());
  }

  /** Returns the size of the current file, or 0 if there is none. Any thread may call it. */
  public long currentBytes() throws IOException {
    return ListedFile.at(settings.path()).map(ListedFile::size).orElse(0L);
  }
}
