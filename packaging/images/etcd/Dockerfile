# Stands in for the public etcd image where that cannot be pulled: same paths, Debian's etcd.
FROM picsou-local/base
RUN ln -s /usr/bin/etcd /usr/bin/etcdctl /usr/local/bin/
ENV ETCDCTL_API=3
EXPOSE 2379 2380
CMD ["/usr/local/bin/etcd"]
