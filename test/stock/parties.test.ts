// Players form parties and are matched, in a world as a studio writes it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, mirror, t, table, world } from 'bluemarble';
import { parties } from 'bluemarble/stock';
import { type Game, simulate } from 'bluemarble/test';
import { Random } from '../../src/base/random.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { SimulatedGame } from '../../src/sim/simulate/game.ts';
import { oldestThatFill } from '../../src/stock/party-queue.ts';
import { untilNight } from '../support/nightly.ts';

const BAN = { reason: 'spam', by: 'mia', forMs: 3_600_000 };
const PARIS = { lat: 488_500_000, lon: 23_500_000 };
const TOKYO = { lat: 356_800_000, lon: 1_397_700_000 };

function worldWith(max: number, size: number) {
  const party = parties({ max, queues: { vault: { size }, duel: { size: 2 } } });
  const field = feature('regional', {
    party: mirror(party),
    runs: table({ id: t.id, queue: t.word('vault', 'duel'), players: t.list(t.player, 40) }),
  })
    .on(party, 'matched', ({ runs }, match) => void runs.insert(match))
    .queries({
      runs: ({ runs }) => runs.all().map(({ players }) => players),
      party: ({ party, player }) => party.of(player),
    });
  return world({ field }, { stock: [party], characters: 2 });
}
const dungeons = worldWith(3, 3);

function reasonOf(outcome: { readonly kind: string; readonly reason?: string }): string {
  return outcome.reason ?? outcome.kind;
}

test("a pair and a lone player are matched once, in the leader's region, though its servers die", async () => {
  const game = await simulate(dungeons, { shards: 2 });
  const [ann, ben, cyd] = [
    await game.player('ann', 'asia'),
    await game.player('ben', 'asia'),
    await game.player('cyd'),
  ];
  const [a, b, c] = [ann.session.player, ben.session.player, cyd.session.player];
  const seen: unknown[] = [];
  ben.parties.mine.watch(({ members }) => void seen.push(members));
  ann.position.enter(TOKYO);
  assert.deepEqual(await ann.field.party().orThrow(), [a]);
  assert.equal(reasonOf(await ben.parties.accept({ from: a })), 'no-invitation');
  await ann.parties.invite({ player: b }).orThrow();
  await ben.parties.accept({ from: a }).orThrow();
  assert.equal(reasonOf(await ben.parties.queue({ name: 'vault' })), 'not-leader');
  assert.equal(reasonOf(await ben.parties.kick({ player: a })), 'not-leader');
  assert.equal(reasonOf(await cyd.parties.kick({ player: b })), 'not-a-member');
  assert.equal(reasonOf(await cyd.parties.invite({ player: b })), 'in-party');
  await ann.parties.queue({ name: 'vault' }).orThrow();
  assert.equal(reasonOf(await ann.parties.queue({ name: 'duel' })), 'already-queued');
  assert.equal((await ben.parties.mine().orThrow()).ticket?.queue, 'vault');
  // @ts-expect-error -- the options name the queues
  await assert.rejects(async () => cyd.parties.queue({ name: 'crypt' }), /one of vault, duel/);

  await cyd.parties.queue({ name: 'vault' }).orThrow();
  game.kill('leader of economy');
  game.kill('primary of asia');
  await game.heal();
  await game.pass('2 s');
  assert.deepEqual([await ann.field.runs().orThrow(), await cyd.field.runs().orThrow()], [[[a, b, c]], []]);
  assert.deepEqual(
    [await ann.field.party().orThrow(), seen.at(-1)],
    [
      [a, b, c],
      [a, b, c],
    ],
  );
  assert.equal(reasonOf(await ann.parties.queue({ name: 'duel' })), 'party-too-large');
  assert.equal(reasonOf(await ann.parties.invite({ player: 99 })), 'party-full');

  await ann.parties.leave().orThrow();
  const left = { leader: b, members: [b, c], invitations: [], invited: [], ticket: null };
  assert.deepEqual(await cyd.parties.mine().orThrow(), left);
  await ben.parties.queue({ name: 'vault' }).orThrow();
  await ben.parties.kick({ player: c }).orThrow();
  assert.deepEqual(await ben.parties.mine().orThrow(), { ...left, members: [b] });
  game.check();
});

test(
  'only senders have a limit on invitations, a declined one cannot be repeated, and all expire',
  { skip: untilNight },
  async () => {
    const game = await simulate(dungeons);
    const ann = await game.player('ann');
    const player = ann.session.player;
    const others = [];
    for (let count = 0; count < 9; count++) others.push(await game.player(`other${count}`));
    const answers = [];
    for (const other of others) answers.push(reasonOf(await other.parties.invite({ player })));
    assert.deepEqual(answers, Array(9).fill('done'));
    assert.equal((await ann.parties.mine().orThrow()).invitations.length, 9);
    const [first] = others;
    assert.ok(first);
    await ann.parties.decline({ from: first.session.player }).orThrow();
    assert.equal(reasonOf(await first.parties.invite({ player })), 'already-invited');
    assert.equal(reasonOf(await ann.parties.accept({ from: first.session.player })), 'no-invitation');
    for (let count = 0; count < 40; count++) await ann.parties.invite({ player: 100 + count }).orThrow();
    assert.equal(reasonOf(await ann.parties.invite({ player: 99 })), 'too-many-invitations');
    await game.pass('61 s');
    const { invitations, invited } = await ann.parties.mine().orThrow();
    assert.deepEqual([invitations, invited], [[], []]);
    await first.parties.invite({ player }).orThrow();
  },
);

