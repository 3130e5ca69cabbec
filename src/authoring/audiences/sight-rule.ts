// Runs a feature's `.sight`, and notes the players for whom it may answer differently.
//
// `logged-feature.ts` adds these hooks. The rule can read only its own player's rows. Those travel together between
// zones, and the key of a changed row names the one player whom it concerns.
import { InvalidInputError } from '../../base/errors.ts';
import { GROUP_BYTES_MAX, GROUPS_MAX, NO_GROUPS, SHOWN_TO_MAX } from '../../wire/space/audiences.ts';
import type { Feature } from '../../world/core/feature.ts';
import { isIdle } from '../../world/core/idle-promise.ts';
import type { PlayerSight } from '../../world/hooks/player-sight.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { type FeaturePlan, isFeature } from '../core/plan.ts';
import { decide } from '../core/rule.ts';
import { ofPlayer } from '../places/shown-parts.ts';
import { outsideTest } from '../visits/visits.ts';
import type { SomeParts } from '../core/some-part.ts';
import { isTable } from '../core/table.ts';

/** A former primary takes no more changes. Beyond this many, the state stops noting them. */
const CHANGED_MAX = 65_536;
const encoder = new TextEncoder();

type Hooks = Pick<Feature<FeatureState>, 'sight' | 'after' | typeof isIdle>;
type Methods = Readonly<Record<string, (player: unknown) => unknown>>;

/** Returns no hooks for a feature without `.sight`. `after` is the hook that the feature has already. */
export function sightHooks(name: string, plan: FeaturePlan, after: Hooks['after']): Hooks {
  const [run] = plan.sight ?? [];
  if (run === undefined) return {};
  const at = `${name} sight`;
  const isOutside = outsideTest(name, plan);
  const changes = new WeakMap<FeatureState, Set<number>>();
  return {
    // A mirror changes without waking this feature.
    [isIdle]: () => false,
    after(state, context) {
      const changed = changes.get(state);
      if (changed !== undefined && noteChanges(state, changed) > CHANGED_MAX) changes.delete(state);
      after?.(state, context);
    },
    sight: {
      of(state, player) {
        if (isOutside?.(state, player) !== false) return undefined;
        return checkedSight(at, decide(at, run, { ...ownParts(plan.parts, state.reading, player), player }));
      },
      takeChanged(state) {
        const changed = changes.get(state);
        if (changed?.size !== 0) changes.set(state, new Set());
        return changed;
      },
    },
  };
}

/** A deleted row has only its key, which may be no player. That costs one needless look at most. */
function noteChanges({ watched }: FeatureState, changed: Set<number>): number {
  for (const undoLog of new Set(Array.from(watched.values(), (part) => part.undoLog))) {
    for (const { key, row } of undoLog?.changed(true) ?? [])
      if (typeof key === 'number' && key > 0 && (row === undefined || 'player' in row)) changed.add(key);
  }
  return changed.size;
}

function ownParts(parts: SomeParts, reading: FeatureState['reading'], player: number): object {
  const own = Object.entries(parts).flatMap(([name, part]) => {
    const view = reading[name] as Methods | undefined;
    if (view === undefined) return [];
    if (isFeature(part)) return [[name, ownParts(part.parts, view, player)]];
    if ('~source' in part) return [[name, onlyFor(player, view, Object.keys(view))]];
    return isTable(part) && ofPlayer(part) !== undefined ? [[name, onlyFor(player, view, ['get'])]] : [];
  });
  return Object.fromEntries(own);
}

function onlyFor(player: number, view: Methods, methods: readonly string[]): Methods {
  const read = (method: string) => (asked: unknown) => {
    if (asked !== player)
      throw new InvalidInputError(`.sight reads only its own player's rows: call ${method}(player)`);
    // Such a mirror shows no rows, so the rule would miss a cloak.
    if (method !== 'status' && view['status']?.(player) === 'too-large')
      throw new InvalidInputError("the player's rows are too large for a mirror: shorten them, or check status first");
    return view[method]?.(player);
  };
  return Object.fromEntries(methods.map((method) => [method, read(method)]));
}

/** A misspelt field would show the player to everybody, so it throws too. */
function checkedSight(at: string, result: unknown): PlayerSight {
  const { groups = NO_GROUPS, shownTo = null, ...others } = Object(result) as Readonly<Record<string, unknown>>;
  if (typeof result !== 'object' || result === null || Array.isArray(result) || Object.keys(others).length > 0)
    throw new InvalidInputError(`${at} must return { groups, shownTo }, and no other field`);
  return {
    groups: checkedGroups(`groups of ${at}`, groups, GROUPS_MAX),
    shownTo: shownTo === null ? undefined : checkedGroups(`shownTo of ${at}`, shownTo, SHOWN_TO_MAX),
  };
}

function checkedGroups(field: string, given: unknown, max: number): readonly string[] {
  const groups: unknown[] | undefined = Array.isArray(given) && given.length <= max ? [...given] : undefined;
  if (groups?.every(isGroup) === true) return groups as string[];
  throw new InvalidInputError(
    `${field} must list up to ${max} texts of 1 to ${GROUP_BYTES_MAX} bytes, such as 'clan:7'`,
  );
}

function isGroup(name: unknown): boolean {
  return (
    typeof name === 'string' && name !== '' && name.isWellFormed() && encoder.encode(name).length <= GROUP_BYTES_MAX
  );
}
