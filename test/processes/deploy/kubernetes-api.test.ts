// Gives all generated manifests to a real API server, with strict validation and the Pod Security level `restricted`.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { parseAllDocuments } from 'yaml';

import { startEtcd } from '../../../src/adapters/servers/etcd.ts';
import { findProgram, freePorts, makeServerFolder, startServer } from '../../../src/adapters/servers/server-process.ts';
import { deploy, linkedProject } from '../../support/deployed-project.ts';
import { openMachines, whyNoMachines } from '../../support/machines.ts';
import { PROGRAM } from '../../support/program.ts';
import { folderOf } from '../../support/real-world.ts';

const missing = ['kube-apiserver', 'kubectl', 'etcd'].find((name) => findProgram(name) === undefined);
const absent =
  process.env['REQUIRE_ENGINES'] === undefined &&
  missing &&
  `${missing} is not installed: conda-forge has kubernetes-server and kubernetes-client`;

/** Returns `kubectl` for a new API server on loopback. */
async function startApiServer(t: test.TestContext) {
  const stops: (() => Promise<void>)[] = [];
  t.after(async () => {
    for (const stop of stops.toReversed()) await stop();
  });
  const [folder, token, [port]] = [folderOf(t), randomUUID(), await freePorts(1)];
  makeServerFolder(folder);
  const etcd = await startEtcd(join(folder, 'etcd'), 1);
  stops.push(() => etcd.crash());
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2_048 });
  writeFileSync(join(folder, 'accounts.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  writeFileSync(join(folder, 'tokens.csv'), `${token},tester,1,system:masters\n`);
  const kubectl = (words: readonly string[], input?: string) => {
    const access = [`--server=https://127.0.0.1:${port}`, `--token=${token}`, '--certificate-authority=apiserver.crt'];
    const env = { ...process.env, HOME: folder, KUBECONFIG: '/dev/null' };
    return spawnSync('kubectl', [...access, ...words], { cwd: folder, env, input, encoding: 'utf8' });
  };
  const settings = {
    'etcd-servers': etcd.address.replace('etcd:', 'http:'),
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'cert-dir': '.',
    'token-auth-file': 'tokens.csv',
    'service-account-key-file': 'accounts.key',
    'service-account-signing-key-file': 'accounts.key',
    'service-account-issuer': 'https://127.0.0.1',
    'service-cluster-ip-range': '10.96.0.0/24',
  };
  const args = Object.entries(settings).map(([name, value]) => `--${name}=${value}`);
  const isReady = async () => kubectl(['get', '--raw=/readyz']).status === 0;
  const server = await startServer({ name: 'kube-apiserver', file: 'kube-apiserver', args, folder, isReady });
  stops.push(() => server.kill());
  return kubectl;
}

/** Writes a project's manifests with one further realm, and returns their paths. */
async function manifestsOf(t: test.TestContext, studio: ReturnType<typeof openMachines>, options: readonly string[]) {
  const project = linkedProject(t, { '@aws-sdk/client-s3': '3' });
  cpSync(join(import.meta.dirname, '../../support/door-world.ts'), join(project, 'world.ts'));
  assert.equal(deploy(project, 'kubernetes', '--image', 'registry.example/my-game:1', ...options).status, 0);
  // These commands look for the world's pods, so they run without a network. YAML 1.1 reads `no` as false.
  const world = `${process.execPath} ${PROGRAM.join(' ')} world`;
  const script = `cd ${project}/deploy; ${world} certs --topology topology.json; cd ..
    ${world} deploy kubernetes --realm no --domain play.example.com`;
  assert.deepEqual(await once(studio.shell(1, script), 'exit'), [0, null]);
  return ['kubernetes.yaml', 'keys/realms/realm-no.yaml', 'realm-no.yaml'].map((file) => join(project, 'deploy', file));
}

test(
  'an API server takes all manifests twice, and admits their pods',
  { skip: absent || whyNoMachines() },
  async (t) => {
    const [kubectl, studio] = [await startApiServer(t), openMachines(t, 1)];
    const sets = {
      stock: [join(import.meta.dirname, '../../../deploy/kubernetes.yaml')],
      plain: await manifestsOf(t, studio, []),
      backed: await manifestsOf(t, studio, [
        '--topology',
        'standard',
        '--backup',
        's3://my-bucket/my-game?region=eu-west-1',
      ]),
    };
    for (const [namespace, files] of Object.entries(sets)) {
      const strictly = ['--namespace', namespace, '--validate=strict', '--warnings-as-errors'];
      const run = (words: readonly string[], input?: object): string => {
        const { status, stdout, stderr } = kubectl(words, JSON.stringify(input));
        assert.equal(status, 0, stderr);
        return stdout;
      };
      const labels = {
        'pod-security.kubernetes.io/enforce': 'restricted',
        'pod-security.kubernetes.io/warn': 'restricted',
      };
      run(['create', '-f', '-'], { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } });
      run(['create', 'serviceaccount', 'default', '--namespace', namespace]);
      const apply = ['apply', ...strictly, ...files.flatMap((file) => ['-f', file])];
      assert.match(run(apply), /^(?:.* created\n)+$/);
      assert.match(run(apply), /^(?:.* (?:unchanged|configured)\n)+$/);

      // The server checks a template less than a pod. For example, a StatefulSet may mount a volume that it lacks.
      const items = files.flatMap((file) =>
        parseAllDocuments(readFileSync(file, 'utf8')).flatMap((each) => podsOf(each.toJS())),
      );
      assert.equal(
        run(['create', ...strictly, '-f', '-'], { apiVersion: 'v1', kind: 'List', items }).match(/ created/g)?.length,
        items.length,
      );
      const [first] = items;
      const asRoot = { ...first, metadata: { name: 'root' }, spec: { ...first?.spec, securityContext: {} } };
      assert.match(kubectl(['create', ...strictly, '-f', '-'], JSON.stringify(asRoot)).stderr, /violates PodSecurity/);
    }
  },
);

interface Workload {
  readonly metadata: { readonly name: string };
  readonly spec?: {
    readonly template?: { readonly metadata?: object; readonly spec: { readonly volumes: readonly object[] } };
    readonly volumeClaimTemplates?: readonly { readonly metadata: { readonly name: string } }[];
  };
}

/** Returns the first pod that a controller would make. */
function podsOf({ metadata: { name }, spec: { template, volumeClaimTemplates: claims = [] } = {} }: Workload) {
  if (template === undefined) return [];
  const claimed = claims.map(({ metadata }) => ({
    ...metadata,
    persistentVolumeClaim: { claimName: `data-${name}-0` },
  }));
  const spec = { ...template.spec, volumes: [...template.spec.volumes, ...claimed] };
  return [{ apiVersion: 'v1', kind: 'Pod', metadata: { ...template.metadata, name: `${name}-0` }, spec }];
}
