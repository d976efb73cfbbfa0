package io.picsou.connect.sink;

import io.picsou.common.connect.PluginArchiveContract;

/** The archive that the build made of this module. */
class PluginArchiveIT extends PluginArchiveContract {}
