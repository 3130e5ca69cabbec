// Tries a change of rules on the world's current state, in a worker thread, before any node starts.
//
// `up` tries each change this way, and refuses one that would leave a log with its old rules. `--dry-run` prints the
// findings and exits. If a studio's migration never finishes, the thread is terminated.
import { lookInto } from '../../adapters/node/files/disk.ts';
import { startThread, workInThread } from '../../adapters/node/processes/thread.ts';
import { systemClock } from '../../adapters/node/clock.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { CorruptionError, ForeignDataError } from '../../base/errors.ts';
import { endOfState, newestStates, type StoredState } from '../../runtime/stored-log.ts';
import type { Clock } from '../../runtime/ports.ts';
import { logRules, type WorldCode } from '../../services/topology/log-rules.ts';
import { shardsOf } from '../../services/topology/shards.ts';
import { surroundingsOf } from '../../services/topology/surroundings.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { NamedFeatures } from '../../presets/changes/former-world.ts';
import { hiddenInStore } from '../../presets/changes/unnamed-losses.ts';
import { stockFeatures, worldFeatures } from '../../presets/registry.ts';
import type { Feature } from '../../world/core/feature.ts';
import { holdersIn } from '../../world/changes/removed-stock.ts';
import { isSagas } from '../status/audits.ts';
import { readAsDigest } from '../code/known-files.ts';
import { spanOf } from '../core/duration.ts';
import { isCodeKept, keptFeatures, settleCode, studioCode } from '../core/kept-code.ts';
import { byteCount, grouped } from '../core/lines.ts';
import { slowChangeLines } from '../status/long-pauses.ts';
import {
  ChangeRefused,
  type FeatureTrial,
  type FeatureStateSummary,
  type LogToTry,
  type LogTrial,
  tryLog,
} from '../code/log-trial.ts';
import { heldLines } from '../status/removed-goods.ts';
import { retryIfFileVanishes } from '../checkpoints/restoring.ts';
import { storedInEtcd } from '../machines/etcd-log.ts';
import { logFolders } from '../machines/log-files.ts';
import { readHang, removeHang, startWatchdog } from '../../adapters/node/processes/watchdog.ts';
import { HANG_MS } from '../hangs/hang-watch.ts';
import { hangText } from '../status/hanging-rules.ts';
import { indentFurtherLines } from '../../base/plain-text.ts';

/** A log is blocked while it changes, so the author should know if a change takes longer than this. */
const TRIAL_MS_MAX = 60_000;
const UNREADABLE =
  "no copy of its rows could be read, so the change wasn't tried. Look at `bluemarble status`, and publish again";

export interface ChangeToTry {
  readonly folder: string;
  /** The topology after the change. */
  readonly topology: Topology;
  /** The groups and regions that change. */
  readonly logs: readonly string[];
  /** These of them keep their rules. The trial only takes them over from a former engine. */
  readonly crossing?: readonly string[];
  /** The studio's world file, and the digest that it had when it was read. */
  readonly own: { readonly file: string; readonly digest: string } | undefined;
  /** A folder with copies of the logs that other machines have. It's laid out like the world's. */
  readonly fetched?: string | undefined;
  /** Each log has reached this position, so the trial refuses a copy that ends earlier. */
  readonly ends?: ReadonlyMap<string, number>;
  /** The previous code, and the topology after a rollback to it. */
  readonly back?: { readonly topology: Topology; readonly digest: string } | undefined;
}

export interface ChangeTrial {
  readonly logs: readonly LogTrial[];
  /** Whether a former engine still has one of these logs. */
  readonly hasFormer?: boolean;
  /** A sentence that explains to the author why the change is refused. */
  readonly refusal?: string | undefined;
}

type TrialMessage =
  | { readonly kind: 'at'; readonly log: string; readonly feature: string | undefined }
  | { readonly kind: 'crossed' }
  | { readonly kind: 'tried'; readonly trial: LogTrial }
  | { readonly kind: 'refused'; readonly sentence: string }
  | { readonly kind: 'done' };

/**
 * Nodes may be running: the trial sees what they had on disk a moment ago. `limitMs` limits the time for one feature,
 * or for a thousand log entries. `stopped` cancels the trial, and the result then proves nothing.
 */
