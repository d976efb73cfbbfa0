# Stands in for the public Kafka image where that cannot be pulled: same paths, jars resolved by Maven.
FROM picsou-local/base
COPY bin /opt/kafka/bin
COPY libs /opt/kafka/libs
EXPOSE 9092 8083
CMD ["/opt/kafka/bin/connect-distributed.sh"]
