// Begins a moment in all logs of a world, and has its machines set their files apart.
//
// `take.ts` calls it. Nobody pauses: markers cut the logs, as in a continuous backup. A machine that doesn't answer is
// left out, if other nodes lead all logs.
import { StartError } from '../../adapters/node/start-error.ts';
import { majority } from '../../base/quorum.ts';
import { logsOf } from '../../services/changes/unfinished-changes.ts';
import { holdersOf } from '../../services/topology/growth.ts';
import { STORE_NAME, storeCopies } from '../../services/topology/store-plan.ts';
import { nodePlan, type Topology } from '../../services/topology/topology.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { type LogSource, MissedMoment } from './cut-logs.ts';
import type { MarkedNode, PartAnswer } from './part.ts';
import type { Parts } from './parts.ts';

export type Cut = Extract<PartAnswer, { kind: 'cut' }>;

export interface TakenMoment {
  /** It's 0 for a stopped world. */
  readonly moment: number;
  /** Has each machine's files. */
  readonly cuts: ReadonlyMap<string, Cut>;
  readonly sources: readonly LogSource[];
}

/** Another command's files are still set apart. */
export class OtherBackup extends StartError {}

/** The moment has all play that was confirmed before the call. Throws `MissedMoment`, or another `StartError`. */
export async function takeMoment(parts: Parts, topology: Topology): Promise<TakenMoment> {
  const next = parts.isRunning ? (await mark(parts, 0)).map((node) => node.next) : [];
  const moment = Math.max(0, ...next);
  const marked = moment === 0 ? [] : await mark(parts, moment);
  const cuts = new Map<string, Cut>();
  for (const [host, answer] of await parts.askAll({ step: 'cut' })) {
    if (answer?.kind === 'cut') cuts.set(host, answer);
    if (answer?.kind !== 'refused') continue;
    const sentence = `No backup was made, because at ${host} ${answer.sentence}.`;
    throw answer.isBusy === true ? new OtherBackup(sentence) : new StartError(sentence);
  }
  const paths = [...cuts.values()].flatMap(({ files }) => files.map(({ path }) => path));
  const hasFiles = new Set(paths.map(nodeOfPath));
  const copied = marked.filter(({ name }) => hasFiles.has(name));
  const sources = parts.isRunning ? ledLogs(topology, copied) : storedLogs(topology, hasFiles, paths);
  return { moment, cuts, sources };
}

/** Returns the first name in a path below the world's folder. */
export function nodeOfPath(path: string): string {
  return path.split(/[/\\]/)[0] ?? '';
}

async function mark(parts: Parts, moment: number): Promise<readonly MarkedNode[]> {
  return [...(await parts.askAll({ step: 'mark', moment }))].flatMap(([host, answer]) => {
    if (answer?.kind !== 'refused') return answer?.kind === 'marked' ? answer.nodes : [];
    throw new StartError(
      `No backup was made, because ${host} runs an earlier release. Use that release's command, or finish the upgrade.`,
    );
  });
}

function ledLogs(topology: Topology, marked: readonly MarkedNode[]): readonly LogSource[] {
  const sourcesOf = (number: number, name: string): readonly LogSource[] =>
    marked.flatMap((node) => {
      const nodes = topology.nodes.filter((plan) => plan.name === node.name);
      return node.logs.filter(({ log }) => log === number).map(({ committed }) => ({ number, name, nodes, committed }));
    });
  const logs = logsOf(topology).map(({ number, name }) => {
    const [source] = sourcesOf(number, name);
    if (source === undefined) throw new MissedMoment(`no node that leads ${name} has answered`);
    return source;
  });
  const copies = storeCopies(topology);
  const stores = sourcesOf(STORE, STORE_NAME).filter(({ nodes }) => nodes.some(({ id }) => copies.includes(id)));
  if (marked.some(({ hasStore }) => hasStore) && stores.length < majority(copies.length))
    throw new MissedMoment("most copies of the store haven't answered");
  return [...logs, ...stores];
}

/** Each confirmed entry is on a majority of its log's holders, so any majority has it. */
function storedLogs(topology: Topology, hasFiles: ReadonlySet<string>, paths: readonly string[]): readonly LogSource[] {
  const logs = logsOf(topology).map((plan) => {
    const holders = holdersOf(plan).map((id) => nodePlan(topology, id));
    const nodes = holders.filter(({ name }) => hasFiles.has(name));
    if (nodes.length >= majority(holders.length)) return { number: plan.number, name: plan.name, nodes };
    throw new StartError(`No backup was made, because most nodes of ${plan.name} have no data. Start the world first.`);
  });
  const stores = storeCopies(topology)
    .map((id) => nodePlan(topology, id))
    .filter(({ name }) => paths.some((path) => path.replaceAll('\\', '/').startsWith(`${name}/${STORE_NAME}/`)));
  return [...logs, ...stores.map((node) => ({ number: STORE, name: STORE_NAME, nodes: [node] }))];
}
