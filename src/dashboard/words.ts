// What is going on, in plain words: the sentence at the top, and what each promise does meanwhile.
//
// The panels show it; screen readers are told when it changes. Pure.
import type { PromiseKind } from '../wire/calls/feature-calls.ts';
import { troublesOf } from '../wire/status/troubles.ts';
import type { FeatureFacts, RegionStanding } from '../wire/page/watch.ts';
import type { NodeView, WorldView } from '../wire/status/world-view.ts';
import type { WorldModel } from './world-model.ts';

export interface Sentence {
  readonly text: string;
  readonly isBad: boolean;
}

/** The promises as players meet them, the strictest first. */
export const PROMISES = [
  { kind: 'linearizable', rule: 'one order for all' },
  { kind: 'regional', rule: 'one writer in each region' },
  { kind: 'convergent', rule: 'copies that merge' },
  { kind: 'ephemeral', rule: 'the newest wins' },
] as const;
export type ShownPromise = (typeof PROMISES)[number]['kind'];

/** Verbs for the best-known features that come with BlueMarble. They stand for all others with the same guarantee. */
const VERBS: ReadonlyMap<string, string> = new Map([
  ['trade', 'trade'],
  ['chat', 'talk'],
  ['crafting', 'craft'],
  ['friends', 'make friends'],
  ['position', 'walk'],
]);

const NAMED_MAX = 3;
/** A row of the table has room for this many names of features. */
const FEATURES_NAMED_MAX = 2;
/** No clock of a machine is that far behind. */
const SIMULATED_MS_MAX = 1e11;
const CONDITIONS = {
  starting: 'is starting',
  up: 'is up',
  paused: 'is stopped',
  silent: 'does not answer',
  restarting: 'ended and is coming back',
  down: 'is down',
  failed: "can't run",
  away: 'is on a machine that does not answer',
} as const satisfies Record<NodeView['condition'], string>;

/** One sentence of state, the worst first. */
export function stateOf(model: WorldModel, nowMs: number): Sentence {
  const { look, heardAtMs } = model;
  if (heardAtMs === undefined) return { text: 'Looking for the world', isBad: false };
  if (model.isAway(nowMs)) {
    return {
      text: `The world does not answer since ${clock(heardAtMs)}. This is how it was; trying again.`,
      isBad: true,
    };
  }
  if (look === undefined) return { text: 'The world is there', isBad: false };
  const broken = look.invariants.find(({ isHeld }) => !isHeld);
  if (broken !== undefined) return { text: `A guarantee is broken: ${broken.text}`, isBad: true };
  const parts = [...nodeWords(look.view), ...faultWords(look.view)];
  if (parts.length > 0) return { text: parts.join('; '), isBad: true };
  const [trouble] = troublesOf(look.view);
  if (trouble !== undefined) return { text: `Trouble at ${trouble}`, isBad: true };
  const [change] = look.view.unfinished ?? [];
  if (change !== undefined) return { text: `Changing: ${change}`, isBad: false };
  return { text: `All ${look.view.nodes.length} nodes are up`, isBad: false };
}

function nodeWords({ nodes }: WorldView): readonly string[] {
  const away = nodes.filter(({ condition }) => condition !== 'up');
  if (away.length > NAMED_MAX) return [`${away.length} of ${nodes.length} nodes are away`];
  return away.map(({ name, condition }) => `${name} ${CONDITIONS[condition]}`);
}

function faultWords({ linkFaults }: WorldView): readonly string[] {
  const [only = ''] = linkFaults;
  if (linkFaults.length > 1) return [`links have ${linkFaults.length} faults`];
  return linkFaults.length === 0 ? [] : [faultOf(only) ?? 'links are faulty'];
}

/** "frames vanish around eu" of `frames vanish: eu / asia,na-east`; `undefined` for what says no sides. */
export function faultOf(text: string): string | undefined {
  const [, what = '', one, other] = /^(.+): ([^:/]+) \/ ([^:/]+)$/.exec(text) ?? [];
  if (one === undefined || other === undefined) return undefined;
  const [few = []] = [one.split(','), other.split(',')].toSorted((a, b) => a.length - b.length);
  return `${what} around ${listed(few)}`;
}

export function conditionOf(node: NodeView): string {
  return CONDITIONS[node.condition];
}

/** Tunable features live where convergent ones do, and go on as long. */
export function shownAs(promise: PromiseKind): ShownPromise {
  return promise === 'tunable' ? 'convergent' : promise;
}

