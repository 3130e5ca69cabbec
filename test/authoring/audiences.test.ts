// A studio hides rows and players. These tests read every byte that shipped gateways write to an outsider.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import type { Player as ClientPlayer } from '../../src/client/index.ts';
import { feature, mirror, t, table, takes, tilemaps, world } from '../../src/index.ts';
import { guilds } from '../../src/presets/stock.ts';
import type { PlayerLink } from '../../src/runtime/ports.ts';
import { Gateway } from '../../src/services/gateway/gateway.ts';
import { Sharing } from '../../src/services/space/sharing.ts';
import { Spaces } from '../../src/services/space/spaces.ts';
import { type Game, type Player, simulate } from '../../src/sim/simulate/index.ts';
import { decodeServerMotion } from '../../src/wire/space/motion.ts';
import { THINGS } from '../../src/wire/space/things.ts';
import { untilNight } from '../support/nightly.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
/** A zone that reaches 1 km around Paris ends here. */
const ZONE_EDGE = { ...PARIS, lon: 181 * 2 ** 17 };
const REGION_EDGE = { ...PARIS, lon: 600_000_000 };
const OPTIONS = { stock: [] } as const;

const clans = feature('linearizable', {
  members: table({ player: t.player.key, clan: t.text(16), isSpy: t.flag }),
}).commands({
  join: takes(
    { clan: t.text(16), isSpy: t.flag.default(false) },
    ({ members, player }, as) => void members.put({ player, ...as }),
  ),
});
const parts = {
  members: mirror(clans, 'members'),
  traps: table({ id: t.id, place: t.place, kind: t.text(32).seen, clan: t.text(16).optional }).shownTo('clan', {
    ifNull: 'everybody',
  }),
  drops: table({ id: t.id, place: t.place, kind: t.text(32).seen, owners: t.list(t.player, 4) }).shownTo('owners'),
  looks: table({ player: t.player.key, kind: t.text(32).seen, isCloaked: t.flag }),
};
const open = feature('regional', parts).commands({
  lay: takes(
    { kind: t.text(32) },
    ({ traps, members, player, standsAt = PARIS }, { kind }) =>
      traps.insert({ place: standsAt, kind, clan: members.get(player)?.clan ?? 'none' }).id,
  ),
  showTo: takes(
    { id: t.int, clan: t.text(16).optional },
    ({ traps }, { id, clan }) => void (traps.get(id) && traps.update(id, { clan })),
  ),
  drop: ({ drops, player, standsAt = PARIS }) =>
    void drops.insert({ place: standsAt, kind: 'secret gem', owners: [player] }),
  dress: takes(
    { kind: t.text(32), isCloaked: t.flag.default(false) },
    ({ looks, player }, look) => void looks.put({ player, ...look }),
  ),
  count: takes({}, ({ near, standsAt = PARIS }) => near(standsAt, 50).length, { sees: 50 }),
});
const field = open.sight(({ members, looks, player }) => {
  const [member, look] = [members.get(player), looks.get(player)];
  if (look?.kind === 'faulty') looks.get(player + 1);
  const groups = member ? [member.clan] : [];
  return { groups, shownTo: member?.isSpy || look?.isCloaked ? groups : null };
});
const earth = world({ clans, field }, OPTIONS);

const room = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };
const ways = feature('regional', { field, maps: tilemaps({ town: room, cave: room }, { start: 'town' }) }).commands({
  go: takes({ to: t.text(8), isCloaked: t.flag }, ({ field: { looks }, maps, move, player }, { to, isCloaked }) => {
    if (isCloaked) looks.put({ player, kind: 'secret hood', isCloaked });
    move(player, maps.get(to).spawn);
  }),
});
const onMaps = world({ clans, field, ways }, OPTIONS);

type Anybody = Player<typeof earth, { readonly others: ReadonlyMap<number, unknown> }>;
type Viewer = Pick<Anybody, 'session' | 'field' | 'clans'> & {
  readonly position: Pick<Anybody['position'], 'others'> & {
    readonly things: { values(): Iterable<{ readonly row: Readonly<Record<string, unknown>> }> };
  };
};

const kindsOf = ({ position }: Viewer) => Array.from(position.things.values(), ({ row: { kind } }) => kind).toSorted();
const sees = (viewer: Viewer, other: Viewer) => viewer.position.others.has(other.session.player);

function namesPlayer(frame: Uint8Array, { session }: Viewer): boolean {
  const motion = frame[0] === THINGS ? undefined : decodeServerMotion(frame);
  return motion?.kind === 'tick' && motion.avatars.some(({ player }) => player === session.player);
}

