/**
 * Checks that this build reads and writes the stored formats of all releases. {@code Recorder} runs
 * the code of a release on the inputs in {@code Samples}, and saves what it has stored in {@code
 * src/test/resources/golden}. The README there describes the files.
 */
package io.picsou.it.golden;
