// Runs the pods of `deploy/kubernetes.yaml` on emulated machines, with the manifest's own commands and arguments.
//
// It stands in for the kubelet: it fills the volumes, runs the init container's script, and starts the container.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { parseAllDocuments } from 'yaml';

import { type Machines, openMachines } from './machines.ts';
import type { Ending } from './players.ts';
import type { Up } from './real-world.ts';

const DEPLOY = join(import.meta.dirname, '../../deploy');
const manifestIn = (deploy: string) => readFileSync(join(deploy, 'kubernetes.yaml'), 'utf8');

interface Container {
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
  readonly readinessProbe: { readonly httpGet: { readonly path: string; readonly port: string } };
}

interface PodSpec {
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
    const [topology, keys] = [join(folder, 'topology/topology.json'), join(folder, 'keys')];
    cpSync(join(this.#deploy, 'topology.json'), topology);
    const words = wordsAfter('npx bluemarble world certs', folder, this.#deploy).map((word) =>
      word === 'topology.json' ? topology : word,
    );
    const made = await this.machines.run(1, 'certs', ...words, ...more, '--out', keys);
    assert.equal(made.code, 0, made.err);
    for (const word of wordsAfter('kubectl create secret generic bluemarble-keys', folder, this.#deploy)) {
      const file = word.replace('--from-file=', '');
      cpSync(join(folder, file), join(folder, 'secret', file.split('/').at(-1) ?? ''));
    }
    // Any certificate does for players, because the test's player doesn't use TLS.
    for (const end of ['crt', 'key']) cpSync(join(folder, `secret/gateway-31.${end}`), join(folder, `tls/tls.${end}`));
  }

  /** Returns the folder that is the pod's `/data`. */
  volumeOf(pod: string): string {
    return join(this.machines.folder, 'volumes', pod);
  }

  start(pod: string): Up {
    const { folder } = this.machines;
    const { initContainers, containers } = specOf(pod, this.#deploy);
    const mounts = new Map([
      ['/data', this.volumeOf(pod)],
      ['/keys', join(folder, 'secret')],
      ['/players', join(folder, 'tls')],
      ['/topology', join(folder, 'topology')],
    ]);
    const filled = (word: string): string =>
      word === 'world.ts'
        ? join(this.#deploy, '..', word)
        : word.replaceAll('$(POD)', pod).replaceAll(/(?<=^| )\/\w+/g, (path) => mounts.get(path) ?? path);
    mkdirSync(this.volumeOf(pod), { recursive: true });
    const [program = '', ...script] = [...initContainers[0].command, ...initContainers[0].args].map(filled);
    execFileSync(program, script);
    const [shell = '', ...loop] = [...containers[1].command, ...containers[1].args].map(filled);
    const renewals = spawn(shell, loop, { stdio: 'ignore' });
    this.#ending.after(() => renewals.kill('SIGKILL'));
    const [up, flag, data = '', ...words] = containers[0].args.map(filled);
    assert.deepEqual([up, flag], ['up', '--data']);
    const started = this.machines.start(this.#names.indexOf(pod) + 1, data, ...words);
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
}

function specOf(pod: string, deploy: string): PodSpec {
  const sets = parseAllDocuments(manifestIn(deploy)).map((each) => each.toJS());
  return sets.find(({ kind, metadata }) => kind === 'StatefulSet' && pod.startsWith(`${metadata.name}-`)).spec.template
    .spec;
}
