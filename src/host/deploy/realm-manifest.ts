// Writes the Kubernetes manifest of one further realm: its pods, its load balancer, and the job that adds it.
//
// A new pod's certificate can't add a node that stores data. So the job does that, with the operator's certificate.
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import { joinWords, type ManifestFacts, nodeWords, playersService } from './kubernetes.ts';
import { CONTAINER_RIGHTS, HTTP_PORT, PEER_PORT, POD_RIGHTS, statefulSet } from './pods.ts';
import { OUT } from './project.ts';

export const OPERATOR_SECRET = 'bluemarble-operator';
const PODS = 3;
const AGAIN_S = 5;
/** A job can't be changed, so a finished one makes room for the next image's. */
const KEEP_JOB_S = 600;

export interface RealmFacts extends ManifestFacts {
  readonly name: string;
  /** Players call the first realm by this name, and each further one at a subdomain. */
  readonly domain: string;
}

export function realmFile(realm: string): string {
  return `realm-${realm}.yaml`;
}

/** This file has the realm's secrets. */
export function realmKeysFile(realm: string): string {
  return `keys/realms/${realmFile(realm)}`;
}

export function realmNodes(realm: string): readonly Pick<NodePlan, 'name' | 'host'>[] {
  return Array.from({ length: PODS }, (_, at) => ({ name: `${realm}-${at}`, host: `${realm}-${at}.bluemarble` }));
}

/** Returns what the operator does next. */
export function realmSteps({ name, domain }: RealmFacts): readonly string[] {
  return [
    `Next, run \`npx bluemarble test --twin\`, and then \`kubectl apply -f ${OUT}/${realmKeysFile(name)} -f ${OUT}/${realmFile(name)}\`.`,
    `Point ${name}.${domain} at the service players-${name}. The secret bluemarble-players must cover that name too.`,
  ];
}

export function realmManifest(facts: RealmFacts): string {
  const { name, domain, image, topology, backup } = facts;
  const head = `# Adds the realm ${name} to ${topology.world}, on ${PODS} machines. Apply it in the namespace of kubernetes.yaml.
# In this folder:
#
#   kubectl apply -f ${realmKeysFile(name)} -f ${realmFile(name)}
#   kubectl wait --for=condition=complete --timeout=15m job/add-${name}
#
# - Point ${name}.${domain} at the service players-${name}. The secret bluemarble-players must cover that name too.
# - To renew the certificates, repeat \`world deploy kubernetes --realm ${name}\`, and apply both files again.
# - Before you delete it, merge the realm and drain its nodes.
`;
  const words = backup === undefined ? joinWords(topology) : nodeWords(facts);
  return [
    head + playersService(`players-${name}`, `kind: realm-${name}`),
    statefulSet({ name, replicas: PODS, words, isRealm: true }, image),
    job(facts),
  ].join('---\n');
}

function job(facts: RealmFacts): string {
  const { name, image } = facts;
  return `apiVersion: batch/v1
kind: Job
metadata: { name: add-${name} }
spec:
  # Each step is safe to repeat.
  backoffLimit: 20
  ttlSecondsAfterFinished: ${KEEP_JOB_S}
  template:
    spec:
      restartPolicy: Never
      ${POD_RIGHTS}
      containers:
        - name: add
          image: ${JSON.stringify(image)}
          ${CONTAINER_RIGHTS}
          resources: { requests: { cpu: 100m, memory: 128Mi } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: operator, mountPath: /operator }
            - { name: topology, mountPath: /topology }
          command: [sh, -ec]
          args:
            - |
              ${jobLines(facts).join('\n              ')}
      volumes:
        - { name: data, emptyDir: {} }
        - { name: operator, secret: { secretName: ${OPERATOR_SECRET} } }
        - { name: topology, configMap: { name: bluemarble-topology } }
`;
}

function jobLines({ name, domain, topology }: RealmFacts): readonly string[] {
  const place = `--kind combined --site ${name} --http-port ${HTTP_PORT} --peer-port ${PEER_PORT}`;
  return [
    'install -D -m 600 -t /data/certs /operator/authority.crt /operator/operator.crt /operator/operator.key',
    'install -m 600 /topology/topology.json /data/topology.json',
    '# The world may be starting, or restoring itself.',
    `run() { until bluemarble "$@" --data /data; do sleep ${AGAIN_S}; done; }`,
    '# Each realm sends players to the others by these addresses.',
    ...firstGateways(topology).map((node) => `run node set ${node} --url wss://${domain}`),
    ...realmNodes(name).flatMap((node) => [
      `run node add ${node.name} --host ${node.host} ${place} --no-wait`,
      `run node set ${node.name} --url wss://${name}.${domain}`,
    ]),
    `run realm add ${name} ${realmNodes(name).map((node) => node.name)}`,
  ];
}

function firstGateways({ nodes }: Topology): readonly string[] {
  return nodes.filter(({ kind }) => kind === 'region').map(({ name }) => name);
}
