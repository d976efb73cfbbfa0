package io.picsou.sim.mutant;

import io.picsou.sim.scenario.Profile;
import net.bytebuddy.description.method.MethodDescription;
import net.bytebuddy.matcher.ElementMatcher;
import net.bytebuddy.matcher.ElementMatchers;

/**
 * A deliberately broken variant of the protocol.
 *
 * @param what what is broken, as broken-variants.txt names it
 * @param type the class that is changed
 * @param method the method of it that is changed, or several with a bar between them
 * @param advice what runs before, after or instead of it
 * @param seeds within how many seeds the simulator has to notice
 * @param profile what kind of histories the seeds stand for; null for all kinds
 */
record Mutant(
    String what, String type, String method, Class<?> advice, int seeds, Profile profile) {
  /** Creates a mutant that is tested with all profiles. */
  Mutant(String what, String type, String method, Class<?> advice, int seeds) {
    this(what, type, method, advice, seeds, null);
  }

  /** The profile's name, or an empty string. */
  String profileName() {
    return profile == null ? "" : profile.name();
  }

  ElementMatcher<MethodDescription> where() {
    return method.equals("<init>")
        ? ElementMatchers.isConstructor()
        : ElementMatchers.namedOneOf(method.split("\\|"));
  }

  @Override
  public String toString() {
    return what;
  }
}
