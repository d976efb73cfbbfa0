package io.picsou.it.docs;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds what works in Bash, but not in an interactive zsh with its default options. It cannot know
 * whether a pattern of file names will match, without which zsh refuses the command.
 */
final class ZshTraps {
  private static final Pattern QUOTED =
      Pattern.compile("(?s)\\\\.|'[^']*'|\"(?:[^\"\\\\]++|\\\\.)*+\"");
  private static final Pattern SEVERAL_WORDS =
      Pattern.compile("(?m)(?:^|\\s)(\\w+)=(?:'[^' ]* |\"[^\" ]* |\\$\\()");

  private final List<String> found = new ArrayList<>();

  private ZshTraps() {}

  /** Returns the reason and the text of each trap in a script. */
  static List<String> in(String script) {
    String unquoted = QUOTED.matcher(script).replaceAll("_");
    String expanded =
        QUOTED
            .matcher(script)
            .replaceAll(each ->
                each.group().startsWith("\"") ? Matcher.quoteReplacement(each.group()) : "_");

    ZshTraps traps = new ZshTraps();
    traps.find("a comment becomes arguments", "(?<!\\S)#.*", unquoted);
    traps.find("=word is the path of a command", "(?<!\\S)=\\S+", unquoted);
    traps.find("a pattern matches no file", "(://|:\\d+/|\\w=)[^\\s;)]*[*?\\[]\\S*", unquoted);
    traps.find("brackets are a pattern", "(?<!\\S)[^\\s$]*\\[(\\d*|[A-Z:]+)]\\S*", unquoted);
    traps.find("the name is special", "(?<!\\S)(for (path|status) |(path|status)=)", unquoted);
    traps.find("read has other options", "\\bread( -\\w+)* -\\w*[apn]", unquoted);
    traps.find("! expands the history", "(?<!\\$)![^\\s=(]\\S*", expanded);
    traps.find("a modifier or a subscript follows", "\\$\\w+(:[aAcehlPqQrstu&]|\\[)\\S*", expanded);
    traps.find("jobs prints more than IDs", "\\$\\(jobs\\b.*", expanded);
    for (Matcher name = SEVERAL_WORDS.matcher(script); name.find(); ) {
      traps.find("a variable is not split", "\\$\\{?" + name.group(1) + "\\b", unquoted);
    }
    return traps.found;
  }

  private void find(String reason, String pattern, String text) {
    Pattern.compile(pattern)
        .matcher(text)
        .results()
        .forEach(match -> found.add(reason + ": " + match.group()));
  }
}
