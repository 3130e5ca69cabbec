// `bluemarble world deploy` writes the files that run a studio's game on its servers. It starts and sends nothing.
import { secretPaths, writeProjectFile } from '../../adapters/node/files/deploy-files.ts';
import { keepOutOfGit } from '../../adapters/node/files/keep-out-of-git.ts';
import { readTextFile } from '../../adapters/node/files/text-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { hasOnlyCopy } from '../../services/topology/one-copy.ts';
import { printResult } from '../core/lines.ts';
import { printTopology } from '../core/topology-file.ts';
import { CADDY_SITE, caddySite } from './caddy.ts';
import { dockerfile, dockerignore } from './dockerfile.ts';
import { INSTALLER, installerScript } from './installer.ts';
import { kubernetesManifest, ONE_POD, podTopology } from './kubernetes.ts';
import { realmFile, type RealmFacts, realmManifest, realmSteps } from './realm-manifest.ts';
import { clusterBackup, planRealms, writeRealmKeys } from './cluster-files.ts';
import { nginxRedirect, nginxSite } from './nginx.ts';
import { OUT, type Project, type ProjectPlaces, readProject } from './project.ts';
import { pageOf, SERVER_PLAN, serverBackup } from './server-plan.ts';
import { systemdUnit } from './systemd.ts';
import { WRAPPER, wrapperScript } from './wrapper.ts';

export type DeployTarget = 'server' | 'docker' | 'systemd' | 'caddy' | 'nginx' | 'kubernetes';

export interface DeployOptions extends ProjectPlaces {
  readonly targets: readonly DeployTarget[];
  readonly domain: string | undefined;
  /** The name at which staff open the console. */
  readonly console?: string | undefined;
  readonly backup: string | undefined;
  /** The path begins at `folder`, and has slashes. A game without a page has `false`. */
  readonly page: string | false | undefined;
  readonly image: string | undefined;
  /** Only the manifests of these realms are written. */
  readonly realms: readonly string[] | undefined;
  readonly isForced: boolean;
  readonly isJson: boolean;
}

/** The commands at the top of `kubernetes.yaml` read this file beside it. */
const CLUSTER_SECRETS = ['privkey.pem'];

/** BuildKit reads this file in place of the project's `.dockerignore`. Docker's older builder reads only the latter. */
const IMAGE_IGNORE = 'Dockerfile.dockerignore';

type Texts = Readonly<Record<string, string>>;

/** Throws `StartError` before it writes anything, if the project needs a change or a file would lose its edits. */
export async function writeDeployment(options: DeployOptions, terminal: Terminal): Promise<void> {
  const { folder, targets, isForced, isJson } = options;
  refuseUnused(options);
  refuseSharedName(options);
  const project = { ...(await readProject(options)), console: options.console };
  const realms = options.realms && planRealms(options.realms, project, options);
  const texts = new Map(
    realms?.map((realm) => [realmFile(realm.name), realmManifest(realm)]) ??
      targets.flatMap((target) => Object.entries(textsOf(target, project, options))),
  );
  const files = [...texts].map(([name, text]) => planFile(folder, `${OUT}/${name}`, text));
  const differing = files.filter(({ state }) => state === 'replaced').map(({ file }) => file);
  if (differing.length > 0 && !isForced) {
    throw new StartError(
      `Nothing was written, because it would change ${differing.join(', ')}. Commit your edits, and add --force.`,
    );
  }
  // That text keeps the project's own lines, so it needs no --force.
  const ignored = texts.get(IMAGE_IGNORE);
  if (ignored !== undefined) files.unshift(planFile(folder, '.dockerignore', ignored));
  for (const { file, text, state } of files) if (state !== 'unchanged') writeProjectFile(`${folder}/${file}`, text);
  if (targets.includes('kubernetes')) keepOutOfGit(`${folder}/${OUT}`, CLUSTER_SECRETS);
  const written = files.map(({ file, state }) => ({ file, state }));
  for (const realm of realms ?? []) written.push(await writeRealmKeys(folder, realm, terminal));
  const { secrets } = project;
  printResult(terminal, isJson, { name: project.name, files: written }, [
    ...written.map(({ file, state }) => `${state.padEnd(9)} ${file}`),
    ...nextSteps(options, realms),
    ...(texts.has('kubernetes.yaml') && hasOnlyCopy(project.topology) ? [ONE_POD] : []),
    ...(secrets.length === 0 ? [] : [`Your game needs ${secrets.join(', ')} in each server's environment.`]),
    ...(project.hasS3 ? [] : ['To back up to S3, first add @aws-sdk/client-s3 to your dependencies.']),
  ]);
}

