package io.picsou.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the signatures of promised types mention no type that a release may change. */
class PublicTypesTest {
  @Test
  void signaturesMentionOnlyPromisedTypes() {
    List<String> violations = new ArrayList<>();
    for (JavaClass type : PromisedTypes.all()) {
      for (JavaCodeUnit unit : type.getCodeUnits()) {
        if (!PromisedTypes.isVisible(unit.getModifiers())) {
          continue;
        }
        Stream.concat(Stream.of(unit.getRawReturnType()), unit.getRawParameterTypes().stream())
            .map(JavaClass::getBaseComponentType)
            .filter(used -> used.getPackageName().startsWith("io.picsou"))
            .filter(used -> !PromisedTypes.isInPromisedPackage(used))
            .forEach(used -> violations.add(unit.getFullName() + " mentions " + used.getName()));
      }
    }

    assertThat(violations).as("internal types in promised signatures").isEmpty();
  }
}
