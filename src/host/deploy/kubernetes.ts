// Writes the Kubernetes manifest of a game, and the topology that fits it. Each node is a pod, and a machine of its own.
import { type NodePlan, OPERATOR_PORT, type Topology } from '../../services/topology/topology.ts';
import { HTTP_PORT, PEER_PORT, type PodSet, statefulSet } from './pods.ts';

/** The manifest's `world certs` command makes certificates for so many gateways. */
const GATEWAYS_MAX = 32;

export interface ManifestFacts {
  /** `podTopology` returns it. */
  readonly topology: Topology;
  readonly image: string;
  /** It is absent for a world with only stock features. */
  readonly worldFile?: string;
}

/** Gives each node the name, the address and the ports of its pod. */
export function podTopology(topology: Topology): Topology {
  const sets = Map.groupBy(topology.nodes, setOf);
  const nodes = topology.nodes.map((node) => {
    const name = `${setOf(node)}-${sets.get(setOf(node))?.indexOf(node)}`;
    return { ...node, name, host: `${name}.bluemarble`, peerPort: PEER_PORT, httpPort: HTTP_PORT };
  });
  return { ...topology, nodes };
}

export function kubernetesManifest(facts: ManifestFacts): string {
  const { topology, image, worldFile } = facts;
  const code = worldFile === undefined ? [] : ['--world', worldFile];
  const sets = [...Map.groupBy(topology.nodes, setOf)].map(([name, { length }]): PodSet => {
    return { name, replicas: length, words: [...code, '--topology', '/topology/topology.json', '--only', '$(POD)'] };
  });
  const asked = topology.nodes.slice(0, 3).map(({ host }) => host);
  const words = ['--join', asked.join(), '--gateway', '$(POD)@$(POD).bluemarble'];
  const all = [...sets, { name: 'gateway', replicas: 0, words }];
  const machines = Math.max(...sets.map(({ replicas }) => replicas));
  return [head(facts, machines), ...all.map((set) => statefulSet(set, image))].join('---\n');
}

function setOf({ kind, isCombined }: NodePlan): string {
  return isCombined === true ? 'node' : kind;
}

function head({ topology, image }: ManifestFacts, machines: number): string {
  return `# Runs ${topology.world} on Kubernetes 1.25 or later, with ${machines} machines or more. Give it a namespace of its own.
# In this folder:
#
#   docker build -t ${image} -f Dockerfile ..
#   docker push ${image}
#   npx bluemarble world certs --topology topology.json \\
#     --add $(seq 0 ${GATEWAYS_MAX - 1} | sed 's/.*/gateway-&@gateway-&.bluemarble/' | paste -s -d , -)
#   kubectl create secret generic bluemarble-keys --from-file=keys/world.key --from-file=keys/authority.crt \\
#     --from-file=keys/gateway.key $(printf -- '--from-file=%s ' keys/*.bluemarble/certs/*-[0-9]*) \\
#     --dry-run=client -o yaml | kubectl apply -f -
#   kubectl create secret tls bluemarble-players --cert fullchain.pem --key privkey.pem
#   kubectl create configmap bluemarble-topology --from-file=topology.json
#   kubectl apply -f kubernetes.yaml
#   kubectl exec ${topology.nodes[0]?.name} -c node -- bluemarble status --data /data
#
# - bluemarble-players has the certificate for the name that players call: wss://NAME/v1/ws.
# - To renew the nodes' certificates, repeat \`world certs\` and the command after it. Running pods follow both secrets.
# - Put your own secrets, such as AWS_SECRET_ACCESS_KEY, into the secret bluemarble-env.
# - Give each build its own tag, so that a pod that restarts keeps its version.
# - For more players, raise \`replicas\` of the StatefulSet \`gateway\`, up to ${GATEWAYS_MAX}.
apiVersion: v1
kind: Service
metadata: { name: bluemarble }
spec:
  clusterIP: None
  # Nodes look for each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: bluemarble }
  ports: [{ name: nodes, port: ${PEER_PORT} }, { name: operators, port: ${OPERATOR_PORT} }]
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
`;
}
