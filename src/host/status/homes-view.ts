// Reports in `status` how the shards of an economy with homes stand: the rules that need the hub, and what is stuck.
//
// `view.ts` and `screen.ts` call it. It's pure.
import type { Topology } from '../../services/topology/topology.ts';
import { HOMES_AUDIT } from '../../wire/economy/homes.ts';
import { GOODS } from '../../wire/economy/orders.ts';
import type { GroupAudit } from '../../wire/status/status.ts';
import type { HomeView, TroubleView } from '../../wire/status/world-view.ts';
import { count, grouped } from '../core/lines.ts';
import { mostAdvancedCopies, readFact } from './audits.ts';
import { listed } from '../../base/listed.ts';

/** A problem names this many players. The JSON has all. */
const NAMED_MAX = 10;
/** The JSON lists all rules that need the hub. */
const HUB_RULES_MAX = 3;
const TABLE = /^[\w-]+\.\w+$/;
/** A studio can't change the engine's rules, or those of these stock features. */
const FIXED_RULE = /^(?:\$|(?:holdings|purchases|seasons)[. ])/;
const SEND_ADVICE =
  'Only the hub sends the events of a linearizable rule. Make it a regional command with `costs`, or add { perRealm: true }';

/** Returns an empty list for a world without homes. */
export function homesIn(audits: readonly GroupAudit[], { groups }: Pick<Topology, 'groups'>): readonly HomeView[] {
  const nameOf = (log: number): string => groups.find(({ number }) => number === log)?.name ?? `log ${log}`;
  return mostAdvancedCopies(audits).flatMap(({ group: shard, facts }) => {
    const audit = readFact(HOMES_AUDIT.shape.value, facts[HOMES_AUDIT.name]);
    if (audit === undefined) return [];
    const { waiting, late, loans, unfit, silent } = audit.standing;
    const { repaired, unnamed } = audit;
    const inHub = audit.standing.inHub.toSorted((a, b) => b.count - a.count);
    return [{ shard, waiting, late, loans, unfit, silent: silent.map(nameOf), repaired, unnamed, inHub }];
  });
}

/** Names the rules that need the hub most often. A studio can act on shared tables, so those come first. */
export function hubSentences(homes: readonly Pick<HomeView, 'inHub'>[]): readonly string[] {
  const all = homes.flatMap(({ inHub }) => inHub);
  const own = all.filter(({ rule, cause }) => !FIXED_RULE.test(rule) && !cause.startsWith('$'));
  const onTables = own.filter(({ cause }) => TABLE.test(cause));
  const shown = [...new Set([...onTables, ...own])].slice(0, HUB_RULES_MAX);
  const tables = [...new Set(shown.map(({ cause }) => cause))].filter((cause) => TABLE.test(cause));
  const advice = `If the rows of ${tables.join(' or ')} belong to players and have no bag, add .ownedBy('player')`;
  const ofRegions = all.reduce((sum, each) => sum + (each.rule.startsWith(GOODS) ? each.count : 0), 0);
  return [
    ...shown.map(({ rule, cause, count: times }) => `${rule} needs ${cause} (${grouped(times)} ×)`),
    ...(tables.length > 0 ? [advice] : []),
    ...(shown.some(({ cause }) => cause.startsWith('send(')) ? [SEND_ADVICE] : []),
    ...(ofRegions > 0
      ? [`Regional rules need the hub for their bags, costs and orders (${grouped(ofRegions)} ×)`]
      : []),
  ];
}

export function homeTroubles(homes: readonly HomeView[]): readonly TroubleView[] {
  return homes.flatMap((home) =>
    Array.from(problemsOf(home), (text) => ({ node: home.shard, about: 'homes', text, times: 1, lastsMs: 0 })),
  );
}

function* problemsOf({ silent, late, unfit, repaired, unnamed }: HomeView): Iterable<string> {
  for (const shard of silent)
    yield `${shard} doesn't answer, so calls that need it fail. Check its links, or start its nodes with \`bluemarble node restart\``;
  if (late > 0) yield `${count(late, 'rule')} will run late, once \`bluemarble status\` shows a leader for every shard`;
  if (unfit > 0)
    yield `the rows of ${count(unfit, 'player')} don't fit the tables, so their calls fail. Bring the former tables back with \`bluemarble publish\``;
  if (unnamed > 0)
    yield `a shard has also lost ${count(unnamed, 'older trade')} whose players nobody remembers, so goods may be doubled. Only \`bluemarble up --backup ADDRESS --replace\` takes all shards back together`;
  if (repaired.length === 0) return;
  yield `a shard has lost entries, so these players may have lost or gained goods: ${listed(repaired, NAMED_MAX)}. Their goods are held until you release them. Check each with \`bluemarble world audit player ${repaired[0]}\``;
}
