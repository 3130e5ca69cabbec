// No request ends a node: seeded ill-formed input for every call and frame, in a world of shipped nodes.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { NodeId } from '../../src/base/id.ts';
import type { Random } from '../../src/base/random.ts';
import { issueKey } from '../../src/services/outside/service-key.ts';
import { encodeUpdate } from '../../src/wire/space/motion.ts';
import type { OutsideCall, StaffAnswer } from '../../src/wire/staff/outside-call.ts';
import { decodePeerMessage, encodePeerMessage, type PeerMessage } from '../../src/wire/peers/peer.ts';
import { FIND_PERSONAL } from '../../src/wire/personal.ts';
import { mustBeUnharmed, oddArgs, oddRandom, OUTSIDE_CALLS, PLAYER_CALLS, WHOLE_WORLD } from '../support/odd-calls.ts';
import { anyOf, jsonOf, oddValue, spoiled, spoiledBytes } from '../support/odd-values.ts';
import { REGION, SeedWorld } from '../support/seed-world.ts';
import { plainSecrets, type TestLink } from '../support/tiny-world.ts';

const ROUNDS = Number(process.env['ODD_ROUNDS'] ?? 4);
const PLACE = { lat: 485_000_000, lon: 115_000_000 };
/** Pushes that gateways read themselves. */
const PUSHES = ['$shown', '$moved', 'placement', 'sanctions.changed', 'names.changed', 'chat'];

let opened: Promise<SeedWorld> | undefined;
/** Tests share it, because a start costs more than most of them. */
function openWorld(): Promise<SeedWorld> {
  if (opened !== undefined) return opened;
  const world = new SeedWorld(WHOLE_WORLD);
  opened = world.ready().then(() => world);
  return opened;
}

let players = 0;
/** A new player who has holdings and stands in the world. */
async function enter(world: SeedWorld, at: NodeId = REGION): Promise<{ link: TestLink; session: number }> {
  const { link, session } = await world.player(`player${(players += 1)}`, at);
  link.send({ call: 'holdings.open', commandId: `${session}.1` });
  await link.call('position.enter', PLACE);
  return { link, session };
}

async function mustStillServe(world: SeedWorld): Promise<void> {
  const { link } = await enter(world);
  assert.equal((await link.call('holdings.mine', null))['kind'], 'done');
  mustBeUnharmed(world, 'in the end');
}

function askFromOutside(world: SeedWorld, asked: Omit<OutsideCall, 'key'>): Promise<StaffAnswer> {
  const key = issueKey(plainSecrets(), { name: 'operator', endsAtMs: world.clock.wallMs() + 1e9, calls: undefined });
  return world.node(REGION).call?.({ ...asked, key }) ?? assert.fail();
}

test('a position in `$personal` that is no key is refused, with a sentence that says what it must be', async () => {
  const world = await openWorld();
  const args = { player: 1, from: { of: 'accounts.', after: { toString: 1 } } };
  assert.deepEqual(await askFromOutside(world, { call: FIND_PERSONAL, args, region: 'auth', id: undefined }), {
    kind: 'rejected',
    reason: 'bad-arguments',
    detail: 'args.from.after must be a number, a text, true, false or null',
  });
});

test('every call of a player survives ill-formed arguments and frames', async () => {
  const [world, random] = [await openWorld(), oddRandom('players')];
  const gateway = world.node(REGION).players ?? assert.fail();
  let { link, session } = await enter(world);
  let [id, answered] = [100, 0];
  for (const call of PLAYER_CALLS) {
    for (let round = 0; round < ROUNDS; round++) {
      if (link.isClosed) ({ link, session } = await enter(world));
      id += 1;
      const frame = {
        id,
        call: call.name,
        args: oddArgs(call, random),
        commandId: `${session}.${id}`,
        answeredBelow: id,
      };
      const field = anyOf(random, ['region', 'ack', 'bound', 'slip', 'calls', 'device', 'commandId', 'id']);
      const text = jsonOf(id % 7 === 0 ? { ...frame, [field]: oddValue(random) } : frame);
      assert.doesNotThrow(() => gateway.text(link, text), text.slice(0, 500));
      await world.clock.live(10);
      mustBeUnharmed(world, text);
      if (['done', 'rejected'].includes(String(link.outcome(id)?.['kind']))) answered += 1;
    }
  }
  assert.ok(answered > (PLAYER_CALLS.length * ROUNDS) / 2, `only ${answered} calls got as far as a decision`);
  await mustStillServe(world);
});

test('every way to log in survives ill-formed arguments', async () => {
  const [world, random] = [await openWorld(), oddRandom('log-ins')];
  const gateway = world.node(REGION).players ?? assert.fail();
  for (const call of PLAYER_CALLS.filter(({ name }) => name.startsWith('account.'))) {
    for (let round = 0; round < ROUNDS; round++) {
      const link = world.link();
      const device = round % 2 === 0 ? undefined : spoiled({ device: 'd'.repeat(22), key: 'k'.repeat(43) }, random);
      const text = jsonOf({ id: 1, call: call.name, args: oddArgs(call, random), commandId: 'c'.repeat(20), device });
      assert.doesNotThrow(() => gateway.text(link, text), text.slice(0, 500));
      await world.clock.live(10);
      mustBeUnharmed(world, text);
      gateway.closed(link);
    }
  }
  await mustStillServe(world);
});