for (const how of ['logs out', 'is banned'] as const) {
  test(`a leader who ${how} loses the ticket, and later the party`, { skip: untilNight }, async () => {
    const game = await simulate(dungeons);
    const [ann, ben] = [await game.player('ann'), await game.player('ben')];
    const { characters } = ann.account;
    const hero = await characters.play(await characters.create().orThrow()).orThrow();
    const [h, b] = [hero.session.player, ben.session.player];
    await hero.parties.invite({ player: b }).orThrow();
    await ben.parties.accept({ from: h }).orThrow();
    await hero.parties.queue({ name: 'vault' }).orThrow();
    assert.equal((await ann.parties.mine().orThrow()).ticket, null);
    await game.pass('2 s');
    if (how === 'logs out') hero.session.close();
    else await game.call('moderation.ban', { player: ann.session.player, ...BAN }).orThrow();
    await game.pass('20 s');
    const { members, ticket } = await ben.parties.mine().orThrow();
    assert.deepEqual([members, ticket], [how === 'logs out' ? [b, h] : [b], null]);
    await game.pass('10 min');
    assert.deepEqual((await ben.parties.mine().orThrow()).members, [b]);
    const counts = { members: 0, absent: 0, invitations: 0, tickets: 0 };
    assert.deepEqual(await game.call('parties.row-counts').orThrow(), counts);
  });
}

test('forty players are matched, and the mirror shows them all', { skip: untilNight }, async () => {
  const game = await simulate(worldWith(40, 40));
  const all = [];
  for (let count = 0; count < 40; count++) all.push(await game.player(`raider${count}`));
  all[0]?.position.enter(PARIS);
  await game.pass('1 s');
  for (const each of all) await each.parties.queue({ name: 'vault' }).orThrow();
  await game.pass('1 s');
  const numbers = all.map(({ session }) => session.player);
  assert.deepEqual(await all[0]?.field.party().orThrow(), numbers);
  assert.deepEqual(await all[0]?.field.runs().orThrow(), [numbers]);
});

test('a published size matches the tickets that already wait', { skip: untilNight }, async () => {
  const topology = withAllFeatures(seedTopology({ world: 'published' }), dungeons);
  const copy = { topology, states: new Map(), wallMs: 0, digest: 'first', earlier: new Map() };
  const game = new SimulatedGame(dungeons, { seed: 1, regions: true, copy });
  await game.start();
  const typed = game as unknown as Game<typeof dungeons>;
  const [ann, ben] = [await typed.player('ann'), await typed.player('ben')];
  for (const each of [ann, ben]) await each.parties.queue({ name: 'vault' }).orThrow();
  await game.become(worldWith(4, 2), 'next');
  await game.pass('1 min');
  assert.deepEqual((await ben.parties.mine().orThrow()).members, [ann.session.player, ben.session.player]);
  game.finish();
  game.end();
});

test('test players make every party call, and the rules keep each party whole', { skip: untilNight }, async () => {
  const game = await simulate(dungeons);
  const all = [await game.player('tester0')];
  for (let count = 1; count < 5; count++) all.push(await game.player(`tester${count}`));
  const { nextAction } = parties({ max: 3, queues: { vault: { size: 3 } } });
  const known = { players: all.map(({ session }) => session.player), items: new Map(), offers: [], jobs: new Map() };
  const [random, succeeded] = [new Random('testers'), new Set<string>()];
  for (let round = 0; round < 150; round++) {
    for (const { parties: calls, session } of all) {
      const { call, args } = nextAction(random, session.player, known);
      const ask = calls[call.replace('parties.', '') as 'queue'];
      if ((await ask(args as never)).kind === 'done') succeeded.add(call);
    }
    const views = await Promise.all(all.map((each) => each.parties.mine().orThrow()));
    for (const { members, ticket } of views) {
      const theirs = members.map((member) => views[known.players.indexOf(member)]);
      for (const view of theirs) assert.deepEqual([view?.members, view?.ticket], [members, ticket]);
    }
    await game.pass('5 s');
  }
  assert.equal(succeeded.size, 8);
  game.check();
});

test('a match takes the oldest tickets that fill it exactly', () => {
  const random = new Random('tickets');
  const firstFilling = (tickets: readonly { size: number }[], free: number): { size: number }[] | undefined => {
    if (free === 0) return [];
    const [first, ...rest] = tickets;
    if (first === undefined || free < 0) return undefined;
    const others = firstFilling(rest, free - first.size);
    return others === undefined ? firstFilling(rest, free) : [first, ...others];
  };
  for (let round = 0; round < 500; round++) {
    const tickets = Array.from({ length: random.integer(0, 8) }, (_, id) => ({ id, size: random.integer(1, 6) }));
    const places = random.integer(1, 12);
    assert.deepEqual(oldestThatFill(tickets, places), firstFilling(tickets, places) ?? []);
  }
});

test('a world that uses parties wrongly is refused with a sentence', () => {
  const party = parties({ max: 3 });
  const field = feature('regional', { party: mirror(party) });
  const queued = parties({ max: 3, queues: { vault: { size: 3 } } });
  assert.throws(() => parties({ max: 41 }), /from 2 to 40/);
  assert.throws(() => parties({ max: 3, queues: { vault: { size: 4 } } }), /"vault" must be .* from 1 to max/);
  assert.throws(() => parties({ max: 3, queue: {} } as never), /no option "queue"/);
  assert.throws(() => world({}, { stock: [parties as never] }), /call it with its options/);
  assert.throws(() => world({ party }, { stock: [] }), /list its result/);
  assert.throws(() => world({ field }, { stock: [] }), /list its result/);
  assert.throws(() => world({}, { stock: [party, party] }), /twice/);
  assert.throws(() => world({ parties: field }, { stock: [party] }), /give yours another name/);
  assert.throws(() => world({}, { stock: [queued] }), /no regional feature takes their matches/);
  assert.ok(world({}, { stock: [party] }).some(({ name }) => name === 'parties'));
});
