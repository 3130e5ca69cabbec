// `bluemarble replay LOG:ENTRY`: runs one call again on the state before it, and prints what it did.
//
// The world may be running or stopped. It never hears of the replay.
import { prepareForDebugger, stopInNextFunction, withDebugger } from '../../adapters/node/code/debugged-source.ts';
import { OURS, withoutLoadSuffix } from '../../adapters/node/code/import-trace.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { CorruptionError, ForeignDataError } from '../../base/errors.ts';
import { worldFeatures } from '../../presets/registry.ts';
import { endOfState } from '../../runtime/stored-log.ts';
import { openPastLog, type PastRules } from '../../services/restore/past-log.ts';
import { homeIn } from '../../services/topology/surroundings.ts';
import { withZoneFeatures } from '../../services/topology/zone-features.ts';
import { erasures } from '../../system/erasures.ts';
import { type CallName, callNameText } from '../../wire/status/call-place.ts';
import { callClause } from '../../world/core/fault-report.ts';
import { type AskOptions, EXIT_NOT_DONE } from '../core/commands.ts';
import { describeMove } from '../audit/audit-lines.ts';
import { studioCode, withKeptNames } from '../core/kept-code.ts';
import { codeOf } from '../code/remembered-code.ts';
import { planChange } from '../core/world-change.ts';
import { readWorldFile } from '../core/world-file.ts';
import { count, plainText, printResult } from '../core/lines.ts';
import { withKeptTopologies } from '../core/logged-topology.ts';
import { openOthers, type Others } from '../machines/far-world.ts';
import type { LogFilesAnswer } from '../machines/log-files.ts';
import { findWorld, type World } from '../core/world-folder.ts';
import { type CallSources, findCall, findNewest, type FoundCall } from './call-sources.ts';
import type { CorrectedCode } from './corrected-code.ts';
import { erasedSince } from './erased-since.ts';
import { logReplay } from './log-replay.ts';
import { type ChangedRow, type Replay, type ReplayReport, type RuleReport, runReplay } from './replayed-call.ts';
import { storeReplay } from './store-replay.ts';

const ANSWER_MS_MAX = 60_000;
/** `--json` has all changes. */
const CHANGES_SHOWN_MAX = 100;
/** A stack should lead to the studio's own file, and not to the copy that the world keeps. */
const KEPT_COPY = /file:\S*?\/[0-9a-f]{64}\/at(?=\/)/g;
/** A former engine's frames have this folder. */
const PACKED = '/packed-engine/';
const FORMER_NOTE =
  "An earlier release's engine ran this entry, so other rules and printed lines may be missing. --world FILE shows them.";

export interface ReplayOptions extends AskOptions {
  /** A world file with corrected code. */
  readonly file?: string | undefined;
  /** A debugger attaches at this port of the loopback address. */
  readonly debuggerPort?: number | undefined;
}

/** Returns 1 if a rule throws, and otherwise 0. Throws `StartError` if the call can't be replayed. */
export async function replayCall(name: CallName, options: ReplayOptions, terminal: Terminal): Promise<number> {
  const { debuggerPort, isJson } = options;
  if (debuggerPort !== undefined) prepareForDebugger();
  const { replay, source, erased } = await openReplay(name, options).catch((cause: unknown) => {
    if (!(cause instanceof CorruptionError || cause instanceof ForeignDataError)) throw cause;
    throw new StartError(`The state before ${callNameText(name)} can't be read: ${cause.message}`, { cause });
  });
  const entry = callNameText(name);
  if (debuggerPort !== undefined && replay.former !== undefined)
    throw new StartError(
      `An earlier release's engine runs ${entry}, and a debugger can't stop there. Add --world FILE.`,
    );
  const { report, thrown } = runReplay(replay);
  // The entry itself has that player's arguments.
  const gone = erased.find(
    (each) => each === replay.asked?.player || report.rules.some(({ player }) => player === each),
  );
  if (gone !== undefined)
    throw new StartError(`${entry} ran for player ${gone}, who has been erased since. Replay another player's call.`);
  if (debuggerPort !== undefined) {
    const began = (position: number): void => stopInNextFunction(thrown.length === 0 || thrown.includes(position));
    const waiting = (): void =>
      terminal.note('Waiting for a debugger. Open chrome://inspect, or attach your editor.\n');
    withDebugger(debuggerPort, waiting, () => runReplay(replay, began));
  }
  const head = `${entry} at ${new Date(report.timeMs).toISOString()}, from ${source}`;
  const notes = erased.length === 0 ? [] : [`The state lacks the texts of ${count(erased.length, 'erased player')}.`];
  const lines = [head, ...notes, ...linesOf(report)].map(plainText);
  printResult(terminal, isJson, { entry, source, erasedPlayers: erased.length, ...report }, lines);
  return report.rules.some(({ stack }) => stack !== undefined) ? EXIT_NOT_DONE : 0;
}

