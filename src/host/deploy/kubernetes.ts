// Writes the Kubernetes manifest of a game, and the topology that fits it. Each node is a pod, and a machine of its own.
import { BACKUP_KEY } from '../../adapters/buckets/backup-key.ts';
import { hasOnlyCopy } from '../../services/topology/one-copy.ts';
import { type NodePlan, OPERATOR_PORT, type Topology } from '../../services/topology/topology.ts';
import { FOUND_FILE } from '../backup/empty-machine.ts';
import { count } from '../core/lines.ts';
import { HTTP_PORT, PEER_PORT, type PodSet, statefulSet } from './pods.ts';
import { CONSOLE_PORT, consoleWords } from './project.ts';

/** The manifest's `world certs` command makes certificates for so many gateways. */
const GATEWAYS_MAX = 32;

/** The command prints this for a world on one node, and the manifest begins with it. */
export const ONE_POD = 'This world has one pod, and so one copy. A damaged or lost volume needs the backup.';

export interface ManifestFacts {
  /** `podTopology` returns it. */
  readonly topology: Topology;
  readonly image: string;
  /** It is absent for a world with only stock features. */
  readonly worldFile?: string | undefined;
  /** The world backs up to this address, and an empty cluster restores from it. */
  readonly backup?: string | undefined;
  /** The name at which staff open the console. */
  readonly console?: string | undefined;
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
  const { topology, image } = facts;
  const sets = [...Map.groupBy(topology.nodes, setOf)].map(([name, { length }]): PodSet => {
    const staff = name === 'global' ? [] : consoleWords(facts.console, '0.0.0.0');
    return { name, replicas: length, words: [...nodeWords(facts), ...staff] };
  });
  const words = [...joinWords(topology), '--gateway', '$(POD)@$(POD).bluemarble'];
  const all = [...sets, { name: 'gateway', replicas: 0, words }];
  const machines = Math.max(...sets.map(({ replicas }) => replicas));
  const consoles = facts.console === undefined ? [] : [consoleService(facts.console, sets)];
  return [head(facts, machines), ...consoles, ...all.map((set) => statefulSet(set, image))].join('---\n');
}

/** Returns the options of `up` for a pod that stores data. */
export function nodeWords({ worldFile, backup }: ManifestFacts): readonly string[] {
  const code = worldFile === undefined ? [] : ['--world', worldFile];
  const restores = backup === undefined ? [] : ['--together', '--backup', backup];
  return [...code, '--topology', '/topology/topology.json', '--only', '$(POD)', '--service', ...restores];
}

export function joinWords({ nodes }: Topology): readonly string[] {
  const asked = nodes.slice(0, 3).map(({ host }) => host);
  return ['--join', asked.join()];
}

/** Returns a load balancer for the pods with these labels. */
export function playersService(name: string, labels: string): string {
  return `apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec:
  type: LoadBalancer
  # Nodes see the addresses of players, not those of other machines of the cluster.
  externalTrafficPolicy: Local
  selector: { app: bluemarble, ${labels} }
  ports: [{ name: players, port: 443, targetPort: players }]
`;
}

/** These pods have the whole key and the players' certificate. Each keeps its own sessions. */
function consoleService(name: string, sets: readonly PodSet[]): string {
  return `# Staff open the console at https://${name}. Point that name at this load balancer.
# The certificate in bluemarble-players must have that name, too.
apiVersion: v1
kind: Service
metadata: { name: console }
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  # A person who reaches another pod must sign in again.
  sessionAffinity: ClientIP
  selector: { app: bluemarble, kind: ${sets.find((set) => set.name !== 'global')?.name} }
  ports: [{ name: console, port: 443, targetPort: ${CONSOLE_PORT} }]
`;
}

function setOf({ kind, isCombined }: NodePlan): string {
  return isCombined === true ? 'node' : kind;
}

function head({ topology, image, backup }: ManifestFacts, machines: number): string {
  const first = topology.nodes[0]?.name;
  const bucketKey = `#   kubectl create secret generic bluemarble-env --from-env-file=keys/secrets.env\n`;
  const restoring = `# - Write AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and your other variables into keys/secrets.env. Git ignores that folder.
# - The backup is encrypted with a key that derives from keys/world.key, unless you add ${BACKUP_KEY}.
#   Save that file or key in your password manager, because nobody can restore without it.
# - Pods with empty volumes restore the world from its backup.
`;
  const founding = `# - Pods never found a world by themselves. To found one, run this once while they wait:
#
#   kubectl exec ${first} -c node -- touch /data/${FOUND_FILE}
#
`;
  // An example address would pass for this manifest's backup in `cluster-files.ts`.
  const noBackup =
    backup === undefined ? '# This file names no backup. Give `world deploy` a bucket with --backup.\n' : '';
  const oneCopy = hasOnlyCopy(topology) ? `# ${ONE_POD}\n${noBackup}` : '';
  return `# Runs ${topology.world} on Kubernetes 1.25 or later, with ${count(machines, 'machine')} or more. Give it a namespace of its own.
${oneCopy}# In this folder:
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
${backup === undefined ? '' : bucketKey}#   kubectl apply -f kubernetes.yaml
#   kubectl exec ${first} -c node -- bluemarble status --data /data
#
${backup === undefined ? '' : restoring}${founding}# - bluemarble-players has the certificate for the name that players call: wss://NAME/v1/ws.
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
${playersService('players', 'serves: players')}`;
}
