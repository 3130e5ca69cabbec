// The files in `deploy/` say the same of the world as its topology does: names, addresses, ports and keys.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { parseAllDocuments } from 'yaml';

import { CERTS_FOLDER } from '../src/adapters/node/keys/certificates.ts';
import { kubernetesManifest } from '../src/host/deploy/kubernetes.ts';
import { nginxLocations } from '../src/host/deploy/nginx.ts';
import { topologyFaults } from '../src/host/core/topology-file.ts';
import { withChange } from '../src/services/changes/changes.ts';
import { OPERATOR_PORT, parseTopology, seedTopology } from '../src/services/topology/topology.ts';
import { wordsAfter } from './support/pods.ts';

/** Of containers. */
const PLAYERS_PORT = 7_480;
const FOLDER = join(import.meta.dirname, '../deploy');
const read = (name: string): string => readFileSync(join(FOLDER, name), 'utf8');
const IMAGE = `bluemarble:${JSON.parse(read('../package.json')).version}`;
const topology = parseTopology(JSON.parse(read('topology.json')));
/** Documents of any shape: a test that expects another one fails. */
// oxlint-disable-next-line typescript/no-explicit-any
const documentsIn = (name: string): any[] => parseAllDocuments(read(name), { merge: true }).map((each) => each.toJS());

test('the topology for containers is that of the default world, with a machine for each node', () => {
  assert.deepEqual(topologyFaults(join(FOLDER, 'topology.json'), []), []);
  const seed = seedTopology({ world: 'my-world' });
  assert.deepEqual(
    topology.nodes.map(({ id, kind }) => [id, kind]),
    seed.nodes.map(({ id, kind }) => [id, kind]),
  );
  assert.deepEqual(
    topology.regions.map(({ name, copies }) => [name, copies]),
    seed.regions.map(({ name, copies }) => [name, copies]),
  );
  assert.equal(new Set(topology.nodes.map(({ host }) => host)).size, topology.nodes.length);
});

test('compose starts each node under the name that the others call it by, with the keys that are made for it', () => {
  const [{ services }] = documentsIn('compose.yaml');
  assert.deepEqual(
    Object.keys(services),
    topology.nodes.map(({ name }) => name),
  );
  for (const { name, host, kind } of topology.nodes) {
    const service = services[name];
    const players = kind === 'region' ? ` --players-port ${PLAYERS_PORT}` : '';
    assert.equal(service.command, `up --data /data --topology /topology.json --only ${name} --service${players}`);
    assert.deepEqual(service.networks.default.aliases, [host]);
    assert.deepEqual(service.volumes, ['./topology.json:/topology.json:ro', `./keys/${host}:/data`]);
    assert.equal(service.image, IMAGE);
    assert.equal(service.restart, 'unless-stopped', 'Docker starts it again after its own restart');
    assert.equal(
      service.ports?.join().endsWith(`:${PLAYERS_PORT}`),
      kind === 'region' ? true : undefined,
      'nothing else is public',
    );
  }
});

test('Kubernetes has a pod for each node, one of which at most is away at a time', () => {
  const documents = documentsIn('kubernetes.yaml');
  const ofKind = (kind: string) => documents.filter((each) => each.kind === kind);
  const sets = ofKind('StatefulSet');
  const pods = sets.flatMap(({ metadata, spec }) =>
    Array.from({ length: spec.replicas }, (_, at) => ({
      name: `${metadata.name}-${at}`,
      host: `${metadata.name}-${at}.${spec.serviceName}`,
    })),
  );
  assert.deepEqual(
    pods,
    topology.nodes.map(({ name, host }) => ({ name, host })),
  );
  const headless = ofKind('Service').find(({ spec }) => spec.clusterIP === 'None');
  assert.ok(headless.spec.publishNotReadyAddresses);
  for (const { metadata, spec } of sets.filter((set) => set.metadata.name !== 'gateway')) {
    const labels = { app: spec.template.metadata.labels.app, kind: spec.template.metadata.labels.kind };
    const [container] = spec.template.spec.containers;
    const ports = container.ports.map(({ containerPort }: { containerPort: number }) => containerPort);
    const isRegion = metadata.name === 'region';
    const players = isRegion ? [PLAYERS_PORT] : [];
    const known = topology.nodes.flatMap(({ httpPort, peerPort }) => [httpPort, peerPort]);
    assert.deepEqual(new Set(ports), new Set([...known, OPERATOR_PORT, ...players]));
    assert.equal(headless.metadata.name, spec.serviceName);
    assert.deepEqual(container.args, [
      'up',
      '--data',
      '/data',
      '--topology',
      '/topology/topology.json',
      '--only',
      '$(POD)',
      '--service',
      ...(isRegion ? ['--players-port', `${PLAYERS_PORT}`] : []),
    ]);
    const budget = ofKind('PodDisruptionBudget').find((each) => each.metadata.name === metadata.name);
    assert.equal(budget.spec.maxUnavailable, 1);
    const [apart] = spec.template.spec.affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution;
    for (const { matchLabels } of [spec.selector, budget.spec.selector, apart.labelSelector])
      assert.deepEqual(matchLabels, labels);
  }
});

