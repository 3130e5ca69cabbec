// What the audits of a world's copies come to: its gold and items, its shards, and its sagas.
//
// `view.ts` shows it each second, `operator.ts` returns it to an operator, and `report.ts` judges it. Of each log the copy that
// is farthest counts; each is counted at a moment of its own. Pure.
import { InvalidInputError } from '../base/errors.ts';
import { audit } from '../wire/calls.ts';
import { describeSaga, listSagas, type SagaDeed, type SagaView } from '../wire/saga-calls.ts';
import type { Schema } from '../wire/schema.ts';
import { auditShards } from '../wire/shard-calls.ts';
import type { GroupAudit, NodeAudit } from '../wire/status.ts';
import type { HoldingsTotals, TroubleView } from '../wire/world-view.ts';
import { compareByNeed } from '../world/sagas/running-saga.ts';
import { inAllShards } from '../world/shards/feature.ts';
import type { CopyReader } from './page/ask-node.ts';

/** The operators' queries that count. */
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
/** As `idOf` writes it. */
const SAGA_ID = /^(.+)\/(\d{1,15})$/;
/** An older figure is shown with its age. */
const FRESH_MS_MAX = 3_000;
/** Stuck sagas in one line. */
const NAMED_MAX = 5;

/** Of each log the copy that is farthest, among those that have the fact. */
export function farthestCopies(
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

/** The age of the oldest of these counts. Nodes of earlier releases don't say it. */
function ageOf(copies: readonly GroupAudit[]): number | undefined {
  const ages = copies.flatMap(({ ageMs }) => ageMs ?? []);
  return ages.length === 0 ? undefined : Math.max(...ages);
}

/** Words to put behind a figure of this age; none if it's fresh. */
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
  const note = ageNote(ageOf(farthestCopies(audits).filter((copy) => find([copy]).length > 0)));
  return troubles.map((trouble) => ({ ...trouble, text: trouble.text + note }));
}

/** `undefined` for what another version of a node returns, and for a studio's own call of that name. */
export function readFact<Value>(schema: Schema<Value>, fact: unknown): Value | undefined {
  try {
    return schema.parse(fact, 'audit');
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

/** The balance of the whole world: of all shards, and what is on its way between them. `undefined` while none could be counted. */
export function holdingsTotals({
  audits,
}: {
  readonly audits: ReadonlyMap<string, NodeAudit>;
}): HoldingsTotals | undefined {
  const copies = farthestCopies(
    [...audits.values()].flatMap(({ groups }) => groups),
    (call) => call === HOLDINGS_AUDIT,
  );
  const counted = copies.flatMap(({ facts }) => {
    const totals = readFact(audit.value, facts[HOLDINGS_AUDIT]);
    return totals === undefined
      ? []
      : [{ ...totals, ...(readFact(auditShards.value, facts[SHARDS_AUDIT]) ?? NO_TRAFFIC) }];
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

export interface ShardView {
  readonly shard: string;
  readonly players: number;
  readonly gold: number;
  readonly items: number;
  /** Players who are about to live elsewhere. */
  readonly leaving: number;
  /** Commands of its players that another shard decides now. */
  readonly openVisits: number;
  /** How often players were to move, ever. */
  readonly moves: number;
}

/** None where the economy is one log. */
export function shardsIn(audits: readonly GroupAudit[]): readonly ShardView[] {
  const shards = farthestCopies(audits).flatMap(({ group: shard, facts }): readonly ShardView[] => {
    const [traffic, held] = [
      readFact(auditShards.value, facts[SHARDS_AUDIT]),
      readFact(audit.value, facts[HOLDINGS_AUDIT]),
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

/** With the feature that it is of. */
export interface NamedSaga extends SagaView {
  readonly feature: string;
  /** Of one that was asked for. */
  readonly history?: readonly SagaDeed[];
}

/** Whoever can look into the copies of a world. */
export interface SagaSources {
  /** What each copy comes to, counted now. */
  counted(): Promise<readonly GroupAudit[]>;
  /** Absent in a drill. */
  readonly copies?: Pick<CopyReader, 'read'> | undefined;
}

/** Whether it is a list of sagas, among all that is counted of a world: too long to be shown with the rest. */
export function isSagas(call: string): boolean {
  return call.endsWith(SAGAS);
}

/** The first of each feature; those that need an eye come first. */
export function sagasIn(audits: readonly GroupAudit[]): readonly NamedSaga[] {
  const facts = farthestCopies(audits, isSagas)
    .flatMap((copy) => Object.entries(copy.facts))
    .filter(([call]) => isSagas(call));
  const all = facts.flatMap(([call, fact]) => {
    const feature = call.slice(0, -SAGAS.length);
    return (readFact(listSagas.value, fact) ?? []).map((saga) => ({ feature, ...saga }));
  });
  return all.sort(compareByNeed);
}

/** Sagas that wait for a person; none of them is a trouble that ends by itself. */
export function stuckSagas(audits: readonly GroupAudit[]): readonly TroubleView[] {
  const stuck = sagasIn(audits)
    .filter(({ state }) => state === 'stuck')
    .map(idOf);
  if (stuck.length === 0) return [];
  const more = stuck.length > NAMED_MAX ? ` and ${stuck.length - NAMED_MAX} more` : '';
  const text = `${stuck.slice(0, NAMED_MAX).join(', ')}${more} can't be undone: see \`bluemarble sagas ${stuck[0] ?? ''}\``;
  return [{ node: 'sagas', about: 'sagas', text, times: 1, lastsMs: 0 }];
}

/** With all that happened to it, as long as its feature remembers it; `undefined` afterwards. */
export async function findSaga({ counted, copies }: SagaSources, id: string): Promise<NamedSaga | undefined> {
  const [, feature, saga] = SAGA_ID.exec(id) ?? [];
  if (feature === undefined) return undefined;
  const [found] =
    (await copies?.read(`${feature}.story`, describeSaga, [{ player: 0, args: { saga: Number(saga) } }])) ?? [];
  return found === undefined ? sagasIn(await counted()).find((each) => idOf(each) === id) : { feature, ...found };
}

/** As an operator names it. */
export function idOf({ feature, saga }: NamedSaga): string {
  return `${feature}/${saga}`;
}
