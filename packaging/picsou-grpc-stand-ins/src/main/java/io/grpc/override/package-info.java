/** The stand-in for a library that replaces the storage of gRPC's contexts. */
package io.grpc.override;
