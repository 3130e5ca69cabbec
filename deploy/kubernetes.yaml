# The default world on Kubernetes, each node in a pod that is a machine of its own.
# For more players, raise `replicas` of the StatefulSet `gateway`.
# It needs Kubernetes 1.25 or later: earlier releases may ignore `minReadySeconds`, and then restart nodes too fast.
#
# Replace registry.example with your own registry, here and below. Then, in this folder:
#
#   docker build -t registry.example/bluemarble:0.2.0 -f Dockerfile ..
#   docker push registry.example/bluemarble:0.2.0
#   bluemarble certs --topology topology.json \
#     --add $(seq 0 31 | sed 's/.*/gateway-&@gateway-&.bluemarble/' | paste -s -d , -)
#   kubectl create configmap bluemarble-topology --from-file=topology.json
#   kubectl create secret generic bluemarble-keys --from-file=keys/world.key --from-file=keys/authority.crt \
#     --from-file=keys/gateway.key $(printf -- '--from-file=%s ' keys/*.bluemarble/certs/*-[0-9]*)
#   kubectl create secret tls bluemarble-players --cert fullchain.pem --key privkey.pem
#   kubectl apply -f kubernetes.yaml
#
# The last secret is the certificate for the name that players call: wss://NAME/v1/ws. Nodes use a renewed one
# without a restart. Give each build its own tag, so that a pod that restarts keeps its version.
#
# A node reaches another by `global-0.bluemarble`, so that all of it lives in one namespace.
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
# Where players come in: any region node or gateway serves any region.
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
  replicas: 5
  # The first start needs most nodes at once; later ones go one by one, the highest number first.
  podManagementPolicy: Parallel
  # Witnesses trust a node again some five seconds after it is ready: the next one waits for that.
  minReadySeconds: 15
  selector: { matchLabels: { app: bluemarble, kind: global } }
  template:
    metadata: { labels: { app: bluemarble, kind: global } }
    spec:
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { app: bluemarble, kind: global } }
      initContainers:
        # A key that others can read is refused, and volumes of secrets are links.
        - name: keys
          image: registry.example/bluemarble:0.2.0
          command: [sh, -ec]
          args:
            - |
              mkdir -p /data/certs
              cp -L /keys/world.key /data/
              cp -L /keys/authority.crt /keys/$(POD).crt /keys/$(POD).key /data/certs/
              chmod 600 /data/world.key /data/certs/$(POD).key
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          volumeMounts: [{ name: data, mountPath: /data }, { name: keys, mountPath: /keys }]
      containers:
        - name: node
          image: registry.example/bluemarble:0.2.0
          args: [up, --data, /data, --topology, /topology/topology.json, --only, $(POD)]
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          ports:
            - { name: http, containerPort: 7400 }
            - { name: nodes, containerPort: 7450 }
            - { name: operators, containerPort: 7399 }
          # Not ready: it has no leader or reaches none. That passes, and starting it again would not help.
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2 }
          # The supervisor starts its node again by itself: what must live is the supervisor.
          livenessProbe: { tcpSocket: { port: operators }, initialDelaySeconds: 30, periodSeconds: 10, failureThreshold: 3 }
          resources: { requests: { cpu: 500m, memory: 512Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: topology, mountPath: /topology }]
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
  replicas: 4
  # The first start needs most nodes at once; later ones go one by one, the highest number first.
  podManagementPolicy: Parallel
  # Witnesses trust a node again some five seconds after it is ready: the next one waits for that.
  minReadySeconds: 15
  selector: { matchLabels: { app: bluemarble, kind: region } }
  template:
    metadata: { labels: { app: bluemarble, kind: region, serves: players } }
    spec:
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { app: bluemarble, kind: region } }
      initContainers:
        # A key that others can read is refused, and volumes of secrets are links.
        - name: keys
          image: registry.example/bluemarble:0.2.0
          command: [sh, -ec]
          args:
            - |
              mkdir -p /data/certs
              cp -L /keys/world.key /data/
              cp -L /keys/authority.crt /keys/$(POD).crt /keys/$(POD).key /data/certs/
              chmod 600 /data/world.key /data/certs/$(POD).key
              # Links follow the secret when it is renewed.
              ln -sf /players/tls.crt /data/certs/players.crt
              ln -sf /players/tls.key /data/certs/players.key
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          volumeMounts: [{ name: data, mountPath: /data }, { name: keys, mountPath: /keys }]
      containers:
        - name: node
          image: registry.example/bluemarble:0.2.0
          args: [up, --data, /data, --topology, /topology/topology.json, --only, $(POD), --players-port, '7480']
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          ports:
            - { name: http, containerPort: 7400 }
            - { name: players, containerPort: 7480 }
            - { name: nodes, containerPort: 7450 }
            - { name: operators, containerPort: 7399 }
          # Not ready: it has no leader or reaches none. That passes, and starting it again would not help.
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2 }
          # The supervisor starts its node again by itself: what must live is the supervisor.
          livenessProbe: { tcpSocket: { port: operators }, initialDelaySeconds: 30, periodSeconds: 10, failureThreshold: 3 }
          resources: { requests: { cpu: 500m, memory: 512Mi } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: topology, mountPath: /topology }
            - { name: players, mountPath: /players, readOnly: true }
      volumes:
        - { name: topology, configMap: { name: bluemarble-topology } }
        - { name: keys, secret: { secretName: bluemarble-keys } }
        # 256 is mode 0400: only the owner reads the key.
        - { name: players, secret: { secretName: bluemarble-players, defaultMode: 256 } }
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
# Each gateway adds itself to the world when it starts, and drains itself on SIGTERM.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: gateway }
spec:
  serviceName: bluemarble
  # Change this, and apply the file again. The command `certs` above allows up to 32.
  replicas: 0
  podManagementPolicy: Parallel
  # In a rolling update, the players of one gateway reconnect before the next one leaves.
  minReadySeconds: 5
  selector: { matchLabels: { app: bluemarble, kind: gateway } }
  template:
    metadata: { labels: { app: bluemarble, kind: gateway, serves: players } }
    spec:
      terminationGracePeriodSeconds: 30
      initContainers:
        # A key that others can read is refused, and volumes of secrets are links.
        - name: keys
          image: registry.example/bluemarble:0.2.0
          command: [sh, -ec]
          args:
            - |
              mkdir -p /data/certs
              cp -L /keys/gateway.key /data/world.key
              cp -L /keys/authority.crt /keys/$(POD).crt /keys/$(POD).key /data/certs/
              chmod 600 /data/world.key /data/certs/$(POD).key
              # Links follow the secret when it is renewed.
              ln -sf /players/tls.crt /data/certs/players.crt
              ln -sf /players/tls.key /data/certs/players.key
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          volumeMounts: [{ name: data, mountPath: /data }, { name: keys, mountPath: /keys }]
      containers:
        - name: node
          image: registry.example/bluemarble:0.2.0
          args:
            - up
            - --data
            - /data
            - --join
            - global-0.bluemarble,global-1.bluemarble,global-2.bluemarble
            - --gateway
            - $(POD)@$(POD).bluemarble
            - --players-port
            - '7480'
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          ports:
            - { name: http, containerPort: 7400 }
            - { name: players, containerPort: 7480 }
            - { name: nodes, containerPort: 7450 }
            - { name: operators, containerPort: 7399 }
          # A gateway isn't ready before it has joined, nor while it's draining.
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2 }
          # The supervisor opens its port once it has joined, and waits for the world until then.
          startupProbe: { tcpSocket: { port: operators }, periodSeconds: 2, failureThreshold: 300 }
          livenessProbe: { tcpSocket: { port: operators }, periodSeconds: 10, failureThreshold: 3 }
          resources: { requests: { cpu: 500m, memory: 512Mi } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: players, mountPath: /players, readOnly: true }]
      volumes:
        # A gateway stores nothing that must last. It fetches the map and your features from the world.
        - { name: data, emptyDir: {} }
        - { name: keys, secret: { secretName: bluemarble-keys } }
        - { name: players, secret: { secretName: bluemarble-players, defaultMode: 256 } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: gateway }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: bluemarble, kind: gateway } }
