// Follows the names of a studio's tables and columns through the publishes that a restore passes.
//
// `later-history.ts` shows it the rules after each entry. A world file names only the last rename, if any. So the
// restored state may have to pass through earlier rules, or a renamed column would lose its values.
import type { FeatureVersions } from '../../world/core/feature-versions.ts';
import type { VersionedMachine } from '../../world/group-machine.ts';
import { match } from '../../world/changes/handed-over.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';

/** Maps each former path that stays to its next one. A path is `feature.table`, or goes on to a column or a field. */
export type MovedPaths = ReadonlyMap<string, string>;

interface Rules {
  readonly versions: FeatureVersions;
  readonly parts: readonly RunningFeature[];
}

export class LaterRenames {
  /** The restored rules, and then those that the restored state must pass through. */
  readonly #way: Rules[] = [];
  #latest: Rules | undefined;

  get stops(): readonly FeatureVersions[] {
    return this.#way.slice(1).map(({ versions }) => versions);
  }

  /** Call it before the first entry, and after each. Returns `undefined` unless the rules have changed. */
  see(machine: VersionedMachine): MovedPaths | undefined {
    const [stop, former, parts] = [this.#way.at(-1), this.#latest, machine.parts()];
    if (former?.parts === parts) return undefined;
    this.#latest = { versions: machine.featureVersions(), parts };
    if (stop === undefined || former === undefined) return void this.#way.push(this.#latest);
    const [step, direct] = [movedPaths(former.parts, parts), movedPaths(stop.parts, parts)];
    const isMissed = ([from, via]: readonly [string, string]): boolean =>
      step.has(via) && direct.get(from) !== step.get(via);
    if (stop !== former && [...movedPaths(stop.parts, former.parts)].some(isMissed)) this.#way.push(former);
    return step;
  }

  /** Returns the paths that the restored and the newest rules have, and that a stop between them lacks. */
  dropped(): readonly string[] {
    const [first, ...stops] = this.#way;
    if (first === undefined || this.#latest === undefined) return [];
    const steps = stops.map(({ parts }, at) => movedPaths(this.#way[at]?.parts ?? [], parts));
    const paths = [...movedPaths(first.parts, this.#latest.parts).keys()];
    return paths.filter((path) => steps.reduce((via, step) => step.get(via) ?? '', path) === '');
  }
}

/** Returns where a single change of rules would move each path. */
export function movedPaths(before: readonly RunningFeature[], after: readonly RunningFeature[]): MovedPaths {
  const paths = after.flatMap((next) => {
    const former = next.feature.keeping && formerOf(next, before);
    if (former === undefined) return [];
    const { moves } = match(next, former);
    return Array.from(moves, ([from, to]) => [`${former.feature.name}.${from}`, `${next.feature.name}.${to}`] as const);
  });
  return new Map(paths);
}

/** Finds the feature whose rows `next` takes. A publish may rename a feature, or take a rename back. */
export function formerOf(next: RunningFeature, before: readonly RunningFeature[]): RunningFeature | undefined {
  const { name, formerly } = next.feature;
  return (
    before.find(({ feature }) => feature.name === name) ??
    before.find(({ feature }) => feature.name === formerly || feature.formerly === name)
  );
}
