/** Generates the references, and checks the manual and the monitoring examples against the code. */
package io.picsou.it.docs;
