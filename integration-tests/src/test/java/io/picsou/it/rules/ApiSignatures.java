package io.picsou.it.rules;

import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a type as lines of public-api.txt: one line with its name, and one line for each public
 * or protected member. A member's line has the form {@code TYPE: DECLARATION;}, and omits the
 * exceptions and all modifiers except the visibility and {@code static}.
 */
final class ApiSignatures {
  private static final int VISIBLE = Modifier.PUBLIC | Modifier.PROTECTED;

  private ApiSignatures() {}

  /** Returns the lines for a type and the members that it declares itself. */
  static Set<String> declared(Class<?> type) {
    return lines(type, Stream.concat(Stream.of(type.getDeclaredConstructors()), members(type)));
  }

  /**
   * Returns every line that a type satisfies. Callers cannot tell an inherited member from a
   * declared one, and a public member also serves those who used it as a protected one.
   */
  static Set<String> provided(Class<?> type) {
    Set<String> lines = declared(type);
    lines.addAll(lines(type, inherited(type)));
    lines.addAll(lines.stream().map(line -> line.replace(": public ", ": protected ")).toList());
    return lines;
  }

  private static Stream<Member> inherited(Class<?> type) {
    return Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
        .flatMap(parent -> Stream.concat(members(parent), inherited(parent)))
        .filter(member -> !isStaticInterfaceMethod(member));
  }

  private static boolean isStaticInterfaceMethod(Member member) {
    return member instanceof Method
        && member.getDeclaringClass().isInterface()
        && Modifier.isStatic(member.getModifiers());
  }

  private static Stream<Member> members(Class<?> type) {
    return Stream.concat(Stream.of(type.getDeclaredFields()), Stream.of(type.getDeclaredMethods()));
  }

  private static Set<String> lines(Class<?> type, Stream<Member> members) {
    Set<String> lines = new TreeSet<>();
    if ((type.getModifiers() & VISIBLE) != 0) {
      lines.add(type.getName());
      members
          .filter(member -> (member.getModifiers() & VISIBLE) != 0)
          .forEach(member -> lines.add(type.getName() + ": " + declaration(member) + ";"));
    }
    return lines;
  }

  private static String declaration(Member member) {
    List<String> words = new ArrayList<>();
    words.add(Modifier.toString(member.getModifiers() & (VISIBLE | Modifier.STATIC)));
    if (member instanceof Field field) {
      words.add(field.getGenericType().getTypeName());
      words.add(field.getName());
    } else if (member instanceof Executable executable) {
      if (executable.getTypeParameters().length > 0) {
        words.add(typeParameters(executable));
      }
      if (executable instanceof Method method) {
        words.add(method.getGenericReturnType().getTypeName());
      }
      words.add(executable.getName() + "(" + parameters(executable) + ")");
    }
    return String.join(" ", words);
  }

  private static String typeParameters(Executable executable) {
    return Arrays.stream(executable.getTypeParameters())
        .map(ApiSignatures::typeParameter)
        .collect(Collectors.joining(", ", "<", ">"));
  }

  private static String typeParameter(TypeVariable<?> variable) {
    String bounds = names(variable.getBounds(), " & ");
    if (bounds.equals(Object.class.getName())) {
      return variable.getName();
    }
    return variable.getName() + " extends " + bounds;
  }

  private static String parameters(Executable executable) {
    String list = names(executable.getGenericParameterTypes(), ", ");
    return executable.isVarArgs() ? list.replaceFirst("\\[]$", "...") : list;
  }

  private static String names(Type[] types, String separator) {
    return Arrays.stream(types).map(Type::getTypeName).collect(Collectors.joining(separator));
  }
}
