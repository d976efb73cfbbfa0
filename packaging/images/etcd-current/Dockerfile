# Stands in for the etcd image of docker-compose.yml where that cannot be pulled.
FROM picsou-local/base
COPY etcd etcdctl etcdutl /usr/local/bin/
EXPOSE 2379 2380
CMD ["/usr/local/bin/etcd"]
