/**
 * Self-contained HTML reports. {@link DemoPage} renders the demo's report with a {@link
 * DeliveryChart}. The benchmarks use {@link HtmlDocument} too, so that all reports have one style.
 */
package io.picsou.lab.page;
