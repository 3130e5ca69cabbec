// Counts how often each rule ran in the divided world, and where.
//
// `twin-judge.ts` reports these counts. They show which rules a twin test has left untried, and which ones fill the hub.
import { reserve } from '../../wire/economy/orders.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isConvergent } from '../../world/convergent/feature.ts';
import { isEngineCall, namedCalls } from '../../world/core/named-calls.ts';
import { studioFeatures } from '../../world/core/stock-mark.ts';
import { hasEffect } from './effects.ts';
import { hasGameRules } from './feature-roles.ts';
import type { LogFamily } from './log-family.ts';
import type { RuleRun } from './rule-run.ts';
import { summedRules, type TwinRule } from './twin-report.ts';

export class RuleCounts {
  readonly #own: ReadonlySet<string>;
  readonly #counts: TwinRule[];

  constructor(features: readonly Feature[]) {
    const own = studioFeatures(features).filter((feature) => hasGameRules(feature) && !isConvergent(feature));
    this.#own = new Set(own.map(({ name }) => name));
    this.#counts = own
      .flatMap(rulesOf)
      .map((rule) => ({ rule, runs: 0, succeeded: 0, inHub: null, inZones: 0, keptBy: [] }));
  }

  get all(): readonly TwinRule[] {
    return summedRules(this.#counts);
  }

  add({ kind, name: rule, feature, log, effects, context, keptBy }: RuleRun, { isEconomy, number }: LogFamily): void {
    if (kind === 'due-work' || !(this.#own.has(feature) || (isEconomy && context.player > 0))) return;
    // A command with a cost only reserves it here. Its rule counts when it runs.
    if (effects.events.some(({ name }) => name === reserve.name)) return;
    const isInHub = isEconomy && log === number;
    this.#counts.push({
      rule,
      runs: 1,
      succeeded: Number(hasEffect(effects)),
      inHub: isEconomy ? Number(isInHub) : null,
      inZones: Number(!isEconomy && log !== number),
      keptBy: isInHub && keptBy !== undefined ? [keptBy] : [],
    });
  }
}

function rulesOf(feature: Feature & { readonly uncalledRules?: readonly string[] }): readonly string[] {
  const calls = namedCalls([feature]).filter(
    ({ name, by, mode }) => !isEngineCall(name) && (by === 'player' || mode === 'command'),
  );
  const handlers = (feature.events ?? []).map(({ event }) => `${feature.name} on ${event.name}`);
  return [...calls.map(({ name }) => name), ...handlers, ...(feature.uncalledRules ?? [])];
}