export function tryChange(
  change: ChangeToTry,
  {
    clock,
    limitMs = TRIAL_MS_MAX,
    stopped,
  }: { readonly clock: Clock; readonly limitMs?: number | undefined; readonly stopped?: Promise<unknown> },
): Promise<ChangeTrial> {
  const logs: LogTrial[] = [];
  let hasFormer = false;
  const found = (refusal?: string): ChangeTrial => ({ logs, refusal, ...(hasFormer && { hasFormer }) });
  let at = 'its thread starts';
  removeHang(change.folder);
  return tryInThread<TrialMessage, ChangeTrial>(import.meta.url, change, {
    clock,
    limitMs,
    stopped: stopped?.then(() => found()),
    heard(said) {
      if (said.kind === 'refused') return found(said.sentence);
      if (said.kind === 'done') return found();
      if (said.kind === 'crossed') hasFormer = true;
      else if (said.kind === 'tried') logs.push(said.trial);
      else at = `${said.log}: ${said.feature === undefined ? 'its entries are applied' : `"${said.feature}" changes`}`;
      return undefined;
    },
    late: () =>
      found(
        hangInReplay(change, false) ??
          `${at}, which has taken more than ${spanOf(limitMs)} so far. Calls to that log would wait for as long. Make ` +
            'it faster, or allow more time with --trial-limit',
      ),
    ended: (cause) =>
      found(hangInReplay(change, true) ?? `${at}, and that ended it${cause === undefined ? '' : `: ${String(cause)}`}`),
  });
}

/** Names the stored entry in which the thread hangs or has ended. Its note stays, for `bluemarble feature skip`. */
function hangInReplay({ folder, topology }: ChangeToTry, hasEnded: boolean): string | undefined {
  const hang = readHang(folder);
  // The change itself has no term.
  if (hang !== undefined && hang.term > 0 && (hasEnded || hang.forMs >= HANG_MS))
    return hangText(topology, { ...hang, hasEnded });
  removeHang(folder);
  return undefined;
}

export interface ThreadTrial<Message, Result> {
  readonly clock: Clock;
  /** How long the thread may be silent. */
  readonly limitMs: number;
  readonly memoryMb?: number;
  /** Cancels the trial when it resolves. */
  readonly stopped?: Promise<Result> | undefined;
  /** Returns the result, or `undefined` if the message only reports progress. */
  heard(message: Message): Result | undefined;
  late(): Result;
  ended(cause: unknown): Result;
}

/** Runs a studio's code, which may never finish, in a thread. The first result terminates the thread. */
export function tryInThread<Message, Result>(
  module: string,
  task: unknown,
  trial: ThreadTrial<Message, Result>,
): Promise<Result> {
  const { promise, resolve } = Promise.withResolvers<Result>();
  const { clock, limitMs, memoryMb } = trial;
  let forget = (): void => {};
  const end = (result: Result): void => {
    forget();
    void thread.end();
    resolve(result);
  };
  const waitAgain = (): void => {
    forget();
    forget = clock.wakeAt(clock.monotonicMs() + limitMs, () => end(trial.late()));
  };
  const said = (message: unknown): void => {
    const result = trial.heard(message as Message);
    if (result === undefined) waitAgain();
    else end(result);
  };
  const thread = startThread(module, task, { said, ended: (cause) => end(trial.ended(cause)) }, memoryMb);
  waitAgain();
  void trial.stopped?.then(end);
  return promise;
}