/** The result takes all frames that a viewer has got since its last call, and says what they gave away. */
function tapSockets({ mock }: TestContext): (viewer: Viewer, hidden: Viewer) => readonly string[] {
  const links: { player?: string | undefined; readonly frames: (string | Uint8Array)[] }[] = [];
  const { opened } = Gateway.prototype;
  mock.method(Gateway.prototype, 'opened', function (this: Gateway, link: PlayerLink) {
    const { sendText, sendBinary } = link;
    const tapped: (typeof links)[number] = { frames: [] };
    links.push(tapped);
    link.sendBinary = (bytes) => tapped.frames.push(bytes.slice()) > 0 && sendBinary(bytes);
    link.sendText = (text) => {
      tapped.player ??= /"player":(\d+)/.exec(text)?.[1];
      tapped.frames.push(text);
      return sendText(text);
    };
    opened.call(this, link);
  });
  return (viewer, hidden) => {
    const frames = links.flatMap((link) =>
      Number(link.player) === viewer.session.player ? link.frames.splice(0) : [],
    );
    assert.ok(frames.length > 0);
    const hasRow = frames.some((frame) => Buffer.from(frame).includes('secret '));
    const hasPlayer = frames.some((frame) => typeof frame !== 'string' && namesPlayer(frame, hidden));
    return [...(hasRow ? ['row'] : []), ...(hasPlayer ? ['player'] : [])];
  };
}

/** Ann is a spy of Bob's clan, and Eve is an outsider. */
async function cast<Someone extends Viewer>(
  player: (name: string) => Promise<Someone>,
  enter: (each: Someone) => unknown,
) {
  const [ann, bob, eve] = [await player('ann'), await player('bob'), await player('eve')];
  await ann.clans.join({ clan: 'red', isSpy: true }).orThrow();
  await bob.clans.join({ clan: 'red' }).orThrow();
  for (const each of [eve, bob, ann]) await enter(each);
  await ann.field.dress({ kind: 'secret hat' }).orThrow();
  await ann.field.drop().orThrow();
  return { ann, bob, eve, trap: await ann.field.lay({ kind: 'secret pit' }).orThrow() };
}
type Cast = Awaited<ReturnType<typeof cast<Viewer>>>;

function expectSecrets({ ann, bob, eve }: Cast): void {
  assert.deepEqual([ann, bob, eve].map(kindsOf), [
    ['secret gem', 'secret hat', 'secret pit'],
    ['secret hat', 'secret pit'],
    [],
  ]);
  assert.deepEqual([sees(bob, ann), sees(eve, ann), sees(ann, eve), sees(eve, bob)], [true, false, true, true]);
}

async function changeGroups(game: Pick<Game<unknown>, 'pass'>, { ann, bob, eve, trap }: Cast): Promise<void> {
  await bob.clans.join({ clan: 'blue' }).orThrow();
  await eve.clans.join({ clan: 'red' }).orThrow();
  await game.pass('300 ms');
  assert.deepEqual(
    [kindsOf(bob), sees(bob, ann), kindsOf(eve), sees(eve, ann)],
    [[], false, ['secret hat', 'secret pit'], true],
  );
  for (const isHidden of [false, true]) {
    await ann.field.showTo({ id: trap, clan: isHidden ? 'red' : null }).orThrow();
    await ann.clans.join({ clan: 'red', isSpy: isHidden }).orThrow();
    await game.pass('300 ms');
    assert.deepEqual([kindsOf(bob).length, sees(bob, ann), kindsOf(eve).length], [isHidden ? 0 : 2, !isHidden, 2]);
  }
}

test("nothing hidden reaches an outsider's socket through a failover, a split and a publish", async (context) => {
  const leaksTo = tapSockets(context);
  const game = await simulate(earth, { walking: true });
  const all = await cast(
    (name) => game.player(name),
    (each) => each.position.enter(PARIS).orThrow(),
  );
  const { ann, bob, eve } = all;
  const changes = [
    () => {},
    () => game.kill('primary of eu'),
    () => game.heal(),
    () => game.split('eu', { at: PARIS }),
    () => game.publish(world({ clans, field: field.commands({ rest: () => 1 }) }, OPTIONS)),
  ];
  for (const change of changes) {
    await change();
    await game.pass('6 s');
    expectSecrets(all);
    assert.deepEqual(
      [leaksTo(eve, ann), leaksTo(bob, ann)].map((leaks, at) => (at === 0 ? leaks : leaks.at(-1))),
      [[], 'player'],
    );
  }
  const where = await eve.position.of({ players: [ann.session.player, eve.session.player] }).orThrow();
  assert.deepEqual(
    where.map(({ region }) => region),
    [null, 'eu'],
  );
  await changeGroups(game, all);
  assert.deepEqual(leaksTo(bob, ann), ['row', 'player']);
  await ann.field.lay({ kind: 'secret net' }).orThrow();
  await game.pass('2 s');
  assert.deepEqual([leaksTo(bob, ann), eve.position.thingsOf('field.traps').length], [[], 2]);
});

