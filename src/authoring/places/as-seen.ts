// Gives a command with `rewinds` the method `asSeen`: where its caller's screen showed a player or a thing.
//
// The primary writes those places into the entry (`services/space/past-screen.ts`), so all copies decide alike.
import { InvalidInputError } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import type { LookOptions } from '../core/plan.ts';
import { placeIn } from '../core/sight.ts';
import type { NewState, StateExtension } from '../core/state-extension.ts';
import { having } from '../core/table.ts';

interface RewindingPlan {
  readonly commands: Readonly<Record<string, LookOptions & { readonly args?: object; readonly costs?: unknown }>>;
}

/** Throws `InvalidInputError` with a sentence for the author, if a command can't have its `rewinds`. */
export function refuseRewinds(name: string, plan: RewindingPlan): void {
  for (const [call, { rewinds, sees, args = {}, costs }] of Object.entries(plan.commands)) {
    if (rewinds === undefined) continue;
    const refuse = (why: string): never => {
      throw new InvalidInputError(`${name}.${call} sets rewinds, ${why}`);
    };
    if (sees === undefined) refuse("but doesn't look around: add sees, as in { sees: 20, rewinds: 'seenAt' }");
    if (!Object.hasOwn(args, rewinds)) refuse(`but has no argument "${rewinds}": take { ${rewinds}: t.time }`);
    if (costs !== undefined) refuse('but waits for its costs: keep ammunition in a row of this feature');
  }
}

export const rewoundSight: StateExtension = {
  open(state) {
    const { feature, call, members } = state;
    if (feature.plan.guarantee !== 'regional') return {};
    members['asSeen'] = (target: number | string | null | undefined, key?: number | string): Place | undefined => {
      const { entry } = call;
      const past = entry.look?.past;
      if (past === undefined)
        throw new InvalidInputError(
          "asSeen() needs the caller's time: say { sees: 20, rewinds: 'seenAt' } behind the command",
        );
      addSteps(STEPS_OF.read);
      if (typeof target !== 'string') {
        const now = placeIn(entry, target, 'all');
        return now && placeAt(past.players.find(({ player }) => player === target) ?? now, 0);
      }
      const [now, keyText] = [spotOfRow(state, target, key), JSON.stringify(key)];
      const shown = past.things.find((each) => each.table === target && each.key === keyText);
      return now ? placeAt(shown ?? now, entry.nowMs - past.agoMs) : undefined;
    };
    return {};
  },
};

function spotOfRow({ tables }: NewState, name: string, key: unknown): Spot | null | undefined {
  const own = tables.find(({ part }) => part === name);
  const [column] = own === undefined ? [] : having(own.table, 'place');
  if (own === undefined || column === undefined)
    throw new InvalidInputError(`asSeen() got "${name}": name a table of this feature that has a t.place column`);
  return own.views[0]?.get(key as never)?.[column] as Spot | null | undefined;
}
