// Summarizes the audits of a world's copies: gold and items, shards, and sagas.
//
// `view.ts` shows the result each second, `operator.ts` returns it to an operator, and `report.ts` checks it. For each
// log it uses the most advanced copy. Each log is counted at a different moment. It's pure.
import { InvalidInputError } from '../../base/errors.ts';
import { itemsAudit } from '../../wire/economy/goods.ts';
import { describeSaga, listSagas, type SagaAction, type SagaView } from '../../wire/calls/saga-calls.ts';
import type { Schema } from '../../wire/schema.ts';
import { auditShards } from '../../wire/economy/shard-calls.ts';
import type { GroupAudit, NodeAudit } from '../../wire/status/status.ts';
import type { HoldingsTotals, TroubleView } from '../../wire/status/world-view.ts';
import { compareByNeed } from '../../world/sagas/running-saga.ts';
import { inAllShards } from '../../world/shards/older/feature.ts';
import { type ShardStacks, stacksInAllShards } from '../../world/shards/stack-totals.ts';
import type { CopyReader } from '../core/ask-node.ts';
import { HOMES_AUDIT } from '../../wire/economy/homes.ts';
import { EFFECTS } from '../../world/sagas/effects.ts';
import { listed } from '../../base/listed.ts';

/** These operator queries return the counts. */
const HOLDINGS_AUDIT = 'holdings.audit';
const SHARDS_AUDIT = 'shards.audit';
const SAGAS = '.sagas';
const NO_TRAFFIC = {
  goldSent: 0,
  goldTaken: 0,
  itemsSent: 0,
  itemsTaken: 0,
  openVisits: 0,
  oldestVisitMs: 0,
  miscounts: 0,
};
/** Matches the output of `idOf`. */
const SAGA_ID = /^(.+)\/(\d{1,15})$/;
/** An older figure is shown with its age. */
const FRESH_MS_MAX = 3_000;
/** The most stuck sagas that one line names. */
const NAMED_MAX = 5;

/** Returns the most advanced copy of each log, among the copies that have a matching fact. */
export function mostAdvancedCopies(
  audits: Iterable<GroupAudit>,
  isFact: (call: string) => boolean = () => true,
): readonly GroupAudit[] {
  const best = new Map<string, GroupAudit>();
  for (const copy of audits) {
    const { applied, epoch = 0 } = best.get(copy.group) ?? { applied: -1 };
    const isFarther = (copy.epoch ?? 0) === epoch ? copy.applied > applied : (copy.epoch ?? 0) > epoch;
    if (isFarther && Object.keys(copy.facts).some(isFact)) best.set(copy.group, copy);
  }
  return [...best.values()];
}

/** Returns the age of the oldest count. */
function ageOf(copies: readonly GroupAudit[]): number | undefined {
  const ages = copies.flatMap(({ ageMs }) => ageMs ?? []);
  return ages.length === 0 ? undefined : Math.max(...ages);
}

/** Returns the note to append to a figure of this age, or an empty string if it's fresh. */
export function ageNote(ageMs: number | undefined): string {
  return ageMs === undefined || ageMs <= FRESH_MS_MAX ? '' : ` (counted ${Math.round(ageMs / 1_000)} s ago)`;
}

/** The troubles that `find` sees in the counts. Each names its age, unless the counts of its logs are fresh. */
export function agedTroubles(
  audits: readonly GroupAudit[],
  find: (audits: readonly GroupAudit[]) => readonly TroubleView[],
): readonly TroubleView[] {
  const troubles = find(audits);
  if (troubles.length === 0) return troubles;
  const note = ageNote(ageOf(mostAdvancedCopies(audits).filter((copy) => find([copy]).length > 0)));
  return troubles.map((trouble) => ({ ...trouble, text: trouble.text + note }));
}

