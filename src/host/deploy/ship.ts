// `bluemarble world ship` takes a project to its server over ssh: the first time, and with each later change.
//
// It checks, tests and builds before it uploads anything. On the server, the script of `installer.ts` does the rest.
import { hasBackupKey } from '../../adapters/buckets/backup-key.ts';
import { studioKeyFile } from '../../adapters/buckets/studio-key-file.ts';
import { testProject } from '../../adapters/node/code/studio-project.ts';
import { makeTempFolder } from '../../adapters/node/files/drill-files.ts';
import { hasFile, removeFolder } from '../../adapters/node/files/process-files.ts';
import { addressesOf, askServer, buildPage, faultOfUrl, sendToServer } from '../../adapters/node/processes/shipping.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { SESSION_PATH } from '../../wire/console/session.ts';
import { type CommandPorts, EXIT_NOT_DONE } from '../core/commands.ts';
import { formatDuration } from '../core/duration.ts';
import { printResult } from '../core/lines.ts';
import { waitFor } from '../core/waits.ts';
import { INSTALLER } from './installer.ts';
import { OUT, type Project, readProject } from './project.ts';
import { type ReleaseSource, writeRelease } from './release.ts';
import { readServerPlan, type ServerPlan } from './server-plan.ts';
import { environmentFile, secretsHere, secretsToSend } from './server-secrets.ts';

const EXIT_REFUSED = 2;
const EXIT_SSH = 255;
const LOOK_MS = 1_000;
const KEEP_KEY = 'Copy it into your password manager now. Without it, nobody can replace a lost server.';

export interface ShipOptions {
  readonly folder: string;
  /** A destination of ssh. The default is root at the game's domain. */
  readonly server: string | undefined;
  readonly secrets: readonly string[];
  readonly mayFound: boolean;
  /** Lets the server restore the world, although the domain points elsewhere. */
  readonly replaces: boolean;
  readonly restarts: boolean;
  readonly hasTests: boolean;
  /** The command waits so long for the certificate. */
  readonly waitMs: number;
  readonly isJson: boolean;
}

/** Returns the exit code. Throws `StartError` before anything changes on the server. */
export async function shipProject(options: ShipOptions, ports: CommandPorts): Promise<number> {
  const { folder, mayFound, isJson } = options;
  const { terminal, clock } = ports;
  const beganMs = clock.monotonicMs();
  const plan = readServerPlan(folder);
  const { name, domain, worldFile } = plan;
  const addresses = await addressesOf(domain);
  if (addresses.length === 0)
    throw new StartError(`${domain} doesn't resolve, so nothing was shipped. Point it at your server in DNS first.`);
  if (plan.console !== undefined && (await addressesOf(plan.console)).length === 0)
    throw new StartError(
      `${plan.console} doesn't resolve, so nothing was shipped. Point it at your server in DNS first.`,
    );
  const project = await readProject({ folder, worldFile, data: undefined, topologyName: undefined });
  const server = options.server ?? `root@${domain}`;
  const onServer = await secretNamesOn(server, name);
  const keyFile = studioKeyFile(`${name}@${domain}`);
  const wanted = { ofGame: project.secrets, named: options.secrets, onServer, mayFound, keyFile };
  const sent = await secretsToSend(wanted, terminal);
  await testAndBuild(project, plan, options, ports);
  const secrets = new Map([...(await secretsHere(project.secrets)), ...sent]);
  const replaces = options.replaces || (await hasAddresses(server, addresses));
  const code = await upload({ folder, plan, project, secrets }, sent, { ...options, server, replaces }, ports);
  const url = `https://${domain}`;
  const fault = code === 0 ? await awaitHttps(url, '/readyz', options.waitMs, ports) : undefined;
  const state = code === EXIT_SSH ? 'unknown' : code !== 0 ? 'refused' : fault === undefined ? 'live' : 'unreachable';
  const tookMs = Math.round(clock.monotonicMs() - beganMs);
  const text = {
    live: `Shipped ${name} to ${url} in ${formatDuration(tookMs)}. On the server, \`${name} status\` shows the world.`,
    refused: `${name} wasn't shipped.`,
    unknown: `The connection to ${server} ended, so the change may be shipped or not. It's safe to ship again.`,
    unreachable: `${name} is on the server, but ${url} doesn't answer (${fault}). Point ${domain} at that server, and open its ports 80 and 443.`,
  }[state];
  const kept = mayFound && hasFile(keyFile) && !hasBackupKey() ? { backupKeyFile: keyFile } : undefined;
  if (isJson || state === 'live') printResult(terminal, isJson, { state, name, url, tookMs, text, ...kept }, [text]);
  if (kept !== undefined && code !== EXIT_REFUSED)
    terminal.note(`The backup key that this computer has made is in ${keyFile}\n${KEEP_KEY}\n`);
  if (state === 'live') return plan.console === undefined ? 0 : checkConsole(plan.console, name, options.waitMs, ports);
  terminal.note(`${text}\n`);
  return code === EXIT_REFUSED ? code : EXIT_NOT_DONE;
}