/** Runs in the worker thread. */
async function tryAll(change: ChangeToTry, say: (said: TrialMessage) => void): Promise<void> {
  startWatchdog(change.folder);
  let current = 'the world';
  const refusals: string[] = [];
  try {
    const code = await codeOf(change);
    for (const { name, number, isRegion, plan, stored } of changedLogs(change)) {
      current = name;
      try {
        const state = await stored();
        mustReach(state, change.ends?.get(name) ?? 0);
        const trial = tryLog({
          isRegion,
          stored: state,
          here: surroundingsOf(change.topology, number),
          clock: systemClock,
          rules: (refused) => logRules(plan, { ...code, topology: change.topology }, { refused }),
          previousRules: previousRules(change, plan, code),
          keepsRules: change.crossing?.includes(name) === true,
          crossing: () => say({ kind: 'crossed' }),
          at: (feature) => say({ kind: 'at', log: name, feature }),
        });
        // To its rules, a zone has the name of its region.
        if (trial !== undefined) say({ kind: 'tried', trial: { ...trial, log: name } });
      } catch (cause) {
        // Goods take days to leave a feature, so the operator must hear of all logs that hold some.
        if (!(cause instanceof ChangeRefused) || holdersIn(cause.message).length === 0) throw cause;
        refusals.push(`${name}: ${cause.message}`);
      }
    }
  } catch (cause) {
    const isSentence = [ChangeRefused, ForeignDataError, CorruptionError, StartError].some(
      (kind) => cause instanceof kind,
    );
    const why = isSentence && cause instanceof Error ? cause.message : String(cause);
    refusals.push(`${current}: ${why}`);
  }
  say(refusals.length === 0 ? { kind: 'done' } : { kind: 'refused', sentence: refusals.join('.\n') });
}

function mustReach(state: StoredState | undefined, end: number): void {
  const reached = state === undefined ? 0 : endOfState(state).index;
  if (reached >= end) return;
  if (state === undefined) throw new ChangeRefused(UNREADABLE);
  throw new ChangeRefused(
    `the copy for the trial ends at entry ${reached} of ${end}, so it may lack rows. Publish again, or on the machine that leads this log`,
  );
}

/** The new code isn't kept yet, so only its registry finds the features of both files. */
function previousRules(
  { folder, back }: ChangeToTry,
  plan: ChangedLog['plan'],
  code: WorldCode,
): LogToTry['previousRules'] {
  if (back === undefined) return undefined;
  const { topology, digest } = back;
  const previous = {
    features: worldFeatures(keptFeatures(folder, digest)),
    studio: studioCode(folder, digest),
    topology,
  };
  const planned = [...topology.groups, ...topology.regions].find(({ number }) => number === plan.number) ?? plan;
  return (refused) => ({ ...logRules(planned, previous, { refused }), find: logRules(plan, code).find });
}

async function codeOf({ folder, own }: ChangeToTry): Promise<WorldCode> {
  if (own === undefined) return { features: stockFeatures, studio: studioCode(folder, '') };
  return { features: worldFeatures(await featuresToTry(folder, own)), studio: studioCode(folder, own.digest) };
}

/**
 * Loads the studio's features. It prefers the kept code, because the file may be on another machine. Throws
 * `ChangeRefused` if the file has changed since it was read.
 */
export async function featuresToTry(folder: string, own: NonNullable<ChangeToTry['own']>): Promise<readonly Feature[]> {
  await settleCode(folder);
  if (isCodeKept(folder, own.digest)) return keptFeatures(folder, own.digest);
  const { features, digest } = await readAsDigest(own.file, own.digest);
  if (digest !== own.digest) throw new ChangeRefused(`${own.file} was changed during the test: run the command again`);
  return features;
}

/** Adds the other shards if one is among the logs. A simulated hub can't serve their players without them. */
export function withAllShards(topology: Topology, logs: readonly string[]): readonly string[] {
  const shards = shardsOf(topology).map(({ name }) => name);
  return shards.some((name) => logs.includes(name)) ? [...new Set([...logs, ...shards])] : logs;
}

export interface ChangedLog {
  readonly name: string;
  readonly number: number;
  readonly isRegion: boolean;
  readonly plan: Parameters<typeof logRules>[0];
  stored(): StoredState | undefined | Promise<StoredState | undefined>;
}

