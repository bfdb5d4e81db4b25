apiVersion: v1
kind: Service
metadata:
  name: shardconsole-node
spec:
  clusterIP: None
  # A node is ready only while it has a quorum, for which the nodes have to resolve each other's names.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: shardconsole
    app.kubernetes.io/component: node
  ports:
    - name: client
      port: 7001
    - name: admin
      port: 7301
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shardconsole-node
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: shardconsole
      app.kubernetes.io/component: node
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shardconsole-node
spec:
  serviceName: shardconsole-node
  replicas: 3
  # The first node does not become ready before the other two run.
  podManagementPolicy: Parallel
  # Time for a restarted node to catch up before a rolling update stops the next one.
  minReadySeconds: 30
  selector:
    matchLabels:
      app.kubernetes.io/name: shardconsole
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shardconsole
        app.kubernetes.io/component: node
    spec:
      # Service links would set variables that begin with SHARDCONSOLE_, which are read as options.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: shardconsole
                    app.kubernetes.io/component: node
      containers:
        - name: node
          image: shardconsole
          # A pod that gets an empty volume replaces the dead member of its name.
          args:
            - node
            - --name=$(POD_NAME)
            - --bind=0.0.0.0
            - --announce=$(POD_NAME).shardconsole-node.$(POD_NAMESPACE).svc
            - --found=3
            - --seed=shardconsole-node-0.shardconsole-node.$(POD_NAMESPACE).svc:7201
            - --seed=shardconsole-node-1.shardconsole-node.$(POD_NAMESPACE).svc:7201
            - --seed=shardconsole-node-2.shardconsole-node.$(POD_NAMESPACE).svc:7201
            - --data=/data/node
            - --cluster-key-file=/etc/shardconsole/cluster.key
            - --cpu-millicores=$(CPU_MILLICORES)
            - --control-plane=http://shardconsole-control-plane:5080
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: SHARDCONSOLE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: shardconsole-client-password
                  key: password
            - name: CPU_MILLICORES
              valueFrom:
                resourceFieldRef:
                  resource: requests.cpu
                  divisor: 1m
          ports:
            - name: client
              containerPort: 7001
            - name: peer
              containerPort: 7101
            - name: gossip
              containerPort: 7201
            - name: gossip-udp
              containerPort: 7201
              protocol: UDP
            - name: admin
              containerPort: 7301
          # A node loads all its data before it listens, so it gets an hour to start. With --tls-ca, each probe needs "scheme: HTTPS".
          startupProbe:
            httpGet:
              path: /live
              port: admin
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet:
              path: /live
              port: admin
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /health
              port: admin
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: cluster-key
              mountPath: /etc/shardconsole
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: cluster-key
          secret:
            secretName: shardconsole-cluster-key
            defaultMode: 0440
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
