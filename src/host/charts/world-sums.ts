// Gathers the daily sums and the incidents of a whole world: from this machine, and from the others.
//
// `chart-reader.ts` calls it. A machine has sums only of the logs that it holds, unless all share one PostgreSQL.
// Several machines hold each log, so this picks one of them for each.
import type { EngineAnswer } from '../../runtime/ports.ts';
import { storingHosts } from '../../services/topology/network.ts';
import type { DailySums, LogSums } from '../../wire/staff/daily-sums.ts';
import type { RuleIncidents } from '../../wire/status/incidents.ts';
import { askSums, mergedPlayerDays, type SumsQuestion } from '../archive/daily-sums.ts';
import type { World } from '../core/world-folder.ts';
import { askFoldersExcept, NO_REMOTE_ANSWERS, openOthers } from '../machines/far-world.ts';
import { type FolderQuestion, incidentsIn } from '../machines/machine-questions.ts';
import { isOperatorsFolder } from '../machines/operators-folder.ts';

/** Copies that are this close count as equally new. */
const SAME_TIME_MS = 60_000;

export interface Gathered<Value> {
  readonly value: Value;
  /** Says which machines are missing, and why. */
  readonly notes: readonly string[];
}

export async function gatherSums(world: World, question: SumsQuestion): Promise<Gathered<EngineAnswer<DailySums>>> {
  const isAway = isOperatorsFolder(world.folder);
  const isShared = !isAway && world.topology.engines?.archive?.startsWith('postgres') === true;
  const [here, others] = await Promise.all([
    isAway ? [] : askSums(world.folder, question),
    isShared ? NO_REMOTE_ANSWERS : askOthers(world, { kind: 'daily-sums', ...question }),
  ]);
  const answers = [here, others.reported.flatMap((each) => (each.kind === 'daily-sums' ? [each.sums] : []))].flat();
  const found = answers.flatMap((answer) => (answer.kind === 'done' ? [answer.value] : []));
  if (found.length === 0) return { value: answers[0] ?? { kind: 'unavailable', why: 'no machine answers' }, notes: [] };
  const failures = new Set(answers.flatMap((answer) => (answer.kind === 'done' ? [] : [answer.why])));
  const copies = found.flatMap(({ logs }) => logs);
  const logs = Array.from(Map.groupBy(copies, ({ log }) => log).values(), (each) => each.reduce(betterOf));
  return {
    value: { kind: 'done', value: { logs, playerDays: mergedPlayerDays(found) } },
    notes: [...silenceOf(others.silent), ...Array.from(failures, (why) => `A machine can't read its sums: ${why}.`)],
  };
}

export async function gatherIncidents(world: World): Promise<Gathered<readonly RuleIncidents[]>> {
  const { reported, silent } = await askOthers(world, { kind: 'incidents' });
  const elsewhere = reported.flatMap((each) => (each.kind === 'incidents' ? each.rules : []));
  const here = isOperatorsFolder(world.folder) ? [] : incidentsIn(world.folder);
  return { value: [...here, ...elsewhere], notes: silenceOf(silent) };
}

async function askOthers({ folder, here = [] }: World, question: FolderQuestion): ReturnType<typeof askFoldersExcept> {
  const others = await openOthers(folder);
  if (others === undefined) return NO_REMOTE_ANSWERS;
  // A machine that is cut off has just missed a poll. Asking it again would hold the page up for a minute.
  const isHere = (host: string): boolean =>
    others.topology.nodes.some((node) => node.host === host && here.includes(node.name));
  const away = [...storingHosts(others.topology)].filter((host) => !others.machines.reports.has(host) && !isHere(host));
  const { reported, silent } = await askFoldersExcept(new Set(away), others, question).finally(() =>
    others.caller.close(),
  );
  return { reported, silent: [...away, ...silent] };
}

function silenceOf(silent: readonly string[]): readonly string[] {
  return silent.length === 0
    ? []
    : [`Figures may be missing, because these machines don't answer: ${silent.join(', ')}.`];
}

/** A machine that has joined late may lack a log's early days, and one that has given it up lacks the latest. */
export function betterOf(one: LogSums, other: LogSums): LogSums {
  const lacking = ({ gaps }: LogSums): number => gaps.reduce((sum, { fromDay, toDay }) => sum + toDay - fromDay + 1, 0);
  const isEquallyNew = Math.abs(one.atMs - other.atMs) <= SAME_TIME_MS;
  const lead = (isEquallyNew ? lacking(other) - lacking(one) : one.atMs - other.atMs) || one.place - other.place;
  return lead >= 0 ? one : other;
}
