// Reads the facts of a studio's project that its deployment files depend on.
import { hasFile, readGivenJson } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { firstTopology } from '../../presets/world-topology.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { TopologyName } from '../../wire/topology/topology-names.ts';
import type { Feature } from '../../world/core/feature.ts';
import { readWorldFile } from '../core/world-file.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { CONSOLE_BELOW_WORLD } from '../console/console-address.ts';
import { BASE_PORT, findWorld } from '../core/world-folder.ts';
import { mailerOf } from '../../world/core/world-setup.ts';
import { webhookSecrets } from '../../world/core/named-calls.ts';
import { hasEffects } from '../../world/sagas/effects.ts';
import { levelPackages, neededPackages } from './packages.ts';

/** The deployment files go into this folder of the project. */
export const OUT = 'deploy';
/** Players connect at this port, and at the next ones if a machine has several gateways. */
export const PLAYERS_PORT = 7_480;
/** The staff's console listens at this port. */
export const CONSOLE_PORT: number = BASE_PORT - CONSOLE_BELOW_WORLD;
/** A proxy passes only these paths to the gateways. */
export const PLAYERS_PATHS = '^/v1/(ws|calls|call/|hooks/|log-in/)';
/**
 * Unity compresses these files of a WebGL build, and leaves it to the browser to unpack them. A game unpacks other
 * files, such as `map.json.gz`, by itself.
 */
export const PACKED_FILES: string = String.raw`\.(js|wasm|data|symbols\.json)`;
/** Maps the last ending of such a file to its `Content-Encoding`. */
export const PACKED_ENCODINGS = { br: 'br', gz: 'gzip' } as const;
/** Such a path means the same in a shell, a unit, a Dockerfile and YAML. */
const PLAIN_PATH = /^\w[\w.-]*(?:\/\w[\w.-]*)*$/;
/** Linux allows 32 characters in a user's name. */
const NAME_LENGTH_MAX = 31;

/** Each package manager installs exactly the locked packages. */
const MANAGERS = [
  { lock: 'package-lock.json', add: 'npm install --save-prod', install: 'npm ci --omit=dev' },
  { lock: 'pnpm-lock.yaml', add: 'pnpm add --save-prod', install: 'npx --yes pnpm install --prod --frozen-lockfile' },
  { lock: 'yarn.lock', add: 'yarn add', install: 'npx --yes yarn@1 install --production --frozen-lockfile' },
] as const;
/** Each manager runs these scripts also without dev tools, which they usually call: Husky, for example. */
const SKIP_PREPARE = 'npm pkg delete scripts.prepublish scripts.preprepare scripts.prepare scripts.postprepare';

export interface ProjectPlaces {
  readonly folder: string;
  /** The path begins at `folder`, and has slashes. */
  readonly worldFile: string;
  /** A world in this folder shows which external services the game uses. */
  readonly data: string | undefined;
  readonly topologyName: TopologyName | undefined;
}

export interface Project {
  /** It can name a user, a unit, an image and a world. */
  readonly name: string;
  readonly worldFile: string;
  readonly topologyName: TopologyName | undefined;
  /** A new world of this game has this topology. */
  readonly topology: Topology;
  /** This line for a shell installs the servers' packages. It changes `package.json`, so it runs in a copy. */
  readonly install: string;
  /** This command adds a package for the servers. */
  readonly add: string;
  /** The install reads these paths of the project. */
  readonly installedFrom: readonly string[];
  /** The world file imports or reads these files while it loads. The paths are absolute. */
  readonly loaded: readonly string[];
  readonly hasBuild: boolean;
  /** Its effects and mails read these environment variables. */
  readonly secrets: readonly string[];
  readonly needsGit: boolean;
  readonly hasS3: boolean;
  readonly features: readonly Feature[];
  /** The name at which staff open the console. Without it, the servers serve none. */
  readonly console?: string | undefined;
}

interface Manifest {
  readonly name?: unknown;
  readonly scripts?: { readonly build?: unknown };
  readonly dependencies?: Readonly<Record<string, unknown>>;
}

