// Writes one StatefulSet of the Kubernetes manifest, with its disruption budget.
//
// The secret has the keys of all nodes, so a node's own container never mounts it. A second container copies the pod's
// own files out of it, at the start and whenever they change.
import { OPERATOR_PORT } from '../../services/topology/topology.ts';
import { IMAGE_USER } from './dockerfile.ts';
import { PLAYERS_PORT } from './project.ts';

export const HTTP_PORT = 7_400;
export const PEER_PORT = 7_450;
const RENEW_EVERY_S = 5;

/** With these lines, a pod meets the Pod Security level `restricted`. */
export const POD_RIGHTS: string = `automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: ${IMAGE_USER}
        runAsGroup: ${IMAGE_USER}
        fsGroup: ${IMAGE_USER}
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }`;
export const CONTAINER_RIGHTS = 'securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }';

export interface PodSet {
  /** It is `node`, `global`, `region`, `gateway`, or the name of a realm. */
  readonly name: string;
  readonly replicas: number;
  /** These options of `up` say which node the pod runs. */
  readonly words: readonly string[];
  /** A realm has its own load balancer, and a further secret with its certificates. */
  readonly isRealm?: boolean;
}

/** Returns the name of the secret with the certificates of a realm's pods. */
export function realmSecret(realm: string): string {
  return `bluemarble-keys-${realm}`;
}

export function statefulSet({ name, replicas, words, isRealm = false }: PodSet, image: string): string {
  const [isGateway, servesPlayers] = [name === 'gateway', name !== 'global'];
  const labels = `app: bluemarble, kind: ${isRealm ? `realm-${name}` : name}`;
  const args = ['up', '--data', '/data', ...words, ...(servesPlayers ? ['--players-port', `${PLAYERS_PORT}`] : [])];
  const { shared, atStart, whileRunning } = containerParts(image, isGateway, servesPlayers);
  const text = `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${isRealm ? JSON.stringify(name) : name} }
spec:
  serviceName: bluemarble
  # ${isGateway ? 'Each gateway adds itself when it starts, and drains itself on SIGTERM.' : 'The topology has this number, too.'}
  replicas: ${replicas}
  # The first start needs most nodes at once. Updates replace one pod at a time, and let the world settle in between.
  podManagementPolicy: Parallel
  minReadySeconds: ${isGateway ? 5 : 15}
  selector: { matchLabels: { ${labels} } }
  template:
    metadata: { labels: { ${labels}${servesPlayers && !isRealm ? ', serves: players' : ''} } }
    spec:
      terminationGracePeriodSeconds: 30
      ${POD_RIGHTS}
      ${isGateway ? '' : oneForEachMachine(labels)}
      initContainers:
        - name: keys
          ${atStart}
      containers:
        - name: node
          ${shared}
          envFrom: [{ secretRef: { name: bluemarble-env, optional: true } }]
          args: [${args.map((word) => JSON.stringify(word)).join(', ')}]
          ports:
            - { name: http, containerPort: ${HTTP_PORT} }
            ${servesPlayers ? `- { name: players, containerPort: ${PLAYERS_PORT} }` : ''}
            - { name: nodes, containerPort: ${PEER_PORT} }
            - { name: operators, containerPort: ${OPERATOR_PORT} }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2 }
          # The supervisor restarts its node by itself, so these two watch only the supervisor.
          startupProbe: { tcpSocket: { port: operators }, periodSeconds: 2, failureThreshold: 300 }
          livenessProbe: { tcpSocket: { port: operators }, periodSeconds: 10, failureThreshold: ${words.includes('--together') ? 12 : 3} }
          resources: { requests: { cpu: 500m, memory: 512Mi } }
          volumeMounts: ${mounts('data', ...(isGateway ? [] : ['topology']))}
        - name: renewals
          ${whileRunning}
      volumes:
        - ${isGateway ? '{ name: data, emptyDir: {} }' : '{ name: topology, configMap: { name: bluemarble-topology } }'}
        - { name: keys, ${isRealm ? realmKeys(name) : 'secret: { secretName: bluemarble-keys }'} }
        ${servesPlayers ? '- { name: players, secret: { secretName: bluemarble-players } }' : ''}
  ${isGateway ? '' : VOLUME_CLAIM}
---
${disruptionBudget(isRealm ? `realm-${name}` : name, labels)}`;
  return text.replaceAll(/^ +\n/gm, '');
}

/** Returns the lines that all containers share, and the two containers that copy keys. */
function containerParts(
  image: string,
  isGateway: boolean,
  servesPlayers: boolean,
): Readonly<Record<'shared' | 'atStart' | 'whileRunning', string>> {
  const shared = `image: ${JSON.stringify(image)}
          ${CONTAINER_RIGHTS}
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]`;
  const copier = (...lines: readonly string[]): string => `${shared}
          resources: { requests: { cpu: 5m, memory: 8Mi } }
          volumeMounts: ${mounts('data', 'keys', ...(servesPlayers ? ['players'] : []))}
          command: [sh, -ec]
          args:
            - |
              put() { install -D -m 600 "$1" "$2.new" && mv -f "$2.new" "$2"; }
              ${lines.join('\n              ')}`;
  const copies = certificates(servesPlayers);
  const atStart = copier(
    '# Kubernetes lets the group read a volume, and a node refuses such keys.',
    'for key in /data/*.key; do [ ! -e "$key" ] || put "$key" "$key"; done',
    `put /keys/${isGateway ? 'gateway' : 'world'}.key /data/world.key`,
    ...copies.map((files) => `put ${files}`),
  );
  const whileRunning = copier(
    'renew() { cmp -s "$1" "$2" || put "$1" "$2" || true; }',
    "trap 'exit 0' TERM",
    `while sleep ${RENEW_EVERY_S}; do`,
    ...copies.map((files) => `  renew ${files}`),
    'done',
  );
  return { shared, atStart, whileRunning };
}

function realmKeys(realm: string): string {
  return `projected: { sources: [{ secret: { name: bluemarble-keys } }, { secret: { name: ${realmSecret(realm)} } }] }`;
}

function disruptionBudget(name: string, labels: string): string {
  return `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: ${name} }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { ${labels} } }
`;
}

const VOLUME_CLAIM = `volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 20Gi } } }`;

function oneForEachMachine(labels: string): string {
  return `affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { ${labels} } }`;
}

/** Each line names a file in a secret, and then its copy. */
function certificates(servesPlayers: boolean): readonly string[] {
  const own = ['authority.crt', '$(POD).key', '$(POD).crt'].map((file) => `/keys/${file} /data/certs/${file}`);
  const players = ['key', 'crt'].map((end) => `/players/tls.${end} /data/certs/players.${end}`);
  return servesPlayers ? [...own, ...players] : own;
}

function mounts(...volumes: readonly string[]): string {
  return `[${volumes.map((name) => `{ name: ${name}, mountPath: /${name} }`).join(', ')}]`;
}
