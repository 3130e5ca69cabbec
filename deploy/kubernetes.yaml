# Runs my-world on Kubernetes 1.25 or later, with 5 machines or more. Give it a namespace of its own.
# In this folder:
#
#   docker build -t registry.example/bluemarble:0.5.0 -f Dockerfile ..
#   docker push registry.example/bluemarble:0.5.0
#   npx bluemarble world certs --topology topology.json \
#     --add $(seq 0 31 | sed 's/.*/gateway-&@gateway-&.bluemarble/' | paste -s -d , -)
#   kubectl create secret generic bluemarble-keys --from-file=keys/world.key --from-file=keys/authority.crt \
#     --from-file=keys/gateway.key $(printf -- '--from-file=%s ' keys/*.bluemarble/certs/*-[0-9]*) \
#     --dry-run=client -o yaml | kubectl apply -f -
#   kubectl create secret tls bluemarble-players --cert fullchain.pem --key privkey.pem
#   kubectl create configmap bluemarble-topology --from-file=topology.json
#   kubectl apply -f kubernetes.yaml
#   kubectl exec global-0 -c node -- bluemarble status --data /data
#
# - Pods never found a world by themselves. To found one, run this once while they wait:
#
#   kubectl exec global-0 -c node -- touch /data/.found
#
# - bluemarble-players has the certificate for the name that players call: wss://NAME/v1/ws.
# - To renew the nodes' certificates, repeat `world certs` and the command after it. Running pods follow both secrets.
# - Put your own secrets, such as AWS_SECRET_ACCESS_KEY, into the secret bluemarble-env.
# - Give each build its own tag, so that a pod that restarts keeps its version.
# - For more players, raise `replicas` of the StatefulSet `gateway`, up to 32.
apiVersion: v1
kind: Service
metadata: { name: bluemarble }
spec:
  clusterIP: None
  # Nodes look for each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: bluemarble }
  ports: [{ name: nodes, port: 7450 }, { name: operators, port: 7399 }]
---
apiVersion: v1
kind: Service
metadata: { name: players }
spec:
  type: LoadBalancer
  # Nodes see the addresses of players, not those of other machines of the cluster.
  externalTrafficPolicy: Local
  selector: { app: bluemarble, serves: players }
  ports: [{ name: players, port: 443, targetPort: players }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: global }
