package io.picsou.it.life;

/** The ways in which a server fails. */
enum Fault {
  KILL,
  FREEZE
}
