package io.picsou.standby.mirror;

import java.nio.file.Path;

/**
 * How a mirror treats a target that it cannot simply resume. Immutable.
 *
 * @param rescueDirectory where it saves keys before it overwrites them
 * @param discardedEpoch the epoch of a promoted target that it may overwrite; 0 for none
 * @param catchUpOnly whether it must fail instead of beginning a new copy
 */
public record MirrorOptions(Path rescueDirectory, long discardedEpoch, boolean catchUpOnly) {}
