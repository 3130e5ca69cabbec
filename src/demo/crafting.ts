// Crafting: players gather materials in a region, and jobs turn them into other materials or rare items.
//
// Players call it. Guarantee: regional. Common materials never leave the region. Rare items come from and go to
// `holdings` in the economy, through the events in `crafting-events`.
// 1. A rejection changes nothing. If the economy rejects a job, the job returns the materials that it took.
// 2. A job waits for at most one answer from the economy, and can't be collected meanwhile. After a restore of the
//    region, the economy's final answer ends the wait. A job never gives or takes twice.
// 3. Jobs run one after another, by the log's time. Nothing has to run when a job finishes.
import {
  call,
  type ContextOf,
  eventTo,
  feature,
  push,
  reject,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import { CRAFT_JOBS_MAX, type Job, job, material, STOCK_MAX, workshop } from '../wire/calls/regional-calls.ts';
import {
  ALREADY_MADE,
  awaiting,
  consumeItem,
  itemConsumed,
  itemMade,
  lastWord,
  lastWordSaid,
  makeItem,
} from '../system/events/crafting-events.ts';
import { type CraftingRules, gathered, type Recipe, stockRules } from './recipes.ts';
import { countOf, withMore } from './materials.ts';
import { goodsInRows, returningGoods, rightToReturn } from '../stock/held-goods.ts';
import { keptWorkshops } from './restored-goods.ts';

export { job };
export const GATHERED_AT_ONCE = 4;
const WENT_BACK = 'went-back';

const kind = t.slug(32);

const region = feature('regional', {
  /** `busyUntilMs` is the time when the last running job finishes. */
  workshops: table({ player: t.player.key, gatherAtMs: t.int, busyUntilMs: t.int, ...workshop }),
  changed: push(job),
  consume: eventTo(consumeItem),
  make: eventTo(makeItem),
  ask: eventTo(lastWord),
}).savedAs(1, { workshops: { name: 'workshops', told: [], ordered: [] } });

type Region = Pick<ContextOf<typeof region>, 'workshops' | 'now' | 'tell' | 'trySend'>;
type Workshop = ReturnType<Region['workshops']['put']>;

export const crafting: Crafting = craftingBy(stockRules);
type Crafting = StockFeature<ReturnType<typeof callsBy>>;

/** Builds the feature with these rules. All replicas must use the same rules, or they diverge. */
export function craftingBy(rules: CraftingRules): Crafting {
  const heldGoods = goodsInRows({
    table: 'workshops',
    holds: ({ jobs }: Workshop) => jobs.some(hasRareItem),
    goods: ['rare items in 1 workshop', 'rare items in # workshops'],
    advice: 'Run `bluemarble feature close crafting.start --why closing`, and have the players collect their jobs',
    needsOwners: true,
  });
  return {
    ...stockFeature('crafting', callsBy(rules)),
    stockTraits: {
      outlivesRestore: keptWorkshops,
      heldGoods,
      staffRights: [rightToReturn('crafting')],
      refusesCatalogue: true,
    },
  };
}

// oxlint-disable-next-line eslint/max-lines-per-function -- a feature is one expression, which these rules go through
function callsBy({ recipes, gatherEveryMs, workshopsMax = 1_000_000 }: CraftingRules) {
  const recipeOf = (name: string): Recipe | undefined => recipes.find((recipe) => recipe.name === name);

  /** Handles the economy's answer to a claim. The job starts, or returns its materials. */
  function claimed(
    { workshops, now, tell }: Region,
    player: number,
    { job: claim, reason }: { readonly job: number; readonly reason: string },
  ): void {
    const workshop = workshops.get(player);
    const waiting = waitingJob(workshop, claim, 'claiming');
    const recipe = recipeOf(waiting?.recipe ?? '');
    if (workshop === undefined || waiting === undefined || recipe === undefined) return;
    const busyUntilMs = Math.max(workshop.busyUntilMs, now) + recipe.takesMs;
    const next: Job =
      reason === ''
        ? { ...waiting, state: 'working', finishesAtMs: busyUntilMs }
        : { ...waiting, state: 'refused', reason };
    const rest = reason === '' ? { busyUntilMs } : { materials: withMore(workshop.materials, recipe.materials) };
    workshops.update(player, { ...rest, jobs: replaced(workshop, next) });
    tell(player, 'changed', next);
  }

  // oxfmt-ignore
  return (
    region
      .commands({
        /** Returns how much of the material the player has now. */
        gather: call(
          {
            takes: { material: kind },
            returns: material,
            refuses: ['unknown-material', 'too-soon', 'stock-full', 'region-full'],
          },
          ({ workshops, player, now }, { material: found }) => {
            if (!gathered.includes(found)) return reject('unknown-material');
            const known = workshops.get(player);
            if (known === undefined && workshops.count >= workshopsMax) return reject('region-full');
            const workshop = known ?? emptyFor(player);
            if (workshop.gatherAtMs > now) return reject('too-soon');
            const count = countOf(workshop.materials, found) + GATHERED_AT_ONCE;
            if (count > STOCK_MAX) return reject('stock-full');
            const materials = withMore(workshop.materials, [{ kind: found, count: GATHERED_AT_ONCE }]);
            workshops.put({ ...workshop, materials, gatherAtMs: now + gatherEveryMs });
            return { kind: found, count };
          },
        ),
        /** Starts a job. `item` is the ID of the player's rare item that the recipe needs, or `null`. */
        start: call(
          {
            takes: { recipe: kind, item: t.int(1).optional },
            returns: job,
            refuses: [
              'unknown-recipe',
              'not-enough-materials',
              'queue-full',
              'item-needed',
              'no-item-needed',
              'item-in-use',
              'too-busy',
            ],
          },
          ({ workshops, player, now, order, send }, { recipe: name, item }) => {
            const recipe = recipeOf(name);
            if (recipe === undefined) return reject('unknown-recipe');
            const workshop = workshops.get(player) ?? emptyFor(player);
            const isRare = recipe.item !== undefined;
            if (!isRare && item !== null) return reject('no-item-needed');
            if (isRare && item === null) return reject('item-needed');
            if (workshop.jobs.some((each) => each.item === item && each.state === 'claiming'))
              return reject('item-in-use');
            if (workshop.jobs.length >= CRAFT_JOBS_MAX) return reject('queue-full');
            const lacks = recipe.materials.some(
              ({ kind: needed, count }) => countOf(workshop.materials, needed) < count,
            );
            if (lacks) return reject('not-enough-materials');
            const busyUntilMs = isRare ? workshop.busyUntilMs : Math.max(workshop.busyUntilMs, now) + recipe.takesMs;
            const state = isRare ? 'claiming' : 'working';
            const begun: Job = {
              job: order,
              recipe: name,
              item: item ?? 0,
              state,
              finishesAtMs: isRare ? 0 : busyUntilMs,
              made: 0,
              reason: '',
            };
            const materials = withMore(
              workshop.materials,
              recipe.materials.map((each) => ({ ...each, count: -each.count })),
            );
            workshops.put({ ...workshop, materials, busyUntilMs, jobs: [...workshop.jobs, begun] });
            if (recipe.item !== undefined) send('consume', { player, job: order, item: begun.item, kind: recipe.item });
            return begun;
          },
        ),
        /**
         * Removes a `made` or `refused` job from the list. A finished job adds its product to the stock. If the product
         * is an item, the job sends it to the holdings instead.
         */
        collect: call(
          { takes: { job: job.job }, returns: job, refuses: ['no-such-job', 'not-ready', 'stock-full', 'too-busy'] },
          ({ workshops, player, now, send }, { job: asked }) => {
            const workshop = workshops.get(player);
            const found = workshop?.jobs.find((each) => each.job === asked);
            if (workshop === undefined || found === undefined) return reject('no-such-job');
            const jobs = workshop.jobs.filter((each) => each !== found);
            if (found.state === 'made' || found.state === 'refused') {
              workshops.update(player, { jobs });
              return found;
            }
            if (found.state !== 'working' || found.finishesAtMs > now) return reject('not-ready');
            if (found.item === 0) {
              if (countOf(workshop.materials, found.recipe) >= STOCK_MAX) return reject('stock-full');
              workshops.update(player, {
                jobs,
                materials: withMore(workshop.materials, [{ kind: found.recipe, count: 1 }]),
              });
              return found;
            }
            const delivering: Job = { ...found, state: 'delivering', reason: '' };
            workshops.update(player, { jobs: replaced(workshop, delivering) });
            send('make', { player, job: asked, item: found.item, kind: found.recipe });
            return delivering;
          },
        ),
      })
      .commandsBy('service', {
        /**
         * Asks the economy about every waiting job, after a restore or an accepted loss. The economy
         * doesn't repeat answers that the region has lost. Returns how many jobs it asked about, and how many it
         * couldn't. Events between two logs keep their order, so earlier requests get their answers first.
         */
        wentBack: call({ returns: { asked: t.int, unasked: t.int } }, ({ workshops, trySend }) => {
          const counts = { asked: 0, unasked: 0 };
          for (const { player, jobs } of workshops.oldest(workshops.count)) {
            for (const { job: waiting, state: now } of jobs) {
              const state = awaiting.find((each) => each === now);
              if (state !== undefined)
                counts[trySend('ask', { player, job: waiting, state }) ? 'asked' : 'unasked'] += 1;
            }
          }
          return counts;
        }),
      })
      .commandsBy('operator', {
        /** Finishes each job with a rare item at once, and sends its product to the player's holdings. */
        returnGoods: returningGoods(
          ({ workshops }: Region) =>
            workshops
              .oldest(workshops.count)
              .flatMap(({ player, jobs }) => jobs.filter(hasRareItem).map((open) => ({ player, open }))),
          ({ workshops, trySend }, { player, open }) => {
            const workshop = workshops.get(player);
            if (workshop === undefined || open.state !== 'working') return false;
            if (!trySend('make', { player, job: open.job, item: open.item, kind: open.recipe })) return false;
            workshops.update(player, { jobs: replaced(workshop, { ...open, state: 'delivering', reason: '' }) });
            return true;
          },
        ),
      })
      .queries({
        mine: call({ returns: workshop }, ({ workshops, player }) => workshops.get(player) ?? emptyFor(player)),
      })
      .onEvent(itemConsumed, (state, { player, ...answer }) => claimed(state, player, answer))
      .onEvent(itemMade, (state, { player, job: made, item, reason }) =>
        settleDelivery(state, player, made, (each) => deliveredAs(each, item, reason)),
      )
      // If the job still waits, its question or its answer is lost. A claim must not be sent again.
      .onEvent(lastWordSaid, (state, { player, job: waiting, state: waits }) => {
        if (waits === 'claiming') claimed(state, player, { job: waiting, reason: WENT_BACK });
        else deliverAgain(state, player, waiting);
      })
  );
}

/** Records the result of a delivery. The product is in the holdings, or the player can collect it again later. */
function settleDelivery({ workshops, tell }: Region, player: number, delivery: number, next: (job: Job) => Job): void {
  const workshop = workshops.get(player);
  const waiting = waitingJob(workshop, delivery, 'delivering');
  if (workshop === undefined || waiting === undefined) return;
  const answered = next(waiting);
  workshops.update(player, { jobs: replaced(workshop, answered) });
  tell(player, 'changed', answered);
}

/** Only the economy knows whether the product exists, and it makes each product once. */
function deliverAgain(state: Region, player: number, delivery: number): void {
  const waiting = waitingJob(state.workshops.get(player), delivery, 'delivering');
  if (waiting === undefined) return;
  if (!state.trySend('make', { player, job: delivery, item: waiting.item, kind: waiting.recipe }))
    settleDelivery(state, player, delivery, (each) => deliveredAs(each, 0, WENT_BACK));
}

function deliveredAs(job: Job, item: number, reason: string): Job {
  if (reason === '') return { ...job, state: 'made', made: item };
  if (reason === ALREADY_MADE) return { ...job, state: 'made', reason: WENT_BACK };
  return { ...job, state: 'working', reason };
}

function hasRareItem({ item, state }: Job): boolean {
  return item !== 0 && state !== 'made' && state !== 'refused';
}

function emptyFor(player: number): Workshop {
  return { player, gatherAtMs: 0, busyUntilMs: 0, materials: [], jobs: [] };
}

function waitingJob(workshop: Workshop | undefined, asked: number, state: Job['state']): Job | undefined {
  return workshop?.jobs.find((each) => each.job === asked && each.state === state);
}

function replaced({ jobs }: Workshop, by: Job): readonly Job[] {
  return jobs.map((each) => (each.job === by.job ? by : each));
}
