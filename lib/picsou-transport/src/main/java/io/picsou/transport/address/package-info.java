/**
 * Where receivers listen, and how peers find them after Connect has moved their tasks. A {@code
 * PeerAddressResolver} lists the possible addresses of a receiver, each as a {@code Destination}.
 * {@code DnsAddressResolver} does so for receivers without a configured address. A dialer then
 * tries the addresses in the order that {@code AddressRotation} gives.
 */
package io.picsou.transport.address;
