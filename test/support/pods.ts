// Runs the pods of `deploy/kubernetes.yaml` on emulated machines, with the manifest's own commands and arguments.
//
// It stands in for the kubelet: it fills the volumes, runs the init container's script, and starts the container.
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { parseAllDocuments } from 'yaml';

import { type Machines, openMachines, type Said } from './machines.ts';
import type { Ending } from './players.ts';
import { PROGRAM } from './program.ts';
import type { Up } from './real-world.ts';
import { waitUntil } from './wait-until.ts';

const DEPLOY = join(import.meta.dirname, '../../deploy');
const manifestIn = (deploy: string) => readFileSync(join(deploy, 'kubernetes.yaml'), 'utf8');

interface Container {
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly readinessProbe: { readonly httpGet: { readonly path: string; readonly port: string } };
}

interface SecretSource {
  readonly name?: string;
  readonly secretName?: string;
}

interface Volume {
  readonly name: string;
  readonly secret?: SecretSource;
  readonly configMap?: { readonly name: string };
  readonly projected?: { readonly sources: readonly { readonly secret: SecretSource }[] };
}

interface PodSpec {
  readonly volumes: readonly Volume[];
  readonly initContainers: readonly [Container];
  readonly containers: readonly [Container, Container];
}

/** Returns what the shell makes of the words after this command, in the comment at the top of the manifest. */
export function wordsAfter(command: string, folder = DEPLOY, deploy = DEPLOY): readonly string[] {
  const lines = manifestIn(deploy)
    .replace(/--dry-run.*/, '')
    .replaceAll(/\\\n#/g, '')
    .split('\n');
  const line = lines.find((each) => each.startsWith(`#   ${command} `));
  assert.ok(line !== undefined, `the manifest doesn't say ${command}`);
  const script = `printf '%s\\n' ${line.slice(`#   ${command} `.length)}`;
  return execFileSync('sh', ['-c', script], { cwd: folder, encoding: 'utf8' }).trimEnd().split('\n');
}

export class Pods {
  readonly machines: Machines;
  readonly #ending: Ending;
  readonly #deploy: string;
  readonly #names: readonly string[];
  readonly #renewals = new Map<string, ChildProcess>();
  readonly #logs = new Map<string, string>();
  #roles: Readonly<Record<string, string>> = {};

  /** Each of these pods gets a machine, under its name in the headless service. */
  constructor(t: Ending, names: readonly string[], deploy = DEPLOY) {
    this.#ending = t;
    this.#deploy = deploy;
    this.#names = names;
    const hosts = names.map((name) => `${name}.bluemarble`);
    this.machines = openMachines(t, names.length, hosts);
  }

  /** Makes the keys, and fills the volumes of the config map and the secrets. */
  async makeSecrets(...more: readonly string[]): Promise<void> {
    const { folder } = this.machines;
    const [topology, keys] = [join(folder, 'bluemarble-topology/topology.json'), join(folder, 'keys')];
    cpSync(join(this.#deploy, 'topology.json'), topology);
    const words = wordsAfter('npx bluemarble world certs', folder, this.#deploy).map((word) =>
      word === 'topology.json' ? topology : word,
    );
    const made = await this.machines.run(1, 'world', 'certs', ...words, ...more, '--out', keys);
    assert.equal(made.code, 0, made.err);
    for (const word of wordsAfter('kubectl create secret generic bluemarble-keys', folder, this.#deploy)) {
      const file = word.replace('--from-file=', '');
      cpSync(join(folder, file), join(folder, 'bluemarble-keys', file.split('/').at(-1) ?? ''));
    }
    // Any certificate does for players, because the test's player doesn't use TLS.
    for (const end of ['crt', 'key'])
      cpSync(join(folder, `bluemarble-keys/gateway-31.${end}`), join(folder, `bluemarble-players/tls.${end}`));
  }

  /** Fills the volumes of the secrets in this manifest. */
  applySecrets(file: string): void {
    for (const { metadata, data } of documentsIn(file)) {
      const volume = join(this.machines.folder, metadata.name);
      mkdirSync(volume, { recursive: true });
      for (const [name, value] of Object.entries(data)) writeFileSync(join(volume, name), atob(String(value)));
    }
  }

  /** Makes a second cluster with the same manifests and secrets. `roles` has each machine's name in that cluster. */
  addCluster(roles: Readonly<Record<string, string>>): void {
    this.#roles = roles;
    const hosts = this.#names.map((name) => `${roles[name] ?? `other-${name}`}.bluemarble`);
    for (const pod of Object.keys(roles)) this.machines.rename(this.machineOf(pod), hosts);
  }

  machineOf(pod: string): number {
    return this.#names.indexOf(pod) + 1;
  }

  /** Runs a script on the pod's machine. It finds `bluemarble`, as in the image. */
  async exec(pod: string, script: string): Promise<Said> {
    const command = `bluemarble() { ${process.execPath} ${PROGRAM.join(' ')} "$@"; }`;
    const child = this.machines.shell(this.machineOf(pod), `${command}\n${script}`);
    const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    return { code: child.exitCode, out, err };
  }

  /** Runs one pod of a job to its end. The job needs a machine with its name. */
  runJob(job: string): Promise<Said> {
    const spec = specOf(`${job}-0`, this.#deploy);
    const filled = this.#filler(job, spec, mkdtempSync(join(this.machines.folder, 'job-')));
    assert.deepEqual(spec.containers[0].command, ['sh', '-ec']);
    return this.exec(job, filled(spec.containers[0].args.join()));
  }

  /** Kills all processes of the pod. With `wipes`, its volume is lost too. */
  kill(pod: string, { wipes = false } = {}): void {
    this.#renewals.get(pod)?.kill('SIGKILL');
    this.machines.crash(this.machineOf(pod));
    if (wipes) rmSync(this.volumeOf(pod), { recursive: true, force: true, maxRetries: 5 });
  }

  /** Returns what the pod has printed to stderr since its last start. */
  logOf(pod: string): string {
    return this.#logs.get(pod) ?? '';
  }

  async untilLogged(pod: string, pattern: RegExp): Promise<void> {
    await waitUntil(`${pod} logs ${pattern}`, () => pattern.test(this.logOf(pod))).catch((cause) =>
      assert.fail(`${cause}\n${this.logOf(pod)}`),
    );
  }

  /** Returns the folder that is the pod's `/data`. */
  volumeOf(pod: string): string {
    return join(this.machines.folder, 'volumes', pod);
  }

  /** `edit` changes each argument of the node's container. */
  start(pod: string, edit = (word: string) => word): Up {
    const role = this.#roles[pod] ?? pod;
    const spec = specOf(role, this.#deploy);
    const [{ initContainers, containers }, filled] = [spec, this.#filler(role, spec, this.volumeOf(pod))];
    mkdirSync(this.volumeOf(pod), { recursive: true });
    const [program = '', ...script] = [...initContainers[0].command, ...initContainers[0].args].map(filled);
    execFileSync(program, script);
    const [shell = '', ...loop] = [...containers[1].command, ...containers[1].args].map(filled);
    const renewals = spawn(shell, loop, { stdio: 'ignore' });
    this.#renewals.set(pod, renewals);
    this.#ending.after(() => renewals.kill('SIGKILL'));
    const [up, flag, data = '', ...words] = containers[0].args.map(filled).map(edit);
    assert.deepEqual([up, flag], ['up', '--data']);
    const started = this.machines.start(this.machineOf(pod), data, ...words);
    this.#logs.set(pod, '');
    started.process.stderr?.on('data', (bytes) => this.#logs.set(pod, this.logOf(pod) + bytes));
    started.process.once('exit', () => renewals.kill('SIGKILL'));
    return started;
  }

  /** Waits for the pod's readiness probe, and logs in at its port for players. Returns the player's number. */
  async logInAt(pod: string): Promise<number> {
    const [{ ports, readinessProbe }] = specOf(pod, this.#deploy).containers;
    const at = (port: string): string => `${pod}.bluemarble:${ports.find(({ name }) => name === port)?.containerPort}`;
    const probe = `http://${at(readinessProbe.httpGet.port)}${readinessProbe.httpGet.path}`;
    return Number(await this.machines.hear(1, 'probing-player.ts', probe, `ws://${at('players')}/v1/ws`));
  }

  /** Returns a function that puts the pod's name and the folders of its volumes into a word. */
  #filler(pod: string, { volumes }: PodSpec, data: string): (word: string) => string {
    const { folder } = this.machines;
    const folderOf = ({ name, secret, configMap, projected }: Volume): string => {
      if (projected === undefined) return join(folder, secret?.secretName ?? configMap?.name ?? '');
      const merged = join(folder, 'projected', pod, name);
      for (const source of projected.sources)
        cpSync(join(folder, source.secret.name ?? ''), merged, { recursive: true });
      return merged;
    };
    const mounts = new Map(volumes.map((volume) => [`/${volume.name}`, folderOf(volume)])).set('/data', data);
    return (word) =>
      word === 'world.ts'
        ? join(this.#deploy, '..', word)
        : word.replaceAll('$(POD)', pod).replaceAll(/(?<=^| )\/\w+/g, (path) => mounts.get(path) ?? path);
  }
}

function documentsIn(file: string) {
  return parseAllDocuments(readFileSync(file, 'utf8')).map((each) => each.toJS());
}

function specOf(pod: string, deploy: string): PodSpec {
  const files = readdirSync(deploy).filter((name) => /^(?:kubernetes|realm-.+)\.yaml$/.test(name));
  const all = files.flatMap((name) => documentsIn(join(deploy, name)));
  return all.find(({ metadata, spec }) => spec.template && metadata.name === pod.replace(/-\d+$/, '')).spec.template
    .spec;
}
