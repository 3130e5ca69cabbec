// Collects the reports of a log's features: the answers of their operator queries without arguments.
//
// `auditor.ts` counts the public ones for `/v1/audit`, which needs no key. `host/code/log-trial` tries all of them before new rules are published.
import { withoutOutput } from '../../base/rule-output.ts';
import type { Group } from '../../runtime/group.ts';
import { decodeReply, encodeQuery } from '../../wire/calls/command.ts';
import { decodeWith, encodeWith, nothing } from '../../wire/schema.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { type Counting, isCounted } from '../../world/core/counting.ts';
import type { Feature, Query } from '../../world/core/feature.ts';
import { isSagaFeature } from '../../world/sagas/feature.ts';
import { SagaStates } from '../../world/sagas/saga-states.ts';
import type { SlowQueries } from './slow-queries.ts';
import { hasEffects } from '../../world/sagas/effects.ts';

/** The manual has always said that a query named `audit` is public. The engine adds `row-counts`. */
const PUBLIC_NAMES: readonly string[] = ['audit', 'row-counts'];
/** `bluemarble status` reads these. */
const PUBLIC_STOCK: readonly string[] = ['accounts.count', 'gifts.sent', 'staff.pausedCount', 'undo.unfinished'];

/** By call. */
type Facts = Record<string, unknown>;

export interface AuditedPart {
  readonly feature: Feature;
  readonly state: unknown;
}

/** Asks every query at once. */
export function factsOf(features: readonly Feature[], asked: Pick<Group, 'read'>): Readonly<Facts> {
  const facts: Facts = {};
  for (const [call, query] of features.flatMap(auditedQueries)) add(facts, call, read(asked, call, query));
  return facts;
}

/**
 * The public facts, all of the moment of the first slice. Queries without a count run in that slice.
 * `slow` may answer a studio's query with an earlier result. `counted` has the facts of an earlier count of the same
 * state, which spare the walks over tables. The other queries may read the time, so they run again.
 */
export function* countFacts(
  parts: readonly AuditedPart[],
  asked: Pick<Group, 'read'>,
  slow?: SlowQueries,
  counted?: Readonly<Facts>,
): Counting<Readonly<Facts>> {
  const facts: Facts = {};
  const known: Facts = {};
  const counts: (readonly [string, Counting<unknown>])[] = [];
  for (const { feature, state } of parts) {
    // `status` needs the current list of stuck sagas.
    const limiter = isOwnFeature(feature) && !(state instanceof SagaStates) && !hasEffects(feature) ? slow : undefined;
    for (const [call, query] of publishedQueries(feature)) {
      const run = (): unknown => read(asked, call, query);
      // The engine's own count reads no rows, so only a busy machine can make it slow.
      const isRowCount = call.endsWith('.row-counts');
      if (!isCounted(query))
        add(facts, call, limiter === undefined || isRowCount ? run() : limiter.answer(call, query, run));
      else if (counted === undefined) counts.push([call, query.count(state)]);
      else known[call] = counted[call];
    }
  }
  // The first step of each count freezes its tables.
  const begun = counts.map(([call, count]) => ({ call, count, first: count.next() }));
  if (begun.some(({ first }) => first.done !== true)) yield undefined;
  for (const { call, count, first } of begun) facts[call] = first.done === true ? first.value : yield* count;
  return { ...facts, ...known };
}

/** Returns the queries that `/v1/audit` shows to everybody. */
export function publishedQueries(feature: Feature): readonly (readonly [string, Query])[] {
  const names = [...PUBLIC_NAMES, ...(isSagaFeature(feature) ? ['sagas'] : [])].map(
    (name) => `${feature.name}.${name}`,
  );
  if (!isOwnFeature(feature)) names.push(...PUBLIC_STOCK);
  return auditedQueries(feature).filter(([call, { isPublic }]) => isPublic ?? names.includes(call));
}

function auditedQueries({ name: feature, queries }: Feature): readonly (readonly [string, Query])[] {
  return Object.entries(queries)
    .filter(([, { by, args }]) => by === 'operator' && args === nothing)
    .map(([name, query]) => [`${feature}.${name}`, query]);
}

function add(facts: Facts, call: string, fact: unknown): void {
  if (fact !== undefined) facts[call] = fact;
}

/** `undefined` if a studio's feature refuses the query. */
function read(group: Pick<Group, 'read'>, call: string, { value }: Query): unknown {
  const request = encodeQuery({ player: 0, call, args: encodeWith(nothing, null) });
  const reply = decodeReply(withoutOutput(() => group.read(request)));
  return reply.kind === 'done' ? decodeWith(value, reply.value) : undefined;
}
