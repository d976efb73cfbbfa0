package io.picsou.it.life;

/** What the steps of one run share. */
record Context(
    Deployment pair,
    Clients clients,
    History history,
    Causes causes,
    StandbyMonitor monitor,
    Commands commands) {}