async function openReplay(
  name: CallName,
  { folder, file }: ReplayOptions,
): Promise<{ readonly replay: Replay; readonly source: string; readonly erased: readonly number[] }> {
  const stored = findWorld(folder);
  if (stored === undefined)
    throw new StartError(`There is no world in ${folder}. Run this on one of its machines, or name it with --data.`);
  const world = withKeptTopologies(stored);
  const found = await withSources(world, (sources) => findCall(name, sources));
  const code = await codeOf(world);
  const topology = withZoneFeatures(world.topology, code.features);
  const erased = await findErased(found, world, { topology, code });
  const replayed = {
    topology,
    code,
    erased,
    corrected: file === undefined ? undefined : await correctedCode(world, file),
  };
  const plan = [...topology.groups, ...topology.regions].find((each) => each.name === name.log);
  const replay = plan === undefined ? storeReplay(found, replayed) : logReplay(plan, found, replayed);
  return { replay, source: found.source, erased };
}

async function findErased(call: FoundCall, world: World, rules: PastRules): Promise<readonly number[]> {
  const home = world.topology.groups.find(({ number }) => number === homeIn(world.topology, erasures.name));
  if (home === undefined) return [];
  const newest = await withSources(world, (sources) => findNewest(home.name, call, sources));
  if (newest === undefined)
    throw new StartError(
      `A replay needs the erasures in ${home.name}, but no copy is reachable. Start a machine that has one.`,
    );
  return erasedSince(openPastLog(rules, home.number, newest), (call.unlogged ?? endOfState(call.history)).timeMs);
}

/** It calls other machines only if this one lacks something. */
async function withSources<Found>(world: World, find: (sources: CallSources) => Promise<Found>): Promise<Found> {
  let others: Others | undefined;
  const ask: CallSources['ask'] = async (question) => {
    others ??= await openOthers(world.folder);
    const host = world.topology.nodes.find((node) => node.name === question.node)?.host ?? '';
    if (others?.machines.reports.has(host) !== true) return undefined;
    return (await others.machines.askOne(host, question, ANSWER_MS_MAX)) as LogFilesAnswer | undefined;
  };
  return find({ world, ask }).finally(() => others?.caller.close());
}

async function correctedCode(world: World, path: string): Promise<CorrectedCode> {
  const file = await readWorldFile(path);
  const features = worldFeatures(file.features);
  return {
    features,
    studio: studioCode(world.folder, file.digest),
    published: () => withZoneFeatures(planChange(withKeptNames(world), file).topology, features),
  };
}

function linesOf({ call, answer, rules, isFormer, droppedLines, rows, moves }: ReplayReport): readonly string[] {
  const changes = [...rows.map(rowLine), ...moves.map(describeMove)];
  const more = changes.length - CHANGES_SHOWN_MAX;
  return [
    ...(isFormer ? [FORMER_NOTE] : []),
    ...(rules.length === 0 && !isFormer ? ['No rule of the game ran.'] : rules.flatMap(ruleLines)),
    ...(droppedLines > 0 ? [`The rules printed ${count(droppedLines, 'more line')}.`] : []),
    // An entry for timers has a command that no feature knows.
    ...(call?.includes('.') === true && !answer.endsWith('unknown-call') ? [`Answer to ${call}: ${answer}`] : []),
    changes.length === 0 ? 'No rows or goods change.' : 'Changes, in this replay only:',
    ...changes.slice(0, CHANGES_SHOWN_MAX).map((change) => `  ${change}`),
    ...(more > 0 ? [`  and ${more} more, which --json lists`] : []),
  ];
}

function ruleLines(rule: RuleReport): readonly string[] {
  const { output, answer, stack, isUndone } = rule;
  const undone = isUndone ? 'was only tried here: it runs again later, or in another shard or zone' : undefined;
  const end = stack === undefined ? (undone ?? answer) : `threw ${readableStack(stack)}`;
  const lines = [...output.map((text) => `printed: ${text}`), ...(end === undefined ? [] : [end])];
  return [rule.rule + callClause(rule), ...lines.flatMap((text) => text.split('\n')).map((line) => `  ${line}`)];
}

/** Leaves out the engine's frames below the studio's rule. */
function readableStack(stack: string): string {
  const lines = withoutLoadSuffix(stack).split('\n');
  const last = lines.findLastIndex(
    (line) => /^ +at .*file:/.test(line) && !line.includes(OURS) && !line.includes(PACKED),
  );
  return lines
    .slice(0, last < 0 ? undefined : last + 1)
    .join('\n')
    .replaceAll(KEPT_COPY, 'file://');
}

function rowLine({ table, before, after }: ChangedRow): string {
  if (before === null) return `${table}: new ${after}`;
  return after === null ? `${table}: deleted ${before}` : `${table}: ${before} becomes ${after}`;
}