test('ill-formed steps cost no more than the link of their player', async () => {
  const [world, random] = [await openWorld(), oddRandom('steps')];
  const gateway = world.node(REGION).players ?? assert.fail();
  let { link } = await enter(world);
  for (let sequence = 1; sequence <= 5 * ROUNDS; sequence++) {
    if (link.isClosed) ({ link } = await enter(world));
    const step = encodeUpdate({ sequence, timeMs: world.clock.wallMs(), ...PLACE, east: 100, north: 100 });
    gateway.binary(link, spoiledBytes(step, random));
    await world.clock.live(10);
  }
  await mustStillServe(world);
});

test('every call from outside the game survives ill-formed arguments', async () => {
  const [world, random] = [await openWorld(), oddRandom('outside')];
  await Promise.all([enter(world), enter(world, world.topology.regions[0]?.copies[0])]);
  const logs = [...world.topology.groups, ...world.topology.regions].map(({ name }) => name);
  const kinds = new Set<string>();
  for (const call of OUTSIDE_CALLS) {
    const isOfLog = call.name.startsWith('$');
    for (let round = 0; round < ROUNDS * (isOfLog ? 10 : 1); round++) {
      const json = jsonOf(oddArgs(call, random));
      const how = anyOf(random, [{}, {}, {}, { isPreview: true }, { as: anyOf(random, [1, 2 ** 53 - 1]) }]);
      const asked = { call: call.name, args: JSON.parse(json), id: `${round}`, why: 'a test', ...how };
      askFromOutside(world, { ...asked, region: isOfLog ? anyOf(random, logs) : 'eu' }).then(
        ({ kind }) => kinds.add(kind),
        (cause: unknown) => world.failures.push(`${call.name} ${json.slice(0, 200)}`, cause),
      );
    }
    await world.clock.live(8);
    mustBeUnharmed(world, call.name);
  }
  await world.clock.live(100);
  mustBeUnharmed(world, 'in the end');
  assert.ok(kinds.has('done') && kinds.has('rejected'));
});

test('every kind of frame between nodes survives ill-formed bytes', async () => {
  const [world, random] = [new SeedWorld(WHOLE_WORLD), oddRandom('peers')];
  const latest = new Map<string, { from: NodeId; to: NodeId; frame: Uint8Array }>();
  world.network.overhear = (from, to, frame) => latest.set(kindOf(frame), { from, to, frame });
  await world.ready();
  const { link, session } = await enter(world, world.topology.regions[0]?.copies[0]);
  await link.call('chat.say', { channel: 'world', text: 'hello' }, `${session}.2`);
  await link.call('names.claim', { name: 'Ada' }, `${session}.3`);
  await world.clock.live(300);
  world.network.overhear = undefined;
  assert.ok(latest.size >= 12, [...latest.keys()].join());
  for (const [kind, { from, to, frame }] of latest) {
    for (let round = 0; round < 6 * ROUNDS; round++) {
      const odd = spoiledFrame(frame, random);
      assert.doesNotThrow(() => world.network.inject(from, to, odd), `${kind}: ${odd.slice(0, 100).join()}`);
    }
    await world.clock.live(10);
    mustBeUnharmed(world, kind);
  }
  await mustStillServe(world);
});

/** Messages of the replication protocols differ in the first byte of their body. */
function kindOf(frame: Uint8Array): string {
  const message = decodePeerMessage(frame);
  if (message.kind === 'ask') return `${message.mode} of ${message.group}`;
  return 'body' in message ? `${message.kind} ${message.body[0]}` : `${message.kind} ${frame[0]}`;
}

function spoiledFrame(frame: Uint8Array, random: Random): Uint8Array {
  const message = decodePeerMessage(frame);
  if (random.chance(1, 6)) return cutOrLengthened(frame, random);
  if (message.kind === 'notice') return encodePeerMessage(spoiledNotice(message, random));
  if (message.kind === 'ask' || message.kind === 'space') {
    return encodePeerMessage({ ...message, body: spoiledBytes(message.body, random) });
  }
  // A changed number would be a well-formed lie, such as a vote that was never given. Checksums and keys keep those out.
  if ('body' in message) return encodePeerMessage({ ...message, body: cutOrLengthened(message.body, random) });
  return cutOrLengthened(frame, random);
}

function spoiledNotice(notice: Extract<PeerMessage, { kind: 'notice' }>, random: Random): PeerMessage {
  const value = random.chance(1, 3) ? notice.value.slice(0, -1) : jsonOf(spoiled(JSON.parse(notice.value), random));
  return { ...notice, player: 1, push: anyOf(random, PUSHES), value };
}

function cutOrLengthened(bytes: Uint8Array, random: Random): Uint8Array {
  if (random.chance(1, 4)) return Uint8Array.from([...bytes, random.integer(0, 0xff)]);
  return bytes.slice(0, random.integer(0, bytes.length - 1));
}
