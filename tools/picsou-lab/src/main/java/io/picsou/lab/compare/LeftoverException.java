package io.picsou.lab.compare;

import java.io.IOException;

/** A topic remains in the user's cluster. This is reported even after Ctrl-C or another error. */
final class LeftoverException extends IOException {
  private static final long serialVersionUID = 1;

  LeftoverException(String topic, Throwable cause) {
    super("Cannot delete topic " + topic + ", so delete it yourself", cause);
  }
}
