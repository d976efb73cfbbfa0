package io.picsou.standby.promotion;

import io.picsou.rsm.RsmException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The standby does not allow a promotion with the operator's options. */
public final class PromotionRefusedException extends RsmException {
  private static final long serialVersionUID = 1L;

  private final transient List<Objection> objections;

  /**
   * @param notes further lines for the end of the message
   */
  public PromotionRefusedException(List<Objection> objections, String... notes) {
    super(
        Stream.of(
                Stream.of("The standby cannot be promoted as it is."),
                objections.stream().map(Objection::toString),
                Stream.of(notes))
            .flatMap(lines -> lines)
            .collect(Collectors.joining(System.lineSeparator())),
        false,
        null);
    this.objections = List.copyOf(objections);
  }

  public List<Objection> objections() {
    return objections;
  }

  /** Returns the value of {@code --skip} that overcomes all objections, unless there is none. */
  public Optional<String> skipOption() {
    if (objections.stream().anyMatch(each -> each.skips().isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        objections.stream()
            .flatMap(each -> each.skips().stream())
            .distinct()
            .sorted()
            .map(Skip::toString)
            .collect(Collectors.joining(",")));
  }
}