function planFile(folder: string, file: string, text: string): { file: string; text: string; state: string } {
  const found = readTextFile(`${folder}/${file}`)?.replaceAll('\r\n', '\n');
  return { file, text, state: found === undefined ? 'written' : found === text ? 'unchanged' : 'replaced' };
}

/** A studio would otherwise believe that its world has a backup, or that its page is served. */
function refuseUnused({ targets, backup, page }: DeployOptions): void {
  if (targets.includes('server')) return;
  if (backup !== undefined && !targets.includes('kubernetes')) {
    throw new StartError(
      'Only `server` and `kubernetes` take --backup, so nothing was written. Leave it out. ' +
        "Once the world runs, start its backup with `bluemarble backup --to`. Then add --backup to the service's `up`.",
    );
  }
  if (typeof page === 'string')
    throw new StartError(
      'Only `server` takes --page, so nothing was written. Leave it out, and copy the page yourself.',
    );
}

/** A script of the game's page could otherwise act with the cookie of whoever is signed in. */
function refuseSharedName({ console: name, domain, realms }: DeployOptions): void {
  if (name !== undefined && name === domain)
    throw new StartError(`The console needs another name than the game, so nothing was written. Try staff.${name}.`);
  if (name !== undefined && realms !== undefined)
    throw new StartError("The world's first pods serve the console for all realms. Leave out --console or --realm.");
}

function nextSteps(
  { targets, console: name }: DeployOptions,
  realms: readonly RealmFacts[] | undefined,
): readonly string[] {
  if (realms !== undefined) return realms.flatMap(realmSteps);
  return targets.includes('server')
    ? [
        name === undefined
          ? "To serve the staff's console, too, add --console with a second name, such as staff.example.com."
          : `Point ${name} at the server, too. Your staff open the console there.`,
        'Next, run `npx bluemarble world ship --new`. Leave --new out if the world exists.',
      ]
    : ['The files begin with the commands that use them.'];
}

function textsOf(target: DeployTarget, project: Project, options: DeployOptions): Texts {
  const { folder, targets, image } = options;
  switch (target) {
    case 'server':
      return serverTexts(project, options);
    case 'docker': {
      const ignored = dockerignore(readTextFile(`${folder}/.dockerignore`) ?? '', secretPaths(folder));
      return { Dockerfile: dockerfile(project), [IMAGE_IGNORE]: ignored };
    }
    case 'systemd':
      return { [`${project.name}.service`]: systemdUnit(project), [WRAPPER]: wrapperScript(project) };
    case 'caddy':
      return { [CADDY_SITE]: caddySite(project, domainFor('Caddy', options)) };
    case 'nginx': {
      const domain = domainFor('nginx', options);
      const redirects = [domain, project.console ?? []].flat().map(nginxRedirect);
      return { 'nginx.conf': nginxSite(project, domain) + (targets.includes('server') ? redirects.join('') : '') };
    }
    case 'kubernetes': {
      if (image === undefined) throw new StartError('Kubernetes needs an image: add --image REGISTRY/NAME:TAG.');
      const topology = podTopology(project.topology);
      const backup = clusterBackup(project, options);
      return {
        ...textsOf('docker', project, options),
        'kubernetes.yaml': kubernetesManifest({
          topology,
          image,
          worldFile: project.worldFile,
          backup,
          console: project.console,
        }),
        'topology.json': printTopology(topology, project.features),
      };
    }
  }
}

function serverTexts(project: Project, options: DeployOptions): Texts {
  const { name, worldFile } = project;
  const domain = domainFor('A server', options);
  const backup = serverBackup(project, options.backup);
  const proxy = options.targets.includes('nginx') ? 'nginx' : 'caddy';
  const page = options.page === false ? undefined : pageOf(project, options.folder, options.page);
  return {
    ...textsOf('systemd', project, options),
    ...textsOf(proxy, project, options),
    [INSTALLER]: installerScript(project, { domain, backup, proxy }),
    [SERVER_PLAN]: `${JSON.stringify({ name, domain, worldFile, page, console: project.console }, null, 2)}\n`,
  };
}

function domainFor(target: string, { domain }: DeployOptions): string {
  if (domain === undefined) throw new StartError(`${target} needs the name that players call: add --domain NAME.`);
  return domain;
}
