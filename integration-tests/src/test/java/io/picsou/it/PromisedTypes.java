package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The types that releases keep compatible: those in the packages that docs/upgrading.md lists. */
final class PromisedTypes {
  private static final Path PAGE = Path.of("..", "docs", "upgrading.md");
  private static final Pattern PACKAGE = Pattern.compile("`(io\\.picsou[\\w.]*)`");
  private static final List<String> PACKAGES = readPackages();

  private PromisedTypes() {}

  /** Returns the public and protected types of the promised packages. */
  static List<JavaClass> all() {
    return new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages(PACKAGES)
            .stream()
            .filter(type -> isVisible(type.getModifiers()) && isInPromisedPackage(type))
            .toList();
  }

  static boolean isVisible(Set<JavaModifier> modifiers) {
    return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
  }

  static boolean isInPromisedPackage(JavaClass type) {
    String name = type.getPackageName() + ".";
    return !name.contains(".internal.")
        && PACKAGES.stream().anyMatch(promised -> name.startsWith(promised + "."));
  }

  private static List<String> readPackages() {
    String page;
    try {
      page = Files.readString(PAGE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    String section = page.substring(page.indexOf("## The Java API"));
    List<String> packages = new ArrayList<>();
    PACKAGE.matcher(section).results().forEach(match -> packages.add(match.group(1)));
    assertThat(packages).as("packages in " + PAGE).hasSizeGreaterThan(5);
    return packages;
  }
}