/** Returns `undefined` if the fact doesn't parse. It may come from another release, or a studio's call of that name. */
export function readFact<Value>(schema: Schema<Value>, fact: unknown): Value | undefined {
  try {
    return schema.parse(fact, 'audit');
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

/** Sums the gold and items in all shards and in transit between them. Returns `undefined` if no shard was counted. */
export function holdingsTotals({
  audits,
}: {
  readonly audits: ReadonlyMap<string, NodeAudit>;
}): HoldingsTotals | undefined {
  const copies = mostAdvancedCopies(
    [...audits.values()].flatMap(({ groups }) => groups),
    (call) => call === HOLDINGS_AUDIT,
  );
  const counted = copies.flatMap(({ facts }) => {
    const totals = readFact(itemsAudit.value, facts[HOLDINGS_AUDIT]);
    const traffic = readFact(auditShards.value, facts[SHARDS_AUDIT]);
    const homes = readFact(HOMES_AUDIT.shape.value, facts[HOMES_AUDIT.name]);
    return totals === undefined ? [] : [{ ...(traffic ?? NO_TRAFFIC), ...totals, homes, traffic: traffic?.stacks }];
  });
  if (counted.length === 0) return undefined;
  const { goldOnItsWay, itemsOnTheirWay, ...all } = inAllShards(counted);
  const ageMs = ageOf(copies);
  const totals: HoldingsTotals = {
    ...(ageMs === undefined ? {} : { ageMs }),
    gold: { expected: all.goldMinted, counted: all.goldHeld + all.goldLocked, setAside: all.goldLocked },
    items: {
      expected: all.itemsMinted - all.itemsConsumed,
      counted: all.itemsHeld + all.itemsLocked,
      setAside: all.itemsLocked,
    },
    ...stackTotals(counted),
  };
  if (counted.length === 1) return totals;
  const between = {
    gold: Math.max(0, goldOnItsWay),
    items: Math.max(0, itemsOnTheirWay),
    commands: counted.reduce((sum, { openVisits }) => sum + openVisits, 0),
    oldestMs: Math.max(...counted.map(({ oldestVisitMs }) => oldestVisitMs)),
    miscounts: counted.reduce((sum, { miscounts }) => sum + miscounts, 0),
  };
  return { ...totals, between };
}

/** Stacks that are under way count as held, as gold does. */
function stackTotals(shards: readonly ShardStacks[]): Pick<HoldingsTotals, 'stacks'> {
  const stacks = stacksInAllShards(shards).map(({ kind, minted, held, locked, underWay }) => {
    return { kind, expected: minted, counted: held + locked + underWay, setAside: locked };
  });
  return stacks.length === 0 ? {} : { stacks };
}

export interface ShardView {
  readonly shard: string;
  readonly players: number;
  readonly gold: number;
  readonly items: number;
  /** How many players are about to move to another shard. */
  readonly leaving: number;
  /** How many commands of its players another shard is deciding now. */
  readonly openVisits: number;
  /** How many commands to move players this shard has ever applied. */
  readonly moves: number;
}

/** Returns an empty list if the economy is one log. */
export function shardsIn(audits: readonly GroupAudit[]): readonly ShardView[] {
  const shards = mostAdvancedCopies(audits).flatMap(({ group: shard, facts }): readonly ShardView[] => {
    const [traffic, held] = [
      readFact(auditShards.value, facts[SHARDS_AUDIT]),
      readFact(itemsAudit.value, facts[HOLDINGS_AUDIT]),
    ];
    if (traffic === undefined || held === undefined) return [];
    const { residents: players, leaving, openVisits, moves } = traffic;
    return [
      {
        shard,
        players,
        gold: held.goldHeld + held.goldLocked,
        items: held.itemsHeld + held.itemsLocked,
        leaving,
        openVisits,
        moves,
      },
    ];
  });
  return shards.length > 1 ? shards : [];
}

/** A saga with the name of its feature. */
export interface NamedSaga extends SagaView {
  readonly feature: string;
  /** Only `findSaga` fills this in. */
  readonly history?: readonly SagaAction[];
}

/** Gives access to the copies of a world. */
export interface SagaSources {
  /** Returns a fresh audit of each copy. */
  counted(): Promise<readonly GroupAudit[]>;
  /** It's absent in a fault test. */
  readonly copies?: Pick<CopyReader, 'read'> | undefined;
}

/** Whether this audit fact is a list of sagas. Such a list is too long to show with the other facts. */
export function isSagas(call: string): boolean {
  return call.endsWith(SAGAS);
}

/** Returns the first sagas of each feature. Those that need attention come first. */
export function sagasIn(audits: readonly GroupAudit[]): readonly NamedSaga[] {
  const facts = mostAdvancedCopies(audits, isSagas)
    .flatMap((copy) => Object.entries(copy.facts))
    .filter(([call]) => isSagas(call));
  const all = facts.flatMap(([call, fact]) => {
    const feature = call.slice(0, -SAGAS.length);
    return (readFact(listSagas.value, fact) ?? []).map((saga) => ({ feature, ...saga }));
  });
  return all.sort(compareByNeed);
}

/** Reports the sagas that wait for a person, and the effects that keep failing. */
export function stuckSagas(audits: readonly GroupAudit[]): readonly TroubleView[] {
  const all = sagasIn(audits).filter(({ state }) => state === 'stuck');
  const kinds = Map.groupBy(all, ({ feature }) => (feature === EFFECTS ? 'effects' : 'sagas'));
  return Array.from(kinds, ([about, ofKind]) => {
    const stuck = ofKind.map(idOf);
    const fault = about === 'sagas' ? "can't be undone" : "can't finish";
    const text = `${listed(stuck, NAMED_MAX)} ${fault}: see \`bluemarble feature sagas ${stuck[0] ?? ''}\``;
    return { node: about, about, text, times: 1, lastsMs: 0 };
  });
}

/** Returns a saga with its history, or `undefined` once its feature has dropped it. */
export async function findSaga({ counted, copies }: SagaSources, id: string): Promise<NamedSaga | undefined> {
  const [, feature, saga] = SAGA_ID.exec(id.replace(/^effect:(?=\d+$)/, () => `${EFFECTS}/`)) ?? [];
  if (feature === undefined) return undefined;
  const [found] =
    (await copies?.read(`${feature}.story`, describeSaga, [{ player: 0, args: { saga: Number(saga) } }])) ?? [];
  return found === undefined ? sagasIn(await counted()).find((each) => idOf(each) === id) : { feature, ...found };
}

/** Returns the ID by which an operator names the saga. A shell would swallow the dollar of `$effects`. */
export function idOf({ feature, saga }: NamedSaga): string {
  return feature === EFFECTS ? `effect:${saga}` : `${feature}/${saga}`;
}
