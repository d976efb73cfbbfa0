/** Links through real Connect workers, beside MirrorMaker 2. */
package io.picsou.bench.connect;
