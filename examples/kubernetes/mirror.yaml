# Two instances of `picsou mirror`: one is active, and the other takes over when it dies. `make images` builds the image.
#   kubectl apply -f mirror.yaml
apiVersion: v1
kind: Secret
metadata:
  name: picsou-mirror
stringData:
  # All options of the command, and both clusters.
  mirror.properties: |
    from=https://a0:2379,https://a1:2379,https://a2:2379
    to=https://b0:2379,https://b1:2379,https://b2:2379
    user=reader
    password=change-me
    dest-user=mirror
    dest-password=change-me
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: picsou-mirror
  labels: &labels
    app.kubernetes.io/name: picsou-mirror
spec:
  replicas: 2
  serviceName: picsou-mirror
  podManagementPolicy: Parallel
  selector:
    matchLabels: *labels
  template:
    metadata:
      labels: *labels
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7180"
    spec:
      terminationGracePeriodSeconds: 100
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: *labels
      securityContext:
        runAsNonRoot: true
        fsGroup: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: mirror
          image: picsou:2.0.0
          args: [mirror, --config, /etc/picsou/mirror.properties, --listen, "0.0.0.0:7180"]
          # The mirror saves keys here before it overwrites them.
          workingDir: /var/lib/picsou
          ports:
            - name: http
              containerPort: 7180
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            initialDelaySeconds: 10
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
            limits:
              memory: 1536Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: config
              mountPath: /etc/picsou
              readOnly: true
            - name: tmp
              mountPath: /tmp
            - name: rescue
              mountPath: /var/lib/picsou
      volumes:
        - name: config
          secret:
            secretName: picsou-mirror
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: rescue
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            # In the worst case it holds all keys of the target.
            storage: 10Gi
