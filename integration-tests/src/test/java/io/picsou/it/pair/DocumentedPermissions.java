package io.picsou.it.pair;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.utils.SecurityUtils;

/** Reads the tables of permissions in the security guide. */
final class DocumentedPermissions {
  private static final Path MANUAL = Path.of("..", "docs", "guides", "security.md");

  private DocumentedPermissions() {}

  /** Returns the permission in etcd for each prefix. */
  static Map<String, String> etcd() throws IOException {
    return find("(?m)^\\| `(read\\w*)` \\| `\"(.*?)\"`").stream()
        .collect(Collectors.toMap(row -> row.group(2), row -> row.group(1)));
  }

  /** Matches the method and the path of each allowed request. */
  static Pattern requests() throws IOException {
    return Pattern.compile(
        find("`([A-Z]+ /\\S*)`").stream()
            .map(each -> each.group(1))
            .collect(Collectors.joining("|"))
            .replace("NAME", "(a-to-b|b-to-a)-[^/]+")
            .replace("CLASS", "io\\.picsou\\.[^/]+"));
  }

  /**
   * Returns the ACLs of the user SIDE-PRINCIPAL. The table is written for side a.
   *
   * @param needs the values in the last column that apply
   */
  static List<AclBinding> acls(String side, String principal, Set<String> needs)
      throws IOException {
    List<AclBinding> acls = new ArrayList<>();
    for (MatchResult row :
        find("(?m)^\\| " + principal + " \\| (\\w+) \\| `(.+)` \\| (.+) \\| (.+) \\|")) {
      if (!needs.contains(row.group(4))) {
        continue;
      }
      String names =
          Pattern.compile("\\b[ab]\\b")
              .matcher(row.group(2))
              .replaceAll(each -> each.group().equals(side) ? "a" : "b");
      for (String name : names.split("`, `", -1)) {
        ResourcePattern resource =
            new ResourcePattern(
                SecurityUtils.resourceType(row.group(1)),
                name.replace("*", ""),
                name.endsWith("*") ? PatternType.PREFIXED : PatternType.LITERAL);
        for (String operation : row.group(3).split(", ", -1)) {
          acls.add(
              new AclBinding(
                  resource,
                  new AccessControlEntry(
                      "User:" + side + "-" + principal,
                      "*",
                      SecurityUtils.operation(operation),
                      AclPermissionType.ALLOW)));
        }
      }
    }
    return acls;
  }

  private static List<MatchResult> find(String pattern) throws IOException {
    List<MatchResult> found =
        Pattern.compile(pattern).matcher(Files.readString(MANUAL)).results().toList();
    assertThat(found).as("%s in %s", pattern, MANUAL).isNotEmpty();
    return found;
  }
}
