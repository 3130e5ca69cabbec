// Lists a running world's problems, each with a sentence and its entry in the runbook.
//
// The screen (`host/status/screen.ts`) and the page show them. Pure.
import type { HoldingsTotals, NodeCondition, WorldView } from './world-view.ts';
import { listed } from '../../base/listed.ts';

type TroubleSources = Pick<WorldView, 'nodes' | 'troubles'> &
  Partial<Pick<WorldView, 'groups' | 'holdings' | 'realms' | 'regions' | 'upMs'>>;

/** A slow machine needs so long to start a whole world. */
const START_MS_MAX = 60_000;

export interface Problem {
  readonly text: string;
  /** A heading of docs/operate/runbook.md. */
  readonly entry: string;
}

const NOT_RUNNING = "A node doesn't run";
const DATA_ERROR = "DATA ERROR: gold or items don't add up";
const NO_LEADER = 'A group has no leader';
const SLOW = 'The world is slow';
const SITE_LOST = 'A site is lost';
const NO_PRIMARY = 'A region has no primary';
/** By what a node reports a trouble about; the first that fits counts. */
const ENTRIES: readonly (readonly [about: RegExp, entry: string])[] = [
  // A studio may name its feature as it likes: `stores.buy in economy`.
  [/ in |^events$/, 'A feature has an error'],
  [/^(link |sanctions of |site$)/, 'A machine is cut off'],
  [/^((rules|sessions) of |upgrade$)/, "An upgrade or a publish isn't finished"],
  [/^audit log$/, 'A disk is filling up'],
  [/^(clock$|store of )/, 'The clock is wrong'],
  [/^backup/, 'The backup is behind'],
  [/^hang$/, 'A rule hangs'],
  [/^homes$/, 'A shard is away'],
  [/^sagas$/, 'A saga is stuck'],
  [/^effects$/, 'An effect is stuck'],
  [/^(undo$|gifts$|erasures)/, "Work on players isn't finished"],
  [/^copy$/, 'This world is a copy'],
  [/^keys$/, 'Keys are paused'],
  [/^replacement$/, 'A machine is gone'],
  [/^lost$/, 'A group lost most of its members'],
  [/^blank copies$/, NO_PRIMARY],
  [/^machine$/, 'A certificate is damaged or ends soon'],
  [/^(log-ins|slow-query|slow-rule)$/, SLOW],
  [/^load of /, 'A region is overloaded'],
  [/^(archive|streams|cache|log |log-in services$)/, 'An external service fails'],
  [/^(group |region |store)/, 'A folder went back in time'],
];

/** By why a node doesn't run. */
const CAUSES: readonly (readonly [cause: RegExp, entry: string])[] = [
  [/has lost the data of its folder/, 'A folder is empty'],
  [/"A folder is damaged"/, 'A folder is damaged'],
  [/"Data of another version"|newer BlueMarble/, 'Data of another version'],
];

/** The headings that problems name. */
export const runbookEntries: readonly string[] = [
  NOT_RUNNING,
  DATA_ERROR,
  NO_LEADER,
  NO_PRIMARY,
  SITE_LOST,
  ...[...ENTRIES, ...CAUSES].map(([, entry]) => entry),
];

/** What each state of a node's process means and what helps, where the supervisor has no cause to name. */
const CONDITIONS: Partial<Record<NodeCondition, (name: string) => string>> = {
  restarting: () => 'restarting',
  down: (name) => `stopped. To start it, run \`bluemarble node restart ${name}\``,
  failed: (name) => `fails at every start. Read ${name}.stderr in the world's folder`,
  paused: (name) => `paused. To let it go on, run \`bluemarble fault resume ${name}\``,
  silent: () => "runs but doesn't answer",
  away: () => "unreachable, because its machine doesn't answer",
};

const GONE: readonly NodeCondition[] = ['down', 'failed', 'away'];

