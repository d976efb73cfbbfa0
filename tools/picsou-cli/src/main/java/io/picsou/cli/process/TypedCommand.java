package io.picsou.cli.process;

import io.picsou.standby.failover.Operator;
import java.util.Iterator;
import java.util.StringJoiner;
import picocli.CommandLine.ParseResult;

/**
 * Prints the command that the user has typed, for a message that recommends it with a further
 * option. It omits passwords, which the command can also take from the environment.
 */
final class TypedCommand {
  private TypedCommand() {}

  static String of(ParseResult parsed) {
    return of(parsed.originalArgs());
  }

  static String of(Iterable<String> arguments) {
    StringJoiner command = new StringJoiner(" ", "picsou ", "");
    for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
      String argument = rest.next();
      String[] option = argument.split("=", 2);
      if (!option[0].matches("--(dest-)?(user|password)")) {
        command.add(Operator.word(argument));
        continue;
      }
      String value = option.length == 2 ? option[1] : rest.next();
      if (option[0].endsWith("user")) {
        command.add(option[0]).add(Operator.word(value.split(":", 2)[0]));
      }
    }
    return command.toString();
  }
}