test('a gateway of Kubernetes has a certificate, joins nodes of the world, and gets the ports that its pod opens', () => {
  const { spec } = documentsIn('kubernetes.yaml').find(
    ({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === 'gateway',
  );
  assert.equal(spec.replicas, 0, 'the first gateway changes the topology, so the operator must ask for it');
  const [{ args, ports }] = spec.template.spec.containers;
  const option = (flag: string): string => args[args.indexOf(flag) + 1];
  const added = wordsAfter('npx bluemarble world certs').at(-1)?.split(',') ?? [];
  const pods = Array.from({ length: 32 }, (_, at) => `gateway-${at}`);
  assert.deepEqual(
    added,
    pods.map((pod) => option('--gateway').replaceAll('$(POD)', pod)),
  );
  const hosts = topology.nodes.map(({ host }) => host);
  for (const host of option('--join').split(',')) assert.ok(hosts.includes(host), host);

  const [name = '', host = ''] = added[0]?.split('@') ?? [];
  assert.equal(host, `${name}.${spec.serviceName}`);
  const unset = { site: null, httpPort: null, peerPort: null, url: null, playersMax: null };
  const request = { kind: 'add-nodes', nodes: [name], role: 'gateway', host, joins: [], ...unset } as const;
  const grown = withChange(topology, request, { running: [] });
  assert.ok(typeof grown !== 'string', String(grown));
  const { httpPort, peerPort } = grown.nodes.at(-1) ?? {};
  assert.deepEqual(ports, [
    { name: 'http', containerPort: httpPort },
    { name: 'players', containerPort: Number(option('--players-port')) },
    { name: 'nodes', containerPort: peerPort },
    { name: 'operators', containerPort: OPERATOR_PORT },
  ]);
});

test('the load balancer picks region nodes and gateways, the headless service all pods, and each budget its own', () => {
  const documents = documentsIn('kubernetes.yaml');
  const sets = documents.filter(({ kind }) => kind === 'StatefulSet');
  const pickedBy = (selector: object): readonly string[] =>
    sets
      .filter(({ spec }) => Object.entries(selector).every(([key, is]) => spec.template.metadata.labels[key] === is))
      .map(({ metadata }) => metadata.name);
  const [headless, balancer] = documents.filter(({ kind }) => kind === 'Service');
  assert.deepEqual(pickedBy(headless.spec.selector), ['global', 'region', 'gateway']);
  assert.deepEqual(pickedBy(balancer.spec.selector), ['region', 'gateway']);
  for (const { metadata, spec } of documents.filter(({ kind }) => kind !== 'Service'))
    assert.deepEqual(pickedBy(spec.selector.matchLabels), [metadata.name]);
});

test('Kubernetes runs the image of this version, which the commands at the top build', () => {
  const pods = documentsIn('kubernetes.yaml').flatMap(({ spec }) => spec.template?.spec ?? []);
  const images = pods.flatMap((pod) => [...pod.initContainers, ...pod.containers]).map(({ image }) => image);
  assert.deepEqual(new Set(images), new Set([`registry.example/${IMAGE}`]));
  for (const name of ['kubernetes.yaml', 'compose.yaml', 'Dockerfile'])
    assert.ok(read(name).includes(`${IMAGE} -f `), name);
  assert.match(read('kubernetes.yaml'), /Kubernetes 1\.25 or later/);
});

test("Kubernetes serves players at port 443, and copies their certificate into each region node's folder", () => {
  const documents = documentsIn('kubernetes.yaml');
  const { ports } = documents.find(({ spec }) => spec.type === 'LoadBalancer').spec;
  assert.deepEqual(ports, [{ name: 'players', port: 443, targetPort: 'players' }]);
  const pod = documents.find(({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === 'region').spec.template
    .spec;
  const isPlayers = ({ name }: { name: string }): boolean => name === 'players';
  const { mountPath } = pod.initContainers[0].volumeMounts.find(isPlayers);
  for (const end of ['crt', 'key']) {
    assert.ok(
      pod.initContainers[0].args[0].includes(`put ${mountPath}/tls.${end} /data/${CERTS_FOLDER}/players.${end}`),
    );
  }
  assert.ok(read('kubernetes.yaml').includes(`create secret tls ${pod.volumes.find(isPlayers).secret.secretName} `));
});

test("the manifest and the manual's nginx block are those of `bluemarble world deploy`", () => {
  assert.equal(read('kubernetes.yaml'), kubernetesManifest({ topology, image: `registry.example/${IMAGE}` }));
  assert.ok(read('../docs/operate/security.md').includes(nginxLocations('127.0.0.1:7408')));
});

test("no pod runs as root, and no node's container sees the keys of other nodes", () => {
  for (const pod of documentsIn('kubernetes.yaml').flatMap(({ spec }) => spec.template?.spec ?? [])) {
    assert.equal(pod.securityContext.runAsNonRoot, true);
    assert.match(read('Dockerfile'), new RegExp(`^USER ${pod.securityContext.runAsUser}:`, 'm'));
    assert.doesNotMatch(JSON.stringify(pod.containers[0].volumeMounts), /keys/);
  }
});

test('systemd starts a machine again after every failure, also one that only a change or the next seconds mend', () => {
  const unit = read('bluemarble.service');
  assert.match(unit, /^ExecStart=.* --service /m);
  assert.match(unit, /^Restart=on-failure$/m);
  assert.match(unit, /^StartLimitIntervalSec=0$/m);
  assert.match(unit, /^OOMPolicy=continue$/m);
  assert.doesNotMatch(unit, /^RestartPreventExitStatus=/m);
});

const hasSystemd = spawnSync('systemd-analyze', ['--version']).status === 0;

test('systemd finds no fault with the unit', { skip: !hasSystemd && 'there is no systemd here' }, () => {
  const { status, stderr } = spawnSync('systemd-analyze', ['verify', join(FOLDER, 'bluemarble.service')], {
    encoding: 'utf8',
  });
  assert.equal(status, 0, stderr);
});
