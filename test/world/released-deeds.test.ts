// Crafting, hunting, rewards, quests and feats beside those of a release: random calls and events come to the same.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteWriter } from '../../src/base/bytes.ts';
import { playerId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import { deliverEvents, encodeEvent, type EventShape } from '../../src/wire/events/events.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import type { ConvergentFeature } from '../../src/world/convergent/feature.ts';
import type { Emit, Feature, Surroundings } from '../../src/world/core/feature.ts';
import { itemConsumed, itemMade, lastWordSaid } from '../../src/system/events/crafting-events.ts';
import { achievements } from '../../src/demo/feats.ts';
import { killsCounted, quarries } from '../../src/demo/hunting.ts';
import { questRules as quests } from '../../src/demo/quests.ts';
import { gathered, recipes } from '../../src/demo/recipes.ts';
import { rewardPaid } from '../../src/stock/rewards.ts';
import { formerCode } from '../released/former-code.ts';
import { AskedCopies } from '../support/asked-copies.ts';
import { ComparedLogs } from '../support/compared-logs.ts';
import { entryContext, NOWHERE } from '../support/entry-context.ts';

const FORMER = await formerCode('e418477');
const ECONOMY = 2;
const REGION: Surroundings = {
  ...NOWHERE,
  number: 103,
  name: 'eu',
  homeOf: (feature) => (feature === 'holdings' ? ECONOMY : undefined),
};

/** What another log says to this one. */
class Heard {
  readonly #log: ComparedLogs;
  #number = 0;

  constructor(log: ComparedLogs) {
    this.#log = log;
  }

  event<Args>(event: EventShape<Args>, args: Args): void {
    this.#number += 1;
    const events = [{ number: this.#number, body: encodeEvent(event, args) }];
    this.#log.serve('events.deliver', encodeWith(deliverEvents.args, { origin: ECONOMY, events }));
  }
}

test('regions gather, craft, hunt, save and ask the economy as in e418477, and each opens what the other saved', () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= 3; seed++) {
    const random = new Random(`released regions ${seed}`);
    const log = new ComparedLogs({ former: FORMER, features: ['crafting', 'hunting'], seen, here: REGION });
    const economy = new Heard(log);
    const jobs: { readonly player: number; readonly job: number }[] = [];
    for (let step = 0; step < 900; step++) {
      const player = random.integer(1, 4);
      const { player: owner, job } = random.pick(jobs.slice(-12)) ?? { player, job: 1 };
      const reason = random.pick(['', '', 'not-yours', 'already-made']) ?? '';
      const dice = random.integer(0, 99);
      if (dice < 40) log.play(player, 'crafting.gather', { material: random.pick([...gathered, 'gold']) });
      else if (dice < 60) {
        const recipe = random.pick(recipes);
        const item = recipe?.item === undefined || random.chance(1, 9) ? null : random.integer(1, 5);
        const begun = log.play(player, 'crafting.start', {
          recipe: recipe?.name ?? '',
          item: random.chance(1, 20) ? 3 : item,
        });
        if (begun.kind === 'done') jobs.push({ player, job: begun.order });
      } else if (dice < 75) log.play(owner, 'crafting.collect', { job });
      else if (dice < 80) economy.event(itemConsumed, { player: owner, job, reason });
      else if (dice < 85) economy.event(itemMade, { player: owner, job, item: step, reason });
      else if (dice < 87)
        economy.event(lastWordSaid, {
          player: owner,
          job,
          state: random.pick(['claiming', 'delivering'] as const) ?? 'claiming',
        });
      else if (dice < 88) log.serve('crafting.wentBack', new Uint8Array(0));
      else log.play(player, 'hunting.hunt', { quarry: random.pick([...Object.keys(quarries), 'dragon']) });
      if (random.chance(1, 8)) {
        log.open();
        for (const mine of ['crafting.mine', 'hunting.mine']) log.look(player, mine);
      }
      if (random.chance(1, 40)) log.swap();
      log.pass(random.integer(0, 1_500));
    }
  }
  const answers = {
    'crafting.gather': ['done', 'unknown-material', 'too-soon'],
    'crafting.start': ['done', 'not-enough-materials', 'queue-full', 'item-needed', 'no-item-needed', 'item-in-use'],
    'crafting.collect': ['done', 'no-such-job', 'not-ready'],
    'hunting.hunt': ['done', 'unknown-quarry', 'too-soon'],
    push: ['crafting'],
  };
  const wanted = Object.entries(answers).flatMap(([call, reasons]) => reasons.map((reason) => `${call} ${reason}`));
  assert.deepEqual(
    wanted.filter((each) => !seen.has(each)),
    [],
    'the calls come to all of these',
  );
});

test("a region that can't tell of all kills tells of them later, as in e418477", () => {
  const both = [stockFeatures, FORMER.stockFeatures].map(
    (all) => all.find(({ name }) => name === 'hunting') ?? assert.fail(),
  );
  const states = both.map((hunting) => hunting.create(new Map()));
  const random = new Random('released hunting');
  for (let order = 1; order <= 600; order++) {
    const [player, quarry, room] = [
      playerId(random.integer(1, 30)),
      random.pick(Object.keys(quarries)),
      random.chance(1, 3) ? random.integer(0, 9) : 0,
    ];
    const [today, former] = both.map((hunting, place) => {
      const reported: Uint8Array[] = [];
      const emit: Emit = (event, args) => reported.length < room && reported.push(encodeEvent(event, args)) > 0;
      const answer = hunting.commands['hunt']?.apply(
        states[place],
        { quarry },
        { ...entryContext(order, order * 900), player, emit },
      );
      const saved = new ByteWriter();
      hunting.save(states[place], saved);
      return { answer, reported, saved: saved.finish() };
    });
    assert.deepEqual(today, former, `kill ${order}`);
  }
});

test('rewards are paid, refused, booked and saved as in e418477', () => {
  const seen = new Set<string>();
  const random = new Random('released rewards');
  const log = new ComparedLogs({ former: FORMER, features: ['holdings', 'trade', 'rewards'], seen });
  for (let step = 0; step < 300; step++) {
    const player = random.integer(1, 9);
    if (random.chance(1, 12)) log.play(player, 'holdings.open', null);
    const gold = random.pick([0, 5, 900_000_000]) ?? 0;
    const reward = { player, reward: `quests/${random.integer(1, 6)}`, gold, item: random.pick([null, 'rope']) };
    log.serve('rewards.pay', log.today.argsOf('rewards.pay', reward));
    for (const { push } of log.today.notices) seen.add(push);
    if (random.chance(1, 20)) log.swap();
  }
  assert.deepEqual(
    ['rewards.paid', 'rewards.refused'].filter((push) => !seen.has(push)),
    [],
  );
});

test('quests and feats answer, and change their copies, as in e418477', () => {
  const named = (all: readonly Feature[]): readonly ConvergentFeature[] =>
    all.filter(
      ({ name }) => name === 'quests' || name === 'feats',
    ) as readonly Feature[] as readonly ConvergentFeature[];
  const random = new Random('released store');
  // The others came with the wilds.
  const both = [new AskedCopies(named(stockFeatures)), new AskedCopies(named(FORMER.stockFeatures))] as const;
  const [blank = assert.fail()] = new AskedCopies([], 1).copies;
  const seen = new Set<string>();
  const compare = (work: (copies: AskedCopies) => unknown): unknown => {
    const [today, former] = both.map(work);
    assert.deepEqual(today, former);
    return today;
  };
  for (let step = 0; step < 600; step++) {
    const [copy, player, count] = [random.integer(0, 1), random.integer(1, 3), random.integer(1, 12)];
    const quest = random.pick(quests) ?? assert.fail();
    const doing = random.pick([...quest.steps, 'rest']) ?? '';
    const quarry = random.pick(Object.keys(quarries)) ?? '';
    const region = random.integer(103, 105);
    const ask = (call: string, args: unknown = null): void => {
      const answer = compare((copies) => copies.ask(copy, player, call, args)) as {
        readonly kind: string;
        readonly reason?: string;
      };
      seen.add(`${call} ${answer.reason ?? answer.kind}`);
    };
    const works: readonly (() => unknown)[] = [
      () => ask('quests.step', { quest: quest.name, step: doing }),
      () => ask('quests.step', { quest: quest.name, step: doing }),
      () => ask('quests.claim', { quest: quest.name }),
      () => ask('quests.mine'),
      () => ask('feats.unlock', { achievement: random.pick(achievements)?.name ?? '' }),
      () => ask('feats.of', { player }),
      () => compare((copies) => copies.emit(copy, killsCounted, { player, quarry, count }, region)),
      () =>
        random.chance(1, 9) &&
        compare((copies) => copies.emit(copy, rewardPaid, { player, reward: `quests/${quest.name}` })),
      () => compare((copies) => copies.notify(copy, 1 - copy)),
    ];
    random.pick(works)?.();
    compare(({ copies }) => copies.map((each) => each.since(blank.seen())));
    compare((copies) => copies.errands(copy));
    for (const copies of both) copies.timeMs += 1_000;
  }
  const answers = [
    'quests.claim done',
    'quests.claim not-finished',
    'quests.claim already-paid',
    'feats.unlock done',
    'feats.unlock not-earned',
  ];
  assert.deepEqual(
    answers.filter((each) => !seen.has(each)),
    [],
    'the calls come to all of these',
  );
});
