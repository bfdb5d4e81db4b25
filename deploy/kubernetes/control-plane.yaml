apiVersion: v1
kind: Service
metadata:
  name: shardconsole-control-plane
spec:
  selector:
    app.kubernetes.io/name: shardconsole
    app.kubernetes.io/component: control-plane
  ports:
    - name: console
      port: 5080
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shardconsole-control-plane
spec:
  serviceName: shardconsole-control-plane
  # Exactly one. The nodes keep serving while it is down.
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: shardconsole
      app.kubernetes.io/component: control-plane
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shardconsole
        app.kubernetes.io/component: control-plane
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
      containers:
        - name: control-plane
          image: shardconsole
          args:
            - --bind=0.0.0.0
            - --data=/data/control-plane
            - --local-nodes=0
            - --seed-admin=shardconsole-node-0.shardconsole-node.$(POD_NAMESPACE).svc:7301,shardconsole-node-1.shardconsole-node.$(POD_NAMESPACE).svc:7301,shardconsole-node-2.shardconsole-node.$(POD_NAMESPACE).svc:7301
            - --cluster-key-file=/etc/shardconsole/cluster.key
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - name: console
              containerPort: 5080
          startupProbe:
            httpGet:
              path: /live
              port: console
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet:
              path: /live
              port: console
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /health
              port: console
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            requests:
              cpu: 500m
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
