// Items that go between regions, and the same in a release: random calls and events come to the same, whoever decides them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { deliverEvents, encodeEvent, type EventShape } from '../../src/wire/events/events.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import type { Surroundings } from '../../src/world/core/feature.ts';
import { departureDecided, itemArrives, itemLeaves, recounted, recountWanted } from '../../src/demo/freight-events.ts';
import { formerCode } from '../released/former-code.ts';
import { ComparedLogs } from '../support/compared-logs.ts';
import { NOWHERE } from '../support/entry-context.ts';

const FORMER = await formerCode('e418477');
const STEPS = 600;
const PLAYERS = 3;
const ITEMS: number = 3 * PLAYERS;
const ECONOMY = 2;
const REGIONS: Readonly<Record<string, number>> = { eu: 103, asia: 104 };
const here = (number: number): Surroundings => ({
  ...NOWHERE,
  number,
  homeOf: () => ECONOMY,
  regionNamed: (name) => REGIONS[name],
});

/** Another log sends one event after the other. */
class Sender {
  readonly #log: ComparedLogs;
  #count = 0;

  constructor(log: ComparedLogs) {
    this.#log = log;
  }

  send<Args>(origin: number, event: EventShape<Args>, args: Args): void {
    this.#count += 1;
    const events = [{ number: this.#count, body: encodeEvent(event, args) }];
    this.#log.serve('events.deliver', encodeWith(deliverEvents.args, { origin, events }));
  }
}

test('freight decides, notifies, books, sends and saves as in e418477', () => {
  const seen = new Set<string>();
  const random = new Random('released freight');
  const log = new ComparedLogs({
    former: FORMER,
    features: ['holdings', 'trade', 'freight'],
    seen,
    here: here(ECONOMY),
  });
  const other = new Sender(log);
  const lying = new Map<number, { readonly log: number; readonly passage: number }>();
  for (let player = 1; player <= PLAYERS; player++) log.play(player, 'holdings.open', null);
  for (let step = 0; step < STEPS; step++) {
    const [player, item, to] = [random.integer(1, PLAYERS), random.integer(1, ITEMS), random.integer(1, PLAYERS + 1)];
    const region = pick(random, 'eu', 'asia', 'atlantis');
    const berth = lying.get(item);
    const way = random.integer(0, 9);
    if (way < 3) {
      const answer = log.play(player, 'freight.store', { item, region });
      if (answer.kind === 'done') lying.set(item, { log: REGIONS[region] ?? 0, passage: log.today.index });
    } else if (way === 3) log.play(player, 'trade.give', { to, gold: 0, items: [item] });
    else if (way === 4) other.send(pick(random, 103, 104), recountWanted, { player, after: random.integer(0, ITEMS) });
    else if (berth !== undefined) {
      const [passage, next] = [berth.passage - Number(random.chance(1, 9)), random.chance(1, 3) ? '' : region];
      const leaves = { player, item, passage, to, log: REGIONS[next] ?? 0, region: next };
      other.send(
        berth.log,
        itemLeaves,
        random.chance(1, 2) ? leaves : { ...leaves, command: { session: 7, number: step } },
      );
      lying.set(item, { log: REGIONS[next] ?? berth.log, passage: log.today.index });
    }
    if (random.chance(1, 8)) {
      log.open();
      for (const call of ['freight.mine', 'holdings.mine']) log.look(player, call);
    }
    if (random.chance(1, 40)) log.swap();
  }
  const wanted = ['done', 'not-yours', 'item-locked', 'unknown-region'].map((reason) => `freight.store ${reason}`);
  assert.deepEqual(
    [...wanted, 'push freight.received'].filter((each) => !seen.has(each)),
    [],
  );
});

test('stashes answer, notify, send and save as in e418477', () => {
  const seen = new Set<string>();
  const random = new Random('released stashes');
  const log = new ComparedLogs({ former: FORMER, features: ['stash'], seen, here: here(103) });
  const other = new Sender(log);
  for (let step = 0; step < STEPS; step++) {
    const [player, item] = [random.integer(1, PLAYERS), random.integer(1, ITEMS)];
    const passage = random.integer(1, 2);
    const goods = { item, kind: pick(random, 'rope', 'lantern'), passage };
    const way = random.integer(0, 9);
    if (way < 3) other.send(ECONOMY, itemArrives, { player, ...goods });
    else if (way < 5)
      other.send(ECONOMY, departureDecided, { player, item, passage, reason: pick(random, '', 'no-such-player') });
    else if (way === 5) {
      const upTo = pick(random, item, Number.MAX_SAFE_INTEGER);
      other.send(ECONOMY, recounted, { player, after: item - 1, upTo, goods: random.chance(1, 2) ? [goods] : [] });
    } else if (way === 6) log.play(player, 'stash.recount', null);
    else
      log.play(player, 'stash.send', {
        item,
        region: pick(random, null, 'asia', 'eu', 'atlantis'),
        to: pick(random, null, 2),
      });
    if (random.chance(1, 8)) {
      log.open();
      log.look(player, 'stash.mine');
    }
    if (random.chance(1, 40)) log.swap();
  }
  const wanted = ['done', 'not-here', 'is-leaving', 'unknown-region', 'already-here'].map(
    (reason) => `stash.send ${reason}`,
  );
  assert.deepEqual(
    [...wanted, 'stash.recount done', 'push stash.arrived', 'push stash.decided'].filter((each) => !seen.has(each)),
    [],
  );
});

function pick<Choice>(random: Random, ...choices: readonly [Choice, ...(readonly Choice[])]): Choice {
  return random.pick(choices) ?? choices[0];
}