/** Lists what players do under a guarantee, such as "trade" and "use shop". It's empty if no feature has it. */
export function deedsOf(promise: ShownPromise, features: readonly FeatureFacts[]): readonly string[] {
  const all = features.filter((feature) => shownAs(feature.promise) === promise);
  const verbs = all.flatMap(({ name, isOwn }) => (isOwn ? [] : (VERBS.get(name) ?? [])));
  const own = all.filter(({ name, isOwn }) => isOwn && !name.startsWith('$'));
  const others = (own.length + verbs.length === 0 ? all : own).map(({ name }) => name);
  if (others.length === 0) return verbs;
  return [...verbs, `use ${others.length > FEATURES_NAMED_MAX ? `${others.length} features` : others.join(', ')}`];
}

export interface Cell {
  readonly region: string;
  /** Features of this promise whose calls wait in the region. */
  readonly waiting: readonly string[];
  readonly isAll: boolean;
}

/** How a promise fares in each region. */
export function cellsOf(
  promise: ShownPromise,
  features: readonly FeatureFacts[],
  standings: readonly RegionStanding[],
): readonly Cell[] {
  const names = features.filter((feature) => shownAs(feature.promise) === promise).map(({ name }) => name);
  return standings.map(({ region, waiting }) => {
    const held = names.filter((name) => waiting.includes(name));
    return { region, waiting: held, isAll: held.length === names.length && held.length > 0 };
  });
}

/** "asia: players walk and make friends on. To trade, talk and craft they wait for a majority." */
export function meanwhile(features: readonly FeatureFacts[], standings: readonly RegionStanding[]): readonly string[] {
  const sentences = new Map<string, string[]>();
  for (const standing of standings) {
    if (standing.waiting.length === 0) continue;
    const said = sayOf(features, standing);
    sentences.set(said, [...(sentences.get(said) ?? []), standing.region]);
  }
  return [...sentences].map(([said, regions]) => `${listed(regions)}: ${said}`);
}

function sayOf(features: readonly FeatureFacts[], standing: RegionStanding): string {
  if (standing.gateway === undefined) return 'no gateway is left for its players.';
  const fares = PROMISES.map(({ kind }) => ({
    deeds: deedsOf(kind, features),
    cell: cellsOf(kind, features, [standing])[0],
  }));
  const on = fares.toReversed().flatMap(({ deeds, cell }) => (cell?.waiting.length === 0 ? deeds : []));
  const off = fares.flatMap(({ deeds, cell }) => (cell?.isAll === true ? deeds : []));
  const some = fares.flatMap(({ cell }) => (cell === undefined || cell.isAll ? [] : cell.waiting));
  const more = some.length > NAMED_MAX ? [`${some.length - NAMED_MAX} more`] : [];
  // If players can trade but not walk, only their region is down.
  const isLeaderless = off.includes('walk') && !off.includes('trade');
  const until = isLeaderless ? 'until another copy takes the region over' : 'for a majority';
  return [
    on.length === 0 ? '' : `players ${listed(on)} on.`,
    off.length === 0 ? '' : `To ${listed(off)} they wait ${until}.`,
    some.length === 0 ? '' : `Without an answer for now: ${listed([...some.slice(0, NAMED_MAX), ...more])}.`,
  ]
    .filter((part) => part !== '')
    .join(' ');
}

/** "a, b and c". */
export function listed(words: readonly string[]): string {
  if (words.length < 2) return words.join('');
  return `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

/** "12:03:11"; "4.25 s" of a time that was simulated. */
export function clock(unixMs: number): string {
  if (unixMs < SIMULATED_MS_MAX) return `${(unixMs / 1_000).toFixed(2)} s`;
  return new Date(unixMs).toTimeString().slice(0, 8);
}

/** "4 s", "3 min". */
export function span(milliseconds: number): string {
  const seconds = Math.round(milliseconds / 1_000);
  return seconds < 100 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}

export function milliseconds(value: number): string {
  return value < 1_000 ? `${whole(value)} ms` : `${whole(value / 1_000)} s`;
}

/** For where there is little room: 84 thousand is 84k. */
export function brief(value: number): string {
  return value < 10_000 ? String(value) : `${Math.round(value / 1_000)}k`;
}

/** Small numbers keep a digit that tells something. */
export function whole(value: number): string {
  return value.toLocaleString('en', { maximumFractionDigits: value < 10 ? 1 : 0 });
}
