# Kafka Connect with Picsou's plugins in /opt/kafka/plugins, where Strimzi's workers look.
ARG BASE
FROM ${BASE}
COPY plugins /opt/kafka/plugins
