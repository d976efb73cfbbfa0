package io.picsou.cli.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

/** A response of a Connect worker, or of a gateway in front of it. */
public record RestResponse(int status, String body) {
  public static final int NOT_FOUND = 404;
  public static final int CONFLICT = 409;

  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int MESSAGE_CHARACTERS = 1_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Whether the status is 2xx. */
  public boolean isSuccess() {
    return status / 100 == 2;
  }

  /** Whether the status is 5xx. */
  public boolean isServerError() {
    return status / 100 == 5;
  }

  /** Connect's own errors are JSON objects with an error code; those of gateways are not. */
  boolean isConnectError() {
    return json().has("error_code");
  }

  /** The body; a missing node if it is not JSON. */
  public JsonNode json() {
    try {
      return JSON.readTree(body);
    } catch (JsonProcessingException e) {
      return JSON.missingNode();
    }
  }

  /** What went wrong, in one line, with the remedy where the status implies one. */
  public String error() {
    String message = json().path("message").asText().replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
    String text =
        message.isEmpty()
            ? "HTTP status " + status
            : message.substring(0, Math.min(message.length(), MESSAGE_CHARACTERS));
    return switch (status) {
      case UNAUTHORIZED, FORBIDDEN ->
          text + ". Check the REST user, its password and its permissions";
      case NOT_FOUND -> isConnectError() ? text : text + ". Check the path in the address";
      default -> text;
    };
  }
}
