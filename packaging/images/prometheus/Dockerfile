# Stands in for the public Prometheus image where that cannot be pulled: same path, Debian's Prometheus.
FROM picsou-local/base
COPY prometheus /bin/prometheus
EXPOSE 9090
ENTRYPOINT ["/bin/prometheus"]