/** Causes before what follows from them. Each text begins with what it is about; what several of them share stands once. */
export function problemsOf({
  nodes,
  troubles,
  holdings,
  groups = [],
  realms = [],
  regions = [],
  upMs = 0,
}: TroubleSources): readonly Problem[] {
  const found = new Map<string, { readonly names: Set<string>; readonly entry: string }>();
  const add = (name: string, text: string, entry: string): void => {
    const known = found.get(text) ?? { names: new Set<string>(), entry };
    found.set(text, known);
    known.names.add(name);
  };
  const gone = new Set(nodes.flatMap(({ name, condition }) => (GONE.includes(condition) ? name : [])));
  for (const { realm, state, nodes: own } of realms) {
    const advice = `If they are gone for good, run \`bluemarble realm restore ${realm}\``;
    if (state !== 'merged' && own.every((name) => gone.has(name)))
      add(realm, `none of its nodes runs. ${advice}`, SITE_LOST);
  }
  for (const { name, cause, condition, hang } of nodes) {
    // Its trouble says why it's silent.
    if (hang !== undefined && condition === 'silent') continue;
    const text = cause ?? CONDITIONS[condition]?.(name);
    if (text !== undefined) add(name, text, CAUSES.find(([pattern]) => pattern.test(text))?.[1] ?? NOT_RUNNING);
  }
  for (const { node, about, text } of troubles)
    add(node, text, ENTRIES.find(([pattern]) => pattern.test(about))?.[1] ?? NOT_RUNNING);
  // A world that starts has no leaders yet, and nothing is wrong with it. Later, a node may start again and again.
  if (upMs > START_MS_MAX || !nodes.some(({ condition }) => condition === 'starting')) {
    for (const { group, leader, mayHaveLeader } of groups) {
      if (mayHaveLeader === true) add(group, 'no leader answered in time, so players may have to wait', SLOW);
      else if (leader === undefined) add(group, "no leader, so players can't change anything there", NO_LEADER);
    }
    const isSlow = nodes.some(({ kind, condition }) => kind === 'region' && condition === 'silent');
    for (const { region, isSought, epoch } of regions) {
      // Epoch 0 means that no node has described the region.
      if (epoch === 0 && isSlow) add(region, 'no primary answered in time, so players may have to wait', SLOW);
      else if (isSought) add(region, "no primary, so players can't enter, chat or craft there", NO_PRIMARY);
    }
  }
  return [
    ...(holdings === undefined || isBalanced(holdings) ? [] : [{ text: unbalanced(holdings), entry: DATA_ERROR }]),
    ...[...found].map(([text, { names, entry }]) => ({ text: `${listed([...names])}: ${text}`, entry })),
  ];
}

export function troublesOf(watched: TroubleSources): readonly string[] {
  return problemsOf(watched).map(({ text }) => text);
}

/** Whether all gold and items are somewhere, and nothing that was not made. */
export function isBalanced({ gold, items, stacks = [], between }: HoldingsTotals): boolean {
  return (
    [gold, items, ...stacks].every(({ expected, counted }) => expected === counted) && (between?.miscounts ?? 0) === 0
  );
}

/** Returns `; expected 5 × flask, found 4` for each kind of stack that doesn't add up. */
export function unbalancedStacks({ stacks = [] }: HoldingsTotals): string {
  const wrong = stacks.filter(({ expected, counted }) => expected !== counted);
  return wrong.map(({ kind, expected, counted }) => `; expected ${expected} × ${kind}, found ${counted}`).join('');
}

function unbalanced(totals: HoldingsTotals): string {
  const { gold, items, between } = totals;
  const sums = `expected ${gold.expected} gold and ${items.expected} items, found ${gold.counted} gold and ${items.counted} items`;
  const lost =
    between !== undefined && between.miscounts > 0 ? `, and ${between.miscounts} deliveries between shards differ` : '';
  return `DATA ERROR in economy: ${sums}${unbalancedStacks(totals)}${lost}. Stop the world now with \`bluemarble down --all\`, keep its folder, and report this`;
}
