/**
 * Former names of the types of {@code io.picsou.runner}, for programs that were written for them.
 * Each passes on to its successor of the same name.
 */
package io.picsou.bench.embedded;
