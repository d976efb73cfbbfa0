# The picsou command: docker run picsou:VERSION mirror a0:2379 b0:2379
ARG BASE
FROM ${BASE}
COPY picsou /opt/picsou
USER 1000
EXPOSE 7180
ENTRYPOINT ["/opt/picsou/picsou"]