async function secretNamesOn(server: string, name: string): Promise<readonly string[]> {
  const file = `/etc/${name}.env`;
  const names = await askServer(server, `[ ! -e ${file} ] || sed -n 's/^\\([A-Za-z0-9_]*\\)=.*/\\1/p' ${file}`);
  if (names !== undefined) return names.split('\n');
  throw new StartError(
    `Nothing was shipped, because ssh can't act as root on ${server}. Name root, or a user whose sudo needs no password.`,
  );
}

/** A server that gets all players may replace the world. Behind a cloud's NAT, only its name for ssh has its address. */
async function hasAddresses(server: string, wanted: readonly string[]): Promise<boolean> {
  const named = await addressesOf(server.slice(server.lastIndexOf('@') + 1));
  if (wanted.every((address) => named.includes(address))) return true;
  const own = (await askServer(server, 'hostname -I'))?.split(/\s+/) ?? [];
  return wanted.every((address) => named.includes(address) || own.includes(address));
}

async function testAndBuild(
  { hasBuild }: Project,
  { worldFile, domain, page }: ServerPlan,
  { folder, hasTests }: ShipOptions,
  { terminal }: CommandPorts,
): Promise<void> {
  const begins = (): void => terminal.note("Running your project's tests …\n");
  const tests = hasTests ? await testProject(`${folder}/${worldFile}`, { begins }) : undefined;
  if (tests?.kind === 'failed')
    throw new StartError(`Nothing was shipped, because the tests of your project fail.\n${tests.text}`);
  if (tests?.kind === 'none') terminal.note(`No tests ran, because ${tests.why}.\n`);
  if (!hasBuild || page === undefined) return;
  terminal.note('Building the page …\n');
  if (!(await buildPage(folder, `wss://${domain}`)))
    throw new StartError('Nothing was shipped, because `npm run build` failed. Follow the lines above.');
}

/** Returns the installer's exit code. */
async function upload(
  source: ReleaseSource,
  sent: ReadonlyMap<string, string>,
  { server, mayFound, replaces, restarts }: ShipOptions & { readonly server: string },
  { terminal }: CommandPorts,
): Promise<number> {
  const stage = makeTempFolder('bluemarble-ship-');
  try {
    const leftOut = await writeRelease(source, stage);
    if (leftOut.length > 0)
      terminal.note(`These may be secret, or are links, so they stay here: ${leftOut.join(', ')}\n`);
    terminal.note(`Uploading to ${server}${sent.size === 0 ? '' : `, with ${[...sent.keys()].join(', ')}`} …\n`);
    const flags = [
      ...(mayFound ? ['--new'] : []),
      ...(replaces ? ['--replace'] : []),
      ...(restarts ? ['--restart'] : []),
    ];
    const line = Buffer.from(environmentFile(sent)).toString('base64');
    return await sendToServer(server, receivingScript(source.plan.name, flags), line, stage);
  } finally {
    removeFolder(stage);
  }
}

/** `printf` is part of the shell, so no process gets the secrets as an argument. */
function receivingScript(name: string, flags: readonly string[]): string {
  return [
    'set -eu; umask 022; read -r secrets',
    `mkdir -p /srv/${name}.releases`,
    `release=$(mktemp -d /srv/${name}.releases/$(date -u +%Y%m%d-%H%M%S)-XXXX)`,
    'tar -xzmf - --no-same-owner -C "$release" || { rm -rf "$release"; exit 1; }',
    'chmod -R a+rX,go-w "$release"; chmod 750 "$release/project"',
    `printf %s "$secrets" | base64 -d | sh "$release/${OUT}/${INSTALLER}" ${flags.join(' ')}`,
  ].join('; ');
}

/** Returns the exit code. The game is live in any case. */
async function checkConsole(domain: string, name: string, waitMs: number, ports: CommandPorts): Promise<number> {
  const url = `https://${domain}`;
  const fault = await awaitHttps(url, SESSION_PATH, waitMs, ports);
  ports.terminal.note(
    fault === undefined
      ? `The staff's console is at ${url}. On the server, add people with \`${name} access staff add\`.\n`
      : `The game is live, but the console at ${url} doesn't answer (${fault}). Point that name at the server, and see \`journalctl -u ${name}\`.\n`,
  );
  return fault === undefined ? 0 : EXIT_NOT_DONE;
}

/** Returns why the path can't be reached, or `undefined` once it can. */
async function awaitHttps(
  url: string,
  path: string,
  waitMs: number,
  { clock, terminal }: CommandPorts,
): Promise<string | undefined> {
  const untilMs = clock.monotonicMs() + waitMs;
  for (let isFirst = true; ; isFirst = false) {
    const fault = await faultOfUrl(url + path);
    if (fault === undefined || clock.monotonicMs() >= untilMs) return fault;
    if (isFirst) terminal.note(`Waiting for ${url} and its certificate …\n`);
    await waitFor(clock, LOOK_MS).over;
  }
}