spec:
  serviceName: bluemarble
  # The topology has this number, too.
  replicas: 5
  # The first start needs most nodes at once. Updates replace one pod at a time, and let the world settle in between.
  podManagementPolicy: Parallel
  minReadySeconds: 15
  selector: { matchLabels: { app: bluemarble, kind: global } }
  template:
    metadata: { labels: { app: bluemarble, kind: global } }
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { app: bluemarble, kind: global } }
      initContainers:
        - name: keys
          image: "registry.example/bluemarble:0.5.0"
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          resources: { requests: { cpu: 5m, memory: 8Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: keys, mountPath: /keys }]
          command: [sh, -ec]
          args:
            - |
              put() { install -D -m 600 "$1" "$2.new" && mv -f "$2.new" "$2"; }
              # Kubernetes lets the group read a volume, and a node refuses such keys.
              for key in /data/*.key; do [ ! -e "$key" ] || put "$key" "$key"; done
              put /keys/world.key /data/world.key
              put /keys/authority.crt /data/certs/authority.crt
              put /keys/$(POD).key /data/certs/$(POD).key
              put /keys/$(POD).crt /data/certs/$(POD).crt
      containers:
        - name: node
          image: "registry.example/bluemarble:0.5.0"
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          envFrom: [{ secretRef: { name: bluemarble-env, optional: true } }]
          args: ["up", "--data", "/data", "--topology", "/topology/topology.json", "--only", "$(POD)", "--service"]
          ports:
            - { name: http, containerPort: 7400 }
            - { name: nodes, containerPort: 7450 }
            - { name: operators, containerPort: 7399 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2 }
          # The supervisor restarts its node by itself, so these two watch only the supervisor.
          startupProbe: { tcpSocket: { port: operators }, periodSeconds: 2, failureThreshold: 300 }
          livenessProbe: { tcpSocket: { port: operators }, periodSeconds: 10, failureThreshold: 3 }
          resources: { requests: { cpu: 500m, memory: 512Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: topology, mountPath: /topology }]
        - name: renewals
          image: "registry.example/bluemarble:0.5.0"
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          resources: { requests: { cpu: 5m, memory: 8Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: keys, mountPath: /keys }]
          command: [sh, -ec]
          args:
            - |
              put() { install -D -m 600 "$1" "$2.new" && mv -f "$2.new" "$2"; }
              renew() { cmp -s "$1" "$2" || put "$1" "$2" || true; }
              trap 'exit 0' TERM
              while sleep 5; do
                renew /keys/authority.crt /data/certs/authority.crt
                renew /keys/$(POD).key /data/certs/$(POD).key
                renew /keys/$(POD).crt /data/certs/$(POD).crt
              done
      volumes:
        - { name: topology, configMap: { name: bluemarble-topology } }
        - { name: keys, secret: { secretName: bluemarble-keys } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 20Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: global }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: bluemarble, kind: global } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: region }
spec:
  serviceName: bluemarble
  # The topology has this number, too.
  replicas: 4
  # The first start needs most nodes at once. Updates replace one pod at a time, and let the world settle in between.
  podManagementPolicy: Parallel
  minReadySeconds: 15
  selector: { matchLabels: { app: bluemarble, kind: region } }
  template:
    metadata: { labels: { app: bluemarble, kind: region, serves: players } }
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { app: bluemarble, kind: region } }
      initContainers:
        - name: keys
          image: "registry.example/bluemarble:0.5.0"
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          resources: { requests: { cpu: 5m, memory: 8Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: keys, mountPath: /keys }, { name: players, mountPath: /players }]
          command: [sh, -ec]
          args:
            - |
              put() { install -D -m 600 "$1" "$2.new" && mv -f "$2.new" "$2"; }
              # Kubernetes lets the group read a volume, and a node refuses such keys.
              for key in /data/*.key; do [ ! -e "$key" ] || put "$key" "$key"; done
              put /keys/world.key /data/world.key
              put /keys/authority.crt /data/certs/authority.crt
              put /keys/$(POD).key /data/certs/$(POD).key
              put /keys/$(POD).crt /data/certs/$(POD).crt
              put /players/tls.key /data/certs/players.key
              put /players/tls.crt /data/certs/players.crt
      containers:
        - name: node
          image: "registry.example/bluemarble:0.5.0"
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          envFrom: [{ secretRef: { name: bluemarble-env, optional: true } }]
          args: ["up", "--data", "/data", "--topology", "/topology/topology.json", "--only", "$(POD)", "--service", "--players-port", "7480"]
          ports:
            - { name: http, containerPort: 7400 }
            - { name: players, containerPort: 7480 }
            - { name: nodes, containerPort: 7450 }
            - { name: operators, containerPort: 7399 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2 }
          # The supervisor restarts its node by itself, so these two watch only the supervisor.
          startupProbe: { tcpSocket: { port: operators }, periodSeconds: 2, failureThreshold: 300 }
          livenessProbe: { tcpSocket: { port: operators }, periodSeconds: 10, failureThreshold: 3 }
          resources: { requests: { cpu: 500m, memory: 512Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: topology, mountPath: /topology }]
        - name: renewals
          image: "registry.example/bluemarble:0.5.0"
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          resources: { requests: { cpu: 5m, memory: 8Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: keys, mountPath: /keys }, { name: players, mountPath: /players }]
          command: [sh, -ec]
          args:
            - |
              put() { install -D -m 600 "$1" "$2.new" && mv -f "$2.new" "$2"; }
              renew() { cmp -s "$1" "$2" || put "$1" "$2" || true; }
              trap 'exit 0' TERM
              while sleep 5; do
                renew /keys/authority.crt /data/certs/authority.crt
                renew /keys/$(POD).key /data/certs/$(POD).key
                renew /keys/$(POD).crt /data/certs/$(POD).crt
                renew /players/tls.key /data/certs/players.key
                renew /players/tls.crt /data/certs/players.crt
              done
      volumes:
        - { name: topology, configMap: { name: bluemarble-topology } }
        - { name: keys, secret: { secretName: bluemarble-keys } }
        - { name: players, secret: { secretName: bluemarble-players } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 20Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: region }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: bluemarble, kind: region } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: gateway }
spec:
  serviceName: bluemarble
  # Each gateway adds itself when it starts, and drains itself on SIGTERM.
  replicas: 0
  # The first start needs most nodes at once. Updates replace one pod at a time, and let the world settle in between.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector: { matchLabels: { app: bluemarble, kind: gateway } }
  template:
    metadata: { labels: { app: bluemarble, kind: gateway, serves: players } }
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      initContainers:
        - name: keys
          image: "registry.example/bluemarble:0.5.0"
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          resources: { requests: { cpu: 5m, memory: 8Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: keys, mountPath: /keys }, { name: players, mountPath: /players }]
          command: [sh, -ec]
          args:
            - |
              put() { install -D -m 600 "$1" "$2.new" && mv -f "$2.new" "$2"; }
              # Kubernetes lets the group read a volume, and a node refuses such keys.
              for key in /data/*.key; do [ ! -e "$key" ] || put "$key" "$key"; done
              put /keys/gateway.key /data/world.key
              put /keys/authority.crt /data/certs/authority.crt
              put /keys/$(POD).key /data/certs/$(POD).key
              put /keys/$(POD).crt /data/certs/$(POD).crt
              put /players/tls.key /data/certs/players.key
              put /players/tls.crt /data/certs/players.crt
      containers:
        - name: node
          image: "registry.example/bluemarble:0.5.0"
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          envFrom: [{ secretRef: { name: bluemarble-env, optional: true } }]
          args: ["up", "--data", "/data", "--join", "global-0.bluemarble,global-1.bluemarble,global-2.bluemarble", "--gateway", "$(POD)@$(POD).bluemarble", "--players-port", "7480"]
          ports:
            - { name: http, containerPort: 7400 }
            - { name: players, containerPort: 7480 }
            - { name: nodes, containerPort: 7450 }
            - { name: operators, containerPort: 7399 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2 }
          # The supervisor restarts its node by itself, so these two watch only the supervisor.
          startupProbe: { tcpSocket: { port: operators }, periodSeconds: 2, failureThreshold: 300 }
          livenessProbe: { tcpSocket: { port: operators }, periodSeconds: 10, failureThreshold: 3 }
          resources: { requests: { cpu: 500m, memory: 512Mi } }
          volumeMounts: [{ name: data, mountPath: /data }]
        - name: renewals
          image: "registry.example/bluemarble:0.5.0"
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          resources: { requests: { cpu: 5m, memory: 8Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: keys, mountPath: /keys }, { name: players, mountPath: /players }]
          command: [sh, -ec]
          args:
            - |
              put() { install -D -m 600 "$1" "$2.new" && mv -f "$2.new" "$2"; }
              renew() { cmp -s "$1" "$2" || put "$1" "$2" || true; }
              trap 'exit 0' TERM
              while sleep 5; do
                renew /keys/authority.crt /data/certs/authority.crt
                renew /keys/$(POD).key /data/certs/$(POD).key
                renew /keys/$(POD).crt /data/certs/$(POD).crt
                renew /players/tls.key /data/certs/players.key
                renew /players/tls.crt /data/certs/players.crt
              done
      volumes:
        - { name: data, emptyDir: {} }
        - { name: keys, secret: { secretName: bluemarble-keys } }
        - { name: players, secret: { secretName: bluemarble-players } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: gateway }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: bluemarble, kind: gateway } }
