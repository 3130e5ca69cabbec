// `bluemarble backup --to`, `--keep`, `--max-loss` and `--stop`: starts, changes or stops the continuous backup of a running world.
//
// The nodes try the bucket before anything changes, so this process needs no key for it. Each step is safe to repeat.
import { isInside } from '../../adapters/buckets/address.ts';
import { backupKeys, derivedKey } from '../../adapters/buckets/backup-key.ts';
import { hasFile } from '../../adapters/node/files/process-files.ts';
import { systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { loadWholeKey } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { userName } from '../../adapters/node/terminal.ts';
import { toBase64Url } from '../../base/base64url.ts';
import { type SetBackup, setBackup } from '../../services/changes/backup-change.ts';
import { DEFAULT_KEEP_MS, planOf } from '../../services/topology/backup-plan.ts';
import type { NodePlan, Topology } from '../../services/topology/topology.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import type { BackupView } from '../../wire/status/world-view.ts';
import { readJsonOf } from '../core/ask-node.ts';
import { type AskOptions, type CommandPorts, EXIT_NOT_DONE, noWorld } from '../core/commands.ts';
import { formatLongSpan } from '../core/duration.ts';
import { makeChange } from './change-command.ts';
import { movedBackupNotes, unmarkedNote } from './moved-backup.ts';
import { printResult } from '../core/lines.ts';
import { isOperatorsFolder } from '../machines/operators-folder.ts';
import { awaitedRealms, BackupWatch, costOf, hasRecentMoment } from '../status/backup-watch.ts';
import { readPlaces } from '../core/topology-file.ts';
import { waitFor } from '../core/waits.ts';
import { KEY_FILE, TOPOLOGY_FILE } from '../core/world-folder.ts';
import { type OrderKey, sendOrder } from '../backup/backup-orders.ts';
import { CONTENTS_FILE } from '../backup/contents.ts';
import { type KeyReport, keyText, saveOperatorsKey } from '../backup/operators-key.ts';
import { VERSIONED } from '../backup/versioned-bucket.ts';

const AGAIN_MS = 500;
const STATUS_MS_MAX = 3_000;
const ID_BYTES = 12;
const NO_NODE = 'No node answers, so nothing was changed. `bluemarble status` shows whether the world runs.';

export interface BackupRequest extends AskOptions {
  /** The bucket's checked address. By default, the backup keeps its address. */
  readonly to: string | undefined;
  readonly keepMs: number | undefined;
  readonly lossMs?: number | undefined;
  readonly stops: boolean;
  /** A new backup gets no key. */
  readonly isPlain?: boolean | undefined;
  /** The operator has `world.key` on another computer, so this process saves no key. */
  readonly isUnattended?: boolean;
  /** The command waits so long for the first moment that can be restored. */
  readonly waitMs: number;
}

/** `--json` prints this. */
interface BackupReport extends Pick<BackupView, 'lossMs' | 'monthlyWrites'>, Partial<KeyReport> {
  /** `starting` means that the backup is on, but has no recent moment yet. */
  readonly state: 'on' | 'starting' | 'off' | 'refused' | 'unknown';
  readonly isChanged: boolean;
  readonly to?: string;
  readonly keepMs?: number;
  readonly newestAtMs?: number;
  readonly text: string;
}

interface SeenWorld {
  /** This node has answered. */
  readonly node: NodePlan;
  readonly topology: Topology;
  readonly isSupervised: boolean;
  readonly key: OrderKey;
}

/** Returns the exit code. Throws `StartError` for wrong usage. */
export async function runSetBackup(request: BackupRequest, ports: CommandPorts): Promise<number> {
  const report = await changeBackup(request, ports);
  const isDone =
    report.state === 'on' || report.state === 'off' || (report.state === 'starting' && request.waitMs === 0);
  if (request.isJson || isDone) printResult(ports.terminal, request.isJson, report, [report.text]);
  if (!isDone) ports.terminal.note(`${report.text}\n`);
  return isDone ? 0 : EXIT_NOT_DONE;
}

async function changeBackup(request: BackupRequest, ports: CommandPorts): Promise<BackupReport> {
  const world = await lookAtWorld(request.folder);
  if (typeof world === 'string') return refused(world);
  const change = changeFor(request, world.topology);
  const tried = setBackup.edit(world.topology, change, { running: [] });
  if (typeof tried === 'string') return refused(tried);
  const probed =
    request.to === undefined ? undefined : await probe(world, { ...request, to: request.to }, change, ports);
  if (typeof probed === 'string') return refused(probed);
  // The first mark outlasts an interrupted command, and the second has the right time after a slow change.
  const isMarked = await markFormer(world, change, ports);
  const isChanged = await send(change, world, request, ports);
  if (typeof isChanged !== 'boolean') return isChanged;
  if (isMarked) await markFormer(world, change, ports);
  if (change.backup === null) {
    const left = world.topology.backup && ` ${world.topology.backup.to} keeps what it has, until you delete it.`;
    return { state: 'off', isChanged, text: `The continuous backup is off.${left ?? ''}` };
  }
  const { to, keepMs } = change.backup;
  const topology = { ...world.topology, backup: change.backup };
  const statuses = await statusesOf(topology);
  const view = new BackupWatch().see(topology, statuses, ports.clock.wallMs());
  const { lossMs, monthlyWrites } = view ?? {};
  const setting = { isChanged, to, keepMs, ...(lossMs && monthlyWrites && { lossMs, monthlyWrites }), ...probed };
  const on = `The world backs up to ${to}, and keeps ${formatLongSpan(keepMs)}.`;
  const cost = view === undefined ? '' : `\nThe backup ${costOf(view)}, depending on play.`;
  for (const note of movedBackupNotes(world.topology.backup?.to ?? to, to)) ports.terminal.note(`${note}\n`);
  if (isChanged && request.waitMs > 0) ports.terminal.note('Waiting until the bucket can restore the world …\n');
  const awaited = awaitedRealms(topology, statuses);
  if (awaited !== undefined && request.waitMs > 0) ports.terminal.note(`${awaited}\n`);
  const { newestAtMs, isEncrypted } = (await awaitMoment(world, to, request.waitMs, ports)) ?? {};
  if (newestAtMs === undefined) {
    const why = awaitedRealms(topology, await statusesOf(topology)) ?? '`bluemarble status` shows its age.';
    const text = `${on} It has no recent moment to restore yet. ${why}${cost}${probed ? `\n${keyText(probed)}` : ''}`;
    return { state: 'starting', ...setting, text };
  }
  const encryption = probed ?? { isEncrypted: isEncrypted === true };
  const text = `${on} Its newest moment is ${new Date(newestAtMs).toISOString()}.${cost}\n${keyText(encryption)}`;
  return { state: 'on', ...setting, newestAtMs, ...encryption, text };
}

/** Asks a node for the topology, since a container's file may be years old. Returns a sentence if none answers. */
async function lookAtWorld(folder: string): Promise<SeenWorld | string> {
  if (isOperatorsFolder(folder))
    throw new StartError(`This command needs ${KEY_FILE}. Run it in the world's folder on one of its machines.`);
  if (!hasFile(`${folder}/${TOPOLOGY_FILE}`)) return noWorld(folder);
  const file = readPlaces(`${folder}/${TOPOLOGY_FILE}`);
  return lookAgain(storingNodes(file), { key: loadWholeKey(`${folder}/${KEY_FILE}`), salt: file.salts?.tokens });
}

async function lookAgain(nodes: readonly NodePlan[], key: OrderKey): Promise<SeenWorld | string> {
  for (const node of nodes) {
    const answer = await sendOrder(node, { kind: 'look' }, key);
    if (answer?.kind === 'seen') return { ...answer, node, key };
  }
  return NO_NODE;
}

function changeFor(request: BackupRequest, { backup, backupId = newId() }: Topology): SetBackup {
  if (request.stops) return { kind: 'set-backup', backup: null };
  const { to = backup?.to, keepMs = backup?.keepMs ?? DEFAULT_KEEP_MS, lossMs = backup?.lossMs ?? null } = request;
  if (to === undefined) throw new StartError('This world has no continuous backup yet. Name its address with --to.');
  if (isInside(to, request.folder))
    throw new StartError(`${to} is inside the world's folder, and would be lost with it. Name another disk, or S3.`);
  if (hasFile(`${to}/${CONTENTS_FILE}`)) throw new StartError(`${to} has a one-time backup. Name a new folder.`);
  return { kind: 'set-backup', backup: planOf({ to, keepMs, lossMs }), id: backupId };
}

/**
 * Returns the backup's key, or a sentence if a node can't use the bucket. Nodes take turns, because each removes all
 * probes that it finds.
 */
async function probe(
  world: SeenWorld,
  request: BackupRequest & { readonly to: string },
  { id }: SetBackup,
  { terminal }: CommandPorts,
): Promise<KeyReport | string> {
  const [{ node: first, topology, key }, { to, isPlain }] = [world, request];
  let found: string | null | undefined;
  const claim = { id: id ?? '', world: topology.world, probe: newId() };
  const keyId = topology.backup?.to === to || isPlain === true ? undefined : backupKeys()[0]?.id;
  const steps = [['claim', first] as const, ...storingNodes(topology).map((node) => ['probe', node] as const)];
  for (const [kind, node] of steps) {
    const answer = await sendOrder(node, { kind, to, claim, keyId, isPlain }, key);
    if (answer?.kind === 'done') found ??= answer.keyId;
    if (answer?.kind === 'refused') return `Nothing was changed, because ${node.name} can't use ${to}: ${answer.why}.`;
    if (kind === 'probe' && node.id === first.id && answer?.kind === 'done' && answer.isVersioned === true)
      terminal.note(`${VERSIONED}\n`);
    if (answer !== undefined) continue;
    if (kind === 'claim' || (await sendOrder(node, { kind: 'look' }, key)) !== undefined)
      return `Nothing was changed, because ${to} didn't answer ${node.name} in time.`;
    terminal.note(`${node.name} doesn't answer, so it hasn't tried the bucket. Check \`bluemarble status\` later.\n`);
  }
  if (typeof found !== 'string') return { isEncrypted: false };
  if (isPlain === true) return `Nothing was changed, because ${to} is encrypted for good. Name a new folder or prefix.`;
  const own = derivedKey(key.key);
  if (found !== own.id || request.isUnattended === true) return { isEncrypted: true, keyId: found };
  return { isEncrypted: true, keyId: found, keyFile: saveOperatorsKey(topology.world, own, [request.folder, to]) };
}

/** Tells the bucket that the change leaves. Returns whether it has a mark now. A broken bucket stops no change. */
async function markFormer(world: SeenWorld, { backup }: SetBackup, ports: CommandPorts): Promise<boolean> {
  const [{ node, topology, key }, to, next] = [world, world.topology.backup?.to, backup?.to ?? null];
  if (to === undefined || to === next) return false;
  const claim = { id: topology.backupId ?? '', world: topology.world, probe: newId() };
  const answer = await sendOrder(node, { kind: 'leave', to, claim, next, nowMs: ports.clock.wallMs() }, key);
  if (answer?.kind !== 'done') ports.terminal.note(`${unmarkedNote(to)}\n`);
  return answer?.kind === 'done';
}

/** Returns whether the topology has changed, or the report of a failure. Supervisors know of publishes and repairs. */
async function send(
  change: SetBackup,
  { node, topology, key, isSupervised }: SeenWorld,
  request: BackupRequest,
  ports: CommandPorts,
): Promise<boolean | BackupReport> {
  if (isSupervised) {
    const { state, isChanged, text } = (await makeChange(change, { ...request, waitMs: 0, finished: '' }, ports))
      .report;
    return state === 'refused' || state === 'unknown' ? { state, isChanged, text } : isChanged;
  }
  const answer = await sendOrder(node, { kind: 'set', change, revision: topology.revision, by: userName() }, key);
  if (answer?.kind === 'done') return answer.isChanged;
  if (answer?.kind === 'refused') return refused(answer.why);
  const text = "No answer came, so the change may still take effect. It's safe to run this command again.";
  return { state: 'unknown', isChanged: false, text };
}

/** Returns the backup's state, once its newest moment is recent. It prints the nodes' troubles meanwhile. */
async function awaitMoment(
  { topology: first, key }: SeenWorld,
  to: string,
  waitMs: number,
  { clock, terminal }: CommandPorts,
): Promise<BackupView | undefined> {
  const [watch, shown, untilMs] = [new BackupWatch(), new Set<string>(), clock.monotonicMs() + waitMs];
  for (;;) {
    const world = await lookAgain(storingNodes(first), key);
    if (typeof world !== 'string' && world.topology.backup?.to === to) {
      const statuses = await statusesOf(world.topology);
      const view = watch.see(world.topology, statuses, clock.wallMs());
      // Only the leader of `world` knows whether the bucket has any moment of a realm that doesn't answer.
      const isSure = view?.realmsBehind === undefined || statuses.some(({ backup }) => backup?.hasMoment === true);
      if (view !== undefined && hasRecentMoment(view) && isSure) return view;
      for (const { name, backup } of statuses) {
        const line = `${name}: ${backup?.trouble}\n`;
        if (backup?.trouble !== undefined && !shown.has(line)) terminal.note(line);
        shown.add(line);
      }
    }
    if (clock.monotonicMs() >= untilMs) return undefined;
    await waitFor(clock, AGAIN_MS).over;
  }
}

async function statusesOf(topology: Topology): Promise<readonly NodeStatus[]> {
  const all = await Promise.all(storingNodes(topology).map((node) => readJsonOf(node, '/v1/status', STATUS_MS_MAX)));
  return all.filter((status) => status !== undefined) as NodeStatus[];
}

function storingNodes({ nodes, lost = [] }: Topology): readonly NodePlan[] {
  return nodes.filter(({ id, isGateway }) => isGateway !== true && !lost.includes(id));
}

function newId(): string {
  return toBase64Url(systemEntropy.bytes(ID_BYTES));
}

function refused(text: string): BackupReport {
  return { state: 'refused', isChanged: false, text };
}
