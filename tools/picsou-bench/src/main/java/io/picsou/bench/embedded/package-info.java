/**
 * The former names of the types in {@code io.picsou.runner}, kept for existing programs. Each type
 * delegates to the one with the same name in that package.
 */
package io.picsou.bench.embedded;