/** Throws `StartError` if the project wouldn't start on a server. */
export async function readProject({ folder, worldFile, data, topologyName }: ProjectPlaces): Promise<Project> {
  const manifest = readGivenJson(`${folder}/package.json`);
  if (manifest.kind !== 'json') {
    throw new StartError(`${folder} has no readable package.json. Run this command in your project's folder.`);
  }
  const { name: given, scripts, dependencies = {} } = (manifest.value ?? {}) as Manifest;
  const manager = MANAGERS.find(({ lock }) => hasFile(`${folder}/${lock}`));
  if (manager === undefined) {
    throw new StartError(`${folder} has no lock file, so servers could get other packages. Run \`npm install\` there.`);
  }
  if (!isPlainPath(worldFile)) {
    throw new StartError(`Put ${worldFile} inside the project, at a path of only letters, digits and . _ - /.`);
  }
  refuseOutsidePackages(dependencies);
  const loaded = new Set<string>();
  const found = (path: string): void => void loaded.add(path);
  const { features, logIns, code } = await readWorldFile(`${folder}/${worldFile}`, undefined, { found });
  const world = data === undefined ? undefined : findWorld(data);
  const needed = neededPackages(logIns, world && withKeptTopologies(world).topology, features);
  const missing = [...needed, ...levelPackages(code?.sources ?? [])].filter(
    ({ name }) => !Object.hasOwn(dependencies, name),
  );
  if (missing.length > 0) {
    const reasons = missing.map(({ name, purpose }) => `${name} for ${purpose}`).join(', and ');
    const command = `${manager.add} ${missing.map(({ name }) => name).join(' ')}`;
    throw new StartError(`Your servers need ${reasons}. Run \`${command}\`, and then this command again.`);
  }
  const name = plainName(given);
  const effects = features.filter(hasEffects).flatMap((feature) => [...feature.effects.values()]);
  const secrets = [...effects, mailerOf(features)].flatMap((each) => each?.secrets ?? []);
  const archives = Object.values(dependencies).flatMap(
    (source) => /^file:(?:\.\/)?(.+)/.exec(String(source))?.[1] ?? [],
  );
  return {
    name,
    worldFile,
    topologyName,
    topology: firstTopology({ world: name }, features, topologyName),
    features,
    install: `${SKIP_PREPARE} && ${manager.install}`,
    add: manager.add,
    installedFrom: [manager.lock, ...archives],
    loaded: [...loaded],
    hasBuild: typeof scripts?.build === 'string',
    secrets: [...new Set([...secrets, ...webhookSecrets(features)])],
    hasS3: Object.hasOwn(dependencies, '@aws-sdk/client-s3'),
    needsGit: Object.values(dependencies).some((source) => /^(?:git|bitbucket:)/.test(String(source))),
  };
}

/** Returns the arguments that run the whole game on one machine. */
export function upWords({ worldFile, topologyName, console: name }: Project, data: string): readonly string[] {
  const chosen = topologyName === undefined ? [] : ['--topology', topologyName];
  const ports = ['--players-port', String(PLAYERS_PORT), ...consoleWords(name, '127.0.0.1')];
  return ['up', '--world', worldFile, ...chosen, '--data', data, ...ports];
}

/** Returns the options of `up` that serve the console under this name. */
export function consoleWords(name: string | undefined, host: string): readonly string[] {
  return name === undefined ? [] : ['--console', `https://${name}`, '--console-listen', `${host}:${CONSOLE_PORT}`];
}

/** Returns where a proxy on the same machine finds the gateways. */
export function gatewayAddresses({ nodes }: Topology): readonly string[] {
  return nodes.filter(({ kind }) => kind === 'region').map((_, at) => `127.0.0.1:${PLAYERS_PORT + at}`);
}

/** Returns the server's folder with the built page. */
export function pageFolder(name: string): string {
  return `/var/www/${name}`;
}

export function isPlainPath(path: string): boolean {
  return PLAIN_PATH.test(path);
}

function refuseOutsidePackages(dependencies: Readonly<Record<string, unknown>>): void {
  if (!Object.hasOwn(dependencies, 'bluemarble')) {
    throw new StartError('Servers install only the "dependencies" of package.json. List "bluemarble" there.');
  }
  for (const [name, source] of Object.entries(dependencies)) {
    if (!/^(?:(?:file:|link:)?(?:\.\.|\/|~\/|\w:[\\/])|git\+file:|workspace:)/.test(String(source))) continue;
    throw new StartError(
      `${name} is installed from outside the project, so a server won't find it. ` +
        'Copy its archive into the project, and install it from there.',
    );
  }
}

function plainName(given: unknown): string {
  const last = typeof given === 'string' ? (given.toLowerCase().split('/').at(-1) ?? '') : '';
  const name = last.replaceAll(/[^a-z\d]+/g, '-').replace(/^[^a-z]+/, '');
  // Many workspaces call their top package `root`, and the unit would run as that user.
  return name.slice(0, NAME_LENGTH_MAX).replace(/^root-?$|-$/, '') || 'game';
}
