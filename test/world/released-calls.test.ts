// The stock economy and that of a release: random calls come to the same, whoever decides them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import { formerCode } from '../released/former-code.ts';
import { ComparedLogs } from '../support/compared-logs.ts';
import { parcel, StockCalls } from '../support/stock-calls.ts';

const FEATURES = ['names', 'holdings', 'trade', 'locks', 'auctions', 'mail', 'land'];
const PLAYERS = 5;
const SEEDS = 3;
const STEPS = 500;
const DAY_MS = 86_400_000;
/** What each call has come to at least once, so that the comparison is one. */
const SEEN = [
  ...['names.claim done', 'names.claim name-taken', 'names.claim has-a-name', 'names.release done'],
  ...['trade.accept done', 'trade.withdraw done', 'locks.acquire done', 'locks.release done', 'locks.renew done'],
  ...[
    'auctions.open done',
    'auctions.bid done',
    'auctions.bid too-low',
    'auctions.cancel done',
    'auctions.cancel has-bids',
  ],
  ...['mail.send done', 'mail.take done', 'mail.return done'],
  ...['land.claim done', 'land.claim taken', 'land.give done', 'land.sell done', 'land.buy done', 'land.leave done'],
  ...['push locks.ended', 'push locks.granted', 'push auctions.ended', 'push auctions.outbid', 'push land.lost'],
  ...['push mail.returned', 'push mail.taken', 'push trade.settled'],
];

const FORMER = await formerCode('e418477');

/** What players and operators can look up. */
function lookAround(log: ComparedLogs, random: Random): void {
  const { index } = log.today;
  const player = random.integer(1, PLAYERS);
  log.open();
  for (const mine of ['holdings.mine', 'trade.offers', 'auctions.mine', 'mail.mine', 'land.mine', 'locks.mine'])
    log.look(player, mine);
  log.look(player, 'auctions.search', {
    kind: random.pick([null, 'rope', 'lantern']),
    after: random.integer(0, index),
  });
  log.look(player, 'auctions.lot', { lot: random.integer(1, index) });
  log.look(player, 'land.whose', { at: parcel(random.integer(1, 5)) });
  log.look(player, 'names.owner', { name: random.pick(['Ada', 'Zoe', 'Кот']) });
  log.look(player, 'names.of', { player });
  log.look(0, 'land.newest', { max: random.integer(1, 5) });
  log.look(0, 'locks.named', { name: random.pick([null, 'gate']) });
  for (const audit of ['names.audit', 'holdings.audit']) log.look(0, audit);
}

test('the stock economy decides, notifies, books, saves and is due as in e418477, and each opens what the other saved', () => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new Random(`released calls ${seed}`);
    const log = new ComparedLogs({ former: FORMER, features: FEATURES, seen });
    const calls = new StockCalls(random.split('calls'), log.today, PLAYERS);
    for (let player = 1; player <= PLAYERS; player++) log.play(player, 'holdings.open', null);
    for (let step = 0; step < STEPS; step++) {
      const call = calls.next();
      calls.answered(call, log.play(call.player, call.call, call.args));
      if (random.chance(1, 8)) lookAround(log, random.split(`look ${step}`));
      if (random.chance(1, 40)) log.swap();
      log.pass(random.chance(1, 30) ? DAY_MS : random.integer(0, random.chance(1, 20) ? 90_000 : 1_000));
    }
    // In the end most are too poor for their taxes.
    for (let player = 2; player <= PLAYERS; player++) log.play(player, 'trade.give', calls.allGoldOf(player, 1));
    for (let day = 1; day <= 4; day++) {
      log.pass(DAY_MS);
      log.play(1, 'land.claim', { at: parcel(1) });
    }
  }
  assert.deepEqual(
    SEEN.filter((each) => !seen.has(each)),
    [],
    'the calls come to all of these',
  );
});

test('accounts are numbered, opened, booked and saved as in e418477', () => {
  const random = new Random('released accounts');
  const log = new ComparedLogs({ former: FORMER, features: ['accounts'], seen: new Set() });
  const serve = (call: string, args: object): void => log.serve(call, log.today.argsOf(call, args));
  for (let step = 0; step < 200; step++) {
    const name = `player-${random.integer(1, 40)}`;
    const credential = new Uint8Array(random.integer(0, 9)).fill(step);
    serve('accounts.register', { name, credential, nonce: `nonce ${random.integer(1, 2)}` });
    serve('accounts.openSession', { player: random.integer(1, 45) });
    log.pass(random.integer(0, 9_000));
    if (random.chance(1, 9)) log.swap();
    if (!random.chance(1, 9)) continue;
    log.open();
    log.look(0, 'accounts.readCredential', { name });
  }
  assert.equal(log.today.things.size, 40);
});
