/**
 * Connectors as files, for Strimzi or a pipeline to deploy. {@link Manifests} reads and writes the
 * files of one side, in a {@link ManifestFormat}.
 */
package io.picsou.standby.pair.manifest;
