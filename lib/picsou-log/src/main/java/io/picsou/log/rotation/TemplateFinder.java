package io.picsou.log.rotation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the template of a log without {@code file.rotated.names}, or the lines to propose. */
final class TemplateFinder {
  /** Each stray file may suggest other templates, and each template is tried on all names. */
  private static final int MAX_PROPOSALS = 64;

  private TemplateFinder() {}

  /**
   * Returns the template of names that can mean only one thing.
   *
   * @throws ContinuityException with the lines to choose from, if they can mean several
   */
  static NameTemplate find(List<String> names, String currentName) throws ContinuityException {
    Map<String, TemplateProposal> proposals = new LinkedHashMap<>();
    for (String name : names) {
      for (TemplateProposal each : TemplateProposal.forName(name, currentName)) {
        if (proposals.size() < MAX_PROPOSALS || each.isCertain()) {
          proposals.merge(each.template(), each, (old, now) -> now.isCertain() ? now : old);
        }
      }
    }
    List<TemplateProposal> best = new ArrayList<>();
    List<String> fewestMisfits = names;
    for (TemplateProposal proposal :
        proposals.values().stream().limit(2 * MAX_PROPOSALS).toList()) {
      Optional<NameTemplate> template = proposal.compile(currentName);
      List<String> misfits =
          names.stream().filter(name -> template.flatMap(it -> it.parse(name)).isEmpty()).toList();
      if (misfits.isEmpty() && proposal.isCertain()) {
        return template.orElseThrow();
      }
      if (misfits.size() < fewestMisfits.size()) {
        best.clear();
        fewestMisfits = misfits;
      }
      if (misfits.equals(fewestMisfits) && misfits.size() < names.size()) {
        best.add(proposal);
      }
    }
    String request = best.isEmpty() ? "" : describe(best);
    String misfit = fewestMisfits.isEmpty() ? "" : Listing.describeStray(fewestMisfits.get(0));
    throw new ContinuityException("%s", (request + " " + misfit).trim());
  }

  private static String describe(List<TemplateProposal> proposals) {
    return "The order of the rotated files must be declared. Add the line for your rotator: "
        + proposals.stream().map(TemplateProposal::toString).collect(Collectors.joining("; "))
        + " (docs/connectors/rotation.md#rotators).";
  }
}