test('placed players see the same, also in the twin test, and rules see everybody', async () => {
  const game = await simulate(earth, { twin: true });
  const all = await cast(
    (name) => game.player(name),
    (each) => each.position.enter(PARIS),
  );
  await game.pass('1 s');
  expectSecrets(all);
  assert.equal(await all.eve.field.count().orThrow(), 3);
  const traps: readonly { key: number; row: { kind: string } }[] = all.bob.position.thingsOf('field.traps');
  assert.deepEqual(traps, [{ of: 'field.traps', key: all.trap, row: { kind: 'secret pit' } }]);
  await changeGroups(game, all);
  await all.bob.field.dress({ kind: 'faulty' }).orThrow();
  assert.throws(() => sees(all.eve, all.bob), /field sight threw .* only its own player's rows/);
});

test('on maps in zones, neither a portal nor the dashboard gives a hidden player away', async (context) => {
  const leaksTo = tapSockets(context);
  const started = context.mock.method(Spaces.prototype, 'start');
  const game = await simulate(onMaps, { walking: true, zones: [{ map: 'cave' }] });
  const all = await cast(
    (name) => game.player(name),
    (each) => each.position.enter().orThrow(),
  );
  const { ann, bob, eve } = all;
  for (const to of ['cave', 'town'] as const) {
    await ann.ways.go({ to, isCloaked: false }).orThrow();
    await game.pass('2 s');
    assert.equal(sees(bob, ann), to === 'town');
  }
  expectSecrets(all);
  expectOnDashboard(
    started.mock.calls.map((call) => call.this as Spaces),
    all,
  );
  await eve.ways.go({ to: 'cave', isCloaked: false }).orThrow();
  await game.pass('2 s');
  assert.deepEqual(leaksTo(eve, ann), []);
  await bob.ways.go({ to: 'cave', isCloaked: true }).orThrow();
  await game.pass('2 s');
  await eve.field.count().orThrow();
  assert.deepEqual([leaksTo(eve, bob), sees(bob, eve), kindsOf(bob)], [[], true, ['secret hood']]);
});

function expectOnDashboard(nodes: readonly Spaces[], { ann, bob }: Cast): void {
  const players = [ann, bob].map(({ session }) => session.player);
  const requests = players.map((player) => ({ player, map: null, thing: null, tilesFrom: null }));
  const scenes = nodes.flatMap((spaces) => spaces.mapViews({ wantsList: true, requests })?.scenes ?? []);
  const shown = scenes.flatMap(({ wish, map }) => (map ? [[wish.player, map.players.length, map.tables.length]] : []));
  assert.deepEqual(shown, [[bob.session.player, 2, 0]]);
  const question = { after: 0, wantsCrowd: true, wantsThings: true, players };
  const clock = { monotonicMs: () => 0 } as never;
  const shares = nodes.map((spaces) => new Sharing({ clock, spaces, serves: () => false }).answer(question));
  const frames = shares
    .flatMap(({ streets, things = [] }) => [...streets, ...things])
    .filter(({ length }) => length > 0);
  assert.deepEqual([shares.flatMap(({ dots }) => dots).length, frames.length], [2, 2]);
  assert.ok(!frames.some((frame) => namesPlayer(frame, ann) || Buffer.from(frame).includes('secret ')));
}

for (const edge of ['region', 'zone'] as const) {
  test(`a spy who walks over the edge of a ${edge} is seen only by the clan`, { skip: untilNight }, async (context) => {
    const leaksTo = tapSockets(context);
    const started = context.mock.method(Spaces.prototype, 'start');
    const game = await simulate(earth, { walking: true, zones: edge === 'zone' ? [{ at: PARIS, km: 1 }] : 0 });
    const border = edge === 'zone' ? ZONE_EDGE : REGION_EDGE;
    const start = { ...border, lon: border.lon - 2_000 };
    const all = await cast(
      (name) => game.player(name),
      (each) => each.position.enter(start).orThrow(),
    );
    const { ann, bob, eve } = all;
    const logs = new Set<number>();
    await game.pass('1 s');
    for (let step = 0; step <= 100; step++) {
      ann.position.moveTo({ ...start, lon: start.lon + step * 100 });
      await game.pass('100 ms');
      assert.ok(sees(bob, ann) && kindsOf(ann).includes('secret pit'), `step ${step}`);
      for (const call of started.mock.calls)
        logs.add((call.this as Spaces).presences.logOf(ann.session.player as never) ?? 0);
    }
    assert.deepEqual([leaksTo(eve, ann), logs.difference(new Set([0])).size], [[], 2]);
    for (const isSpy of [false, true]) {
      await ann.clans.join({ clan: 'red', isSpy }).orThrow();
      await game.pass('400 ms');
      assert.deepEqual([sees(eve, ann), sees(bob, ann)], [!isSpy, true]);
    }
  });
}

test('a publish brings and removes .sight, and an erasure reveals no row', { skip: untilNight }, async () => {
  const game = await simulate(world({ clans, field: open }, OPTIONS), { walking: true });
  const all = await cast(
    (name) => game.player(name),
    (each) => each.position.enter(PARIS).orThrow(),
  );
  await game.publish(earth);
  await game.pass('2 s');
  expectSecrets(all);
  await game.publish(world({ clans, field: open }, OPTIONS));
  await game.pass('2 s');
  assert.deepEqual([sees(all.eve, all.ann), kindsOf(all.bob)], [true, ['secret hat']]);
  await game.call('erasures.erase', { player: all.ann.session.player, by: 'mara', days: 0 }).orThrow();
  await game.pass('10 s');
  assert.deepEqual(kindsOf(all.eve), []);
});

test('a player whom a stock guild expels stops seeing its members', { skip: untilNight }, async () => {
  const camp = feature('regional', { guild: mirror(guilds) }).sight(({ guild, player }) => {
    const own = guild.of(player);
    const groups = own ? [`guild:${own.guild}`] : [];
    return { groups, shownTo: groups };
  });
  const game = await simulate(world({ camp }, { stock: [guilds] }), { walking: true, shards: 2 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const { player } = bob.session;
  for (const each of [ann, bob]) await each.position.enter(PARIS).orThrow();
  const { guild } = await ann.guilds.found({ name: 'Owls' }).orThrow();
  await ann.guilds.invite({ player }).orThrow();
  await bob.guilds.accept({ guild }).orThrow();
  await game.pass('1 s');
  assert.deepEqual([ann.position.others.size, bob.position.others.size], [1, 1]);
  await ann.guilds.kick({ player }).orThrow();
  await game.pass('200 ms');
  assert.deepEqual([ann.position.others.size, bob.position.others.size], [0, 0]);
});

test('a cloak in a row that is too large for its mirror reveals nobody', async () => {
  const spies = feature('linearizable', { cloaks: table({ player: t.player.key, story: t.text(2_000) }) }).commands({
    hide: ({ cloaks, player }) => void cloaks.put({ player, story: 'x'.repeat(2_000) }),
  });
  const camp = feature('regional', { cloaks: mirror(spies, 'cloaks') }).sight(({ cloaks, player }) => ({
    shownTo: cloaks.get(player) ? [] : null,
  }));
  const game = await simulate(world({ spies, camp }, OPTIONS));
  const [ann, eve] = [await game.player('ann'), await game.player('eve')];
  await ann.spies.hide().orThrow();
  for (const each of [ann, eve]) each.position.enter(PARIS);
  await assert.rejects(game.pass('1 s'), /1,?900/);
  await game.pass('1 s');
  assert.throws(() => eve.position.others, /camp sight threw .* too large/);
});

test("a world is refused if it couldn't keep a secret", () => {
  const columns = { id: t.id, place: t.place, kind: t.int.seen, owner: t.player };
  const refused = [
    [table(columns).shownTo('kind'), /"kind" holds no audience/],
    [table({ ...columns, isShut: t.flag.blocks }).shownTo('owner'), /must know what blocks/],
    [table({ ...columns, kind: t.int }).shownTo('owner'), /see none of its columns/],
    [table({ player: t.player.key, kind: t.int.seen }).shownTo('player'), /follow their players/],
  ] as const;
  for (const [rows, message] of refused)
    assert.throws(() => world({ a: feature('regional', { rows }) }, OPTIONS), message);
  assert.throws(() => world({ clans, field: field.sight(() => ({})) }, OPTIONS), /a world has one/);
});

export const larger = world({ clans, field, more: feature('regional', { herbs: parts.drops }) }, OPTIONS);
/** A released program may hand a player to a helper that knows only some features. */
export const narrowed = (me: ClientPlayer<typeof larger>): ClientPlayer<typeof earth> => me;

/** Only the compiler reads this function. */
export function useTypes(me: ClientPlayer<typeof earth>): readonly unknown[] {
  const untyped: ClientPlayer<unknown>['position'] = me.position;
  // @ts-expect-error -- `.sight` gets no table whose rows are somebody else's
  open.sight(({ traps }) => traps);
  return [
    untyped,
    me.position.onThing(({ thing }) => me.position.isOf(thing, 'field.traps') && thing.row.kind.length + thing.key),
    me.position.onThing(({ thing }) => thing.of === 'any.table' && thing.row['anything']),
    // @ts-expect-error -- players don't see this column
    me.position.thingsOf('field.traps')[0]?.row.clan,
    // @ts-expect-error -- players don't see this table
    me.position.thingsOf('clans.members'),
  ];
}
