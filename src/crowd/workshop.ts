// What a player does at their workshop, and when it has come to rest.
//
// The test players of the crowd and the residents of drills work by it. Pushes may be lost, so they read what they know
// from the workshop, where each job stays until they collect it.
import type { Outcome } from '../base/errors.ts';
import type { Random } from '../base/random.ts';
import type { HoldingsView } from '../wire/calls/calls.ts';
import type { Job, Workshop } from '../wire/calls/regional-calls.ts';
import type { Deed } from '../world/test-players/deed.ts';
import { countOf } from '../demo/materials.ts';
import { gathered, type Recipe, recipes } from '../demo/recipes.ts';
import { retryUntilDecided, pause } from './insist.ts';

/** What waits for the economy is looked at so often, at the end. */
const LOOK_MS = 300;
/** As many jobs as he has an eye on. */
const JOBS_MAX = 4;

/** Collects what is finished, else makes the rarest thing he can, else what that needs. */
export function chooseCraft(
  { materials, jobs }: Workshop,
  mine: HoldingsView,
  o: { readonly nowMs: number; readonly random: Random },
): Deed {
  const { nowMs, random } = o;
  const finished = jobs.find((job) => isFinished(job, nowMs));
  if (finished !== undefined) return { call: 'crafting.collect', args: { job: finished.job } };
  const stocked = recipes.filter(({ materials: needed }) =>
    needed.every(({ kind, count }) => countOf(materials, kind) >= count),
  );
  const possible = stocked.flatMap((recipe) => startOf(recipe, mine, jobs));
  const rare = possible.filter(({ item }) => item !== null);
  const chosen = random.pick(rare) ?? random.pick(possible);
  if (chosen !== undefined && jobs.length < JOBS_MAX) return { call: 'crafting.start', args: chosen };
  return { call: 'crafting.gather', args: { material: random.pick(gathered) ?? '' } };
}

function isFinished({ state, finishesAtMs }: Job, nowMs: number): boolean {
  if (state === 'working') return finishesAtMs <= nowMs;
  return state === 'made' || state === 'refused';
}

/** With an item of the right kind, if the recipe takes one and he has it to spare. */
function startOf(
  recipe: Recipe,
  { items }: HoldingsView,
  jobs: readonly Job[],
): readonly { readonly recipe: string; readonly item: number | null }[] {
  if (recipe.item === undefined) return [{ recipe: recipe.name, item: null }];
  return items
    .filter(({ kind, locked }) => kind === recipe.item && !locked)
    .filter(({ id }) => !jobs.some(({ item }) => item === id))
    .map(({ id }) => ({ recipe: recipe.name, item: id }));
}

/** Waits until no job waits for the economy any more, so that holdings stay as they are. */
export async function settleWorkshop(look: () => Promise<Outcome<Workshop>>, giveUp: AbortSignal): Promise<void> {
  do {
    const outcome = await retryUntilDecided(look, giveUp);
    if (outcome?.kind !== 'done') return;
    if (!outcome.value.jobs.some(({ state }) => state === 'claiming' || state === 'delivering')) return;
  } while (await pause(LOOK_MS, giveUp));
}
