/** Patience: how long to wait, for whom, and when to believe. Nothing here knows of quorums. */
package io.picsou.core.pace;
