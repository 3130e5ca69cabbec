// Implements `{ perRealm: true }`, by which a rule runs in its player's realm, and may list that realm's owned rows.
//
// The builder passes each rule through `withPerRealm`. Shards learn the names of such rules from `perRealmRules`.
import { InvalidInputError } from '../../base/errors.ts';
import { JOINED, LEFT } from '../../wire/accounts/visit-calls.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { rulesIn } from '../core/declared-steps.ts';
import type { Described } from '../core/described.ts';
import { storedTables } from '../core/part-kind.ts';
import { type FeaturePlan, isPerRealm, type SomeFeature } from '../core/plan.ts';

/** The option by which a linearizable rule stays in its player's realm. */
export interface PerRealm {
  /**
   * The rule may list, rank and count the owned rows of all who live in its player's realm. It can't use shared tables,
   * or players of other realms.
   */
  readonly perRealm?: boolean | undefined;
}

type Rule = ((...words: never[]) => unknown) & PerRealm & { readonly written?: unknown };

/** Returns the rule itself, unless it or `options` sets `perRealm`. */
export function withPerRealm<Run extends Rule>(run: Run, options: PerRealm | undefined): Run {
  if (typeof run !== 'function' || (run.perRealm ?? options?.perRealm) !== true) return run;
  const inRealm = (...words: never[]): unknown => {
    reach.enterRealm();
    return run(...words);
  };
  return Object.assign(inRealm, run, { perRealm: true, written: run.written ?? run });
}

export function allWithPerRealm<Run extends Rule>(
  runs: Readonly<Record<string, Run>>,
  options: PerRealm | undefined,
): Readonly<Record<string, Run>> {
  return Object.fromEntries(Object.entries(runs).map(([name, run]) => [name, withPerRealm(run, options)]));
}

/** Names a feature's rules with the option, as the work of a shard does. */
export function perRealmRules({ name, plan, names }: Described): readonly string[] {
  const { commands, queries, requests, joined, left, due, taken, formerly } = plan;
  const calls = Object.entries({ ...commands, ...queries, ...requests, [JOINED]: joined[0], [LEFT]: left[0] });
  const rules = [
    ...calls.flatMap(([call, run]) => (isPerRealm(run) ? `.${call}` : [])),
    ...due.flatMap(({ at, run }) => (isPerRealm(run) ? `.${at}` : [])),
    ...taken.flatMap(({ from, event, shape, run }) =>
      isPerRealm(run) ? ` on ${(shape ?? names.event(from as SomeFeature, event, name)).name}` : [],
    ),
  ];
  return [name, formerly ?? []].flat().flatMap((feature) => rules.map((rule) => feature + rule));
}

/** Throws `InvalidInputError` unless each rule with the option has a player, whose realm it sees. */
export function refusePerRealm(feature: string, plan: FeaturePlan): void {
  const fault = rulesIn(plan).some(isPerRealm) ? (featureFault(plan) ?? ruleFault(plan)) : undefined;
  if (fault !== undefined) throw new InvalidInputError(`a rule of "${feature}" has perRealm, but ${fault}`);
}

function featureFault(plan: FeaturePlan): string | undefined {
  if (plan.guarantee === 'regional') return 'each realm has its own rows of a regional feature anyway: leave it out';
  return plan.guarantee === 'linearizable' ? undefined : `the feature is ${plan.guarantee}: make it linearizable`;
}

function ruleFault(plan: FeaturePlan): string | undefined {
  const { commands, queries, callers, due, taken, joined, left, changed = [], finished } = plan;
  const tables = new Map(storedTables(plan));
  for (const [call, run] of Object.entries({ ...commands, ...queries }))
    if (isPerRealm(run) && callers[call] !== 'player')
      return `no player calls ${call}, so it has no realm: let it send an event whose handler has an owner`;
  for (const { at, run } of due)
    if (isPerRealm(run) && tables.get(at.split('.')[0] ?? '')?.owner === undefined)
      return `the rows of ${at} belong to no realm: add .ownedBy to their table`;
  for (const { event, owner, run } of taken)
    if (isPerRealm(run) && owner === undefined)
      return `the event ${event} belongs to no realm: name its player with { owner }`;
  if (finished?.values().some(isPerRealm))
    return 'an effect ends in no realm: send an event whose handler has an owner';
  for (const [kind, runs] of Object.entries({ joined, left, changed: changed.map(({ run }) => run) }))
    if (runs.some(isPerRealm) && !runs.every(isPerRealm))
      return `all its rules of .${kind} run together: give the option to each, or move one to another feature`;
  return undefined;
}
