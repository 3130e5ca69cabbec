// Merges one realm into another in a topology: `bluemarble realm merge`.
//
// It only writes the goal. The hub's leader drains the realm's shard, and `realms/realm-closings.ts` does the rest.
import { listed } from '../../base/listed.ts';
import type { CountedBags } from '../../wire/economy/realm-bags.ts';
import { boolean, object, oneOf } from '../../wire/schema.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { withFurtherShards } from '../topology/homes.ts';
import { findRealm, leftBehindIn, realmsOf, withRealm } from '../topology/realms.ts';
import type { Topology } from '../topology/topology.ts';
import type { ChangeFacts, ChangeKind } from './change-kind.ts';
import { plainName } from './log-members.ts';
import type { Contents, MergedNames } from './realm-survey.ts';
import { closingClauses, realmClauses, shardDrainClauses } from './unfinished-changes.ts';

export interface MergeRealm extends MergedNames {
  readonly kind: 'merge-realm';
  /** The operator accepts that the rows of the realm's region stay behind. */
  readonly acceptsLoss: boolean;
}

const FATES: Readonly<Record<CountedBags['fate'], string>> = {
  heir: 'go to their heirs',
  destroyed: 'are destroyed',
  staff: 'have no heir, and wait for staff',
};

export const mergeRealm: ChangeKind<MergeRealm> = {
  schema: object({ kind: oneOf(['merge-realm']), from: plainName, into: plainName, acceptsLoss: boolean() }),
  edit(now, change, facts) {
    const [from, into] = [change.from, change.into].map((name) => realmsOf(now).find((realm) => realm.name === name));
    if (from === undefined || into === undefined) return noSuchRealm(now, from ? change.into : change.from);
    if (from.into === into.name) return change.acceptsLoss ? withRealm(now, from.name, { acceptsLoss: true }) : now;
    // A realm that never opened has had no players, and its logs may not run yet.
    const refusal =
      pairFault(now, from, into) ?? (from.state === 'open' ? surveyFault(into, change, facts) : undefined);
    if (refusal !== undefined) return `Nothing was changed, because ${refusal}`;
    const acceptsLoss = change.acceptsLoss || from.state === 'opening';
    const merging = withRealm(now, from.name, { state: 'merging', into: into.name, acceptsLoss });
    return withFurtherShards(merging, (plan) => (plan.number === from.shard ? { ...plan, drainedPercent: 0 } : plan));
  },
  warnings: (_now, _code, { survey }) => (survey === undefined ? [] : leftLines(survey)),
  awaited(now, { from }) {
    const realm = findRealm(now, from);
    if (realm === undefined) return [];
    const left = leftBehindIn(now, realm);
    if (left.length > 0) return lateLoss(realm, left);
    const home = now.groups.filter(({ number }) => number === realm.shard);
    return [...realmClauses([realm]), ...shardDrainClauses(home), ...closingClauses(now, [realm])];
  },
};

export function noSuchRealm(now: Topology, name: string): string {
  const names = realmsOf(now).flatMap((realm) => (realm.into === null ? realm.name : []));
  return `There is no realm "${name}": name one of ${listed(names)}.`;
}

function lateLoss({ name, into }: RealmPlan, left: readonly string[]): string {
  return [
    `${name} is merged into ${into}, but these parts were added after the count, and couldn't move:`,
    ...left.map((line) => `  ${line}`),
    'To clear this notice, run this command again with --accept-loss.',
  ].join('\n');
}

function pairFault({ realms = [] }: Topology, from: RealmPlan, into: RealmPlan): string | undefined {
  if (from.name === into.name) return "a realm can't be merged into itself. Name two realms.";
  if (from.into !== null) return `${from.name} was merged into ${from.into} already.`;
  if (into.state !== 'open') return `${into.name} is ${into.state}, and takes no players. Name an open realm.`;
  if (from.site === null) {
    return (
      `${from.name} is the world's first realm, whose nodes also run the accounts and the guilds. ` +
      `Merge the other way with \`bluemarble realm merge ${into.name} ${from.name}\`.`
    );
  }
  // The counts of both realms would lack the players who are still on their way.
  const [busy] = realmClauses(realms.filter((realm) => realm.into === from.name || realm.into === into.name));
  return busy && `${busy}. Wait until \`bluemarble status\` shows that this is finished.`;
}

function surveyFault(into: RealmPlan, { from, acceptsLoss }: MergeRealm, facts: ChangeFacts): string | undefined {
  const { survey, online = {} } = facts;
  if (survey === undefined) return `${from} or ${into.name} has only just opened. Run this command again.`;
  if (survey.silent.length > 0)
    return `the merge got no answer from ${listed(survey.silent)}. \`bluemarble status\` says why.`;
  const together = (online[from] ?? 0) + (online[into.name] ?? 0);
  if (together > into.playersMax) {
    return (
      `both realms have ${together} players online, and ${into.name} is full at ${into.playersMax}. Choose another ` +
      `realm, or raise the limit with \`bluemarble realm set ${into.name} --players-max ${together}\`.`
    );
  }
  if (survey.residents > survey.room)
    return `${survey.residents} players live in ${from}, and ${into.name} can keep the goods of only ${survey.room} more. Choose another realm.`;
  const left = leftLines(survey).map((line) => `  ${line}`);
  if (acceptsLoss || left.length === 0) return undefined;
  const advice = "Players keep their own goods and owned rows. A merge can't be undone. To go on, add --accept-loss.";
  return [`these parts of ${from} can't move to ${into.name}:`, ...left, advice].join('\n');
}

/** Adds the counts of all zones up, and returns a sentence for each table. */
export function leftLines({ rows, bags }: Contents): readonly string[] {
  const total = <Item>(items: readonly Item[], pick: (item: Item) => number): number =>
    items.reduce((sum, item) => sum + pick(item), 0);
  const counted = (count: number, unit: string): string => `${count} ${unit}${count === 1 ? '' : 's'}`;
  const ofRows = Array.from(
    Map.groupBy(rows, ({ of }) => of),
    ([of, all]) => {
      const [count, unit = 'row'] = [total(all, (each) => each.count), all[0]?.unit];
      if (unit === 'state') return `${of}: its whole state stays behind.`;
      return `${of}: ${counted(count, unit)} ${count === 1 ? 'stays' : 'stay'} behind.`;
    },
  );
  const ofBags = Array.from(
    Map.groupBy(bags, ({ table, fate }) => `${table}: the goods ${FATES[fate]}`),
    ([fate, all]) => {
      const sum = (field: 'bags' | 'gold' | 'items'): number => total(all, (each) => each[field]);
      return `${fate} (${sum('gold')} gold and ${counted(sum('items'), 'item')} in ${counted(sum('bags'), 'bag')}).`;
    },
  );
  return [...ofRows, ...ofBags].toSorted();
}