/** Returns the logs that change, each with its newest state on this machine or among the fetched ones. Nodes may be running. */
export function changedLogs({
  folder,
  topology,
  logs,
  fetched,
}: Pick<ChangeToTry, 'fetched' | 'folder' | 'topology' | 'logs'>): readonly ChangedLog[] {
  const { world } = topology;
  const groups = topology.groups.filter(({ name }) => logs.includes(name));
  const roots = fetched === undefined ? [folder] : [folder, fetched];
  const foldersOf = (log: string): readonly string[] =>
    roots.flatMap((root) => [...logFolders(root, topology, log).values()]);
  const disks = [...new Set(groups.flatMap(({ name }) => foldersOf(name)))].map(lookInto);
  // A node's groups share one journal, so read it once for all of them.
  const states = retryIfFileVanishes(() => newestStates(disks, groups, world));
  return [
    ...groups.map((plan) => {
      const { name, number } = plan;
      const isOutside = plan.log === 'etcd' && topology.engines?.log !== undefined;
      const outside = (): Promise<StoredState | undefined> => storedInEtcd(plan, disks, topology);
      return { name, number, isRegion: false, plan, stored: isOutside ? outside : () => states.get(number) };
    }),
    ...topology.regions
      .filter(({ name }) => logs.includes(name))
      .map((plan) => {
        const { name, number } = plan;
        const copies = foldersOf(name).map(lookInto);
        return {
          name,
          number,
          isRegion: true,
          plan,
          stored: () => retryIfFileVanishes(() => newestStates(copies, [plan], world)).get(number),
        };
      }),
  ];
}

/** Returns the error message for a refused change. */
export function refusalOf(refusal: string): string {
  return `This change isn't possible: ${indentFurtherLines(refusal)}. The world is unchanged, and starts with its former features.`;
}

/** Formats the result of one log's trial. It leaves out unchanged states, and features that `world()` adds, such as `$setup`. */
export function logLines({ log, entry, waitMs, features }: LogTrial, loadPauseMs: number = 0): readonly string[] {
  return [
    `${log}, after entry ${grouped(entry)}: its calls wait for about ${grouped(waitMs + loadPauseMs)} ms`,
    ...features
      .filter(({ name }) => !name.startsWith('$'))
      .filter(looksChanged)
      .flatMap(featureLines),
    ...slowChangeLines(waitMs),
  ];
}

/** Names the values that a change deletes or hides, and the goods that it leaves locked. */
export function lossLines(logs: readonly LogTrial[]): readonly string[] {
  return [...deletedLines(logs), ...heldLines(logs)];
}

/** Names what a rollback hides in the CRDT store. */
export function hiddenInStoreLines(former: readonly Feature[], next: NamedFeatures): readonly string[] {
  return hiddenInStore(former, next).map(
    ({ name }) => `This change hides the values of ${name}. The newer file shows them again.`,
  );
}

/** Sums the rows over all logs. */
function deletedLines(logs: readonly LogTrial[]): readonly string[] {
  return [
    ...Map.groupBy(
      logs.flatMap(({ lost }) => lost),
      ({ name }) => name,
    ),
  ].map(([name, all]) => {
    const count = all.reduce((sum, { rows }) => sum + rows, 0);
    const rows = count === 1 ? '1 row' : `${grouped(count)} rows`;
    switch (all[0]?.kind) {
      case 'table':
        return `This change deletes the table ${name} with its ${rows}. The previous file won't bring them back.`;
      case 'column':
        return `This change deletes the values of ${name} in ${rows}. The previous file won't bring them back.`;
      case 'hidden':
      case undefined:
        return `This change hides the values of ${name} in ${rows}. A file with that column shows them again.`;
    }
  });
}

function looksChanged({ before, after }: FeatureTrial): boolean {
  return JSON.stringify(before) !== JSON.stringify(after);
}

function featureLines({ name, before, after }: FeatureTrial): readonly string[] {
  const size = (kept: FeatureStateSummary | undefined): string =>
    kept === undefined ? 'nothing' : byteCount(kept.bytes);
  const counts = (when: string, kept: FeatureStateSummary | undefined): readonly string[] =>
    Object.entries(kept?.facts ?? {})
      .filter(([call]) => !isSagas(call))
      .map(([call, fact]) => `    ${when} ${call}: ${JSON.stringify(fact)}`);
  return [`  ${name}: ${size(before)} become ${size(after)}`, ...counts('before', before), ...counts('after ', after)];
}

workInThread(import.meta.url, (task, say) => tryAll(task as ChangeToTry, say));
