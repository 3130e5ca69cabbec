// Players who log in all at once, at a gateway that makes two hashes at a time: in virtual time, without any real hash.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Outcome } from '../../../src/base/errors.ts';
import { takeReachedLimits } from '../../../src/base/reached-limits.ts';
import { type Caller, KEPT_MS, LogInLine, TURNS_OF_ADDRESS } from '../../../src/services/log-ins/log-in-line.ts';
import { timesReached } from '../../support/reached-limits.ts';
import { plainSecrets } from '../../support/tiny-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const HASH_MS = 200;
const STEP_MS = 20;

class Door {
  readonly clock: VirtualClock;
  readonly line: LogInLine;
  /** The names whose passwords were hashed, in that order. */
  readonly hashed: string[] = [];
  #free = 2;
  readonly #waiting: (() => void)[] = [];

  constructor(clock: VirtualClock = new VirtualClock()) {
    this.clock = clock;
    this.line = new LogInLine(clock, plainSecrets());
  }

  ask(name: string, caller: Caller = link(), key: string = name): Promise<Outcome<string>> {
    return this.line.serve({ key, name, caller }, async (turn) => {
      turn.credential ??= await this.#hash(name);
      return { kind: 'done', value: name };
    });
  }

  /** As every client does it: asks again when it is told to, until it is in. */
  async logIn(name: string, caller: Caller = link()): Promise<void> {
    for (;;) {
      const outcome = await this.ask(name, caller);
      if (outcome.kind === 'done') return;
      assert.ok(outcome.kind === 'unavailable');
      await this.pause(outcome.retryAfterMs);
    }
  }

  pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.wakeAt(this.clock.monotonicMs() + ms, resolve));
  }

  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      this.clock.advance(STEP_MS);
      for (let turn = 0; turn < 20; turn++) await Promise.resolve();
    }
  }

  async #hash(name: string): Promise<Uint8Array> {
    if (this.#free > 0) this.#free -= 1;
    else await new Promise<void>((called) => this.#waiting.push(called));
    this.hashed.push(name);
    await this.pause(HASH_MS);
    const next = this.#waiting.shift();
    if (next === undefined) this.#free += 1;
    else next();
    return new TextEncoder().encode(name);
  }
}

function link(slip?: string): Caller & { isUp: boolean } {
  return {
    link: {},
    isUp: true,
    slip,
    isThere() {
      return this.isUp;
    },
  };
}

function crowd(count: number): string[] {
  return Array.from({ length: count }, (_, number) => `player-${number}`);
}

/** Its place, for one who has to wait. */
function waiting(outcome: Outcome<string>): { readonly place: number; readonly slip: string } {
  assert.ok(
    outcome.kind === 'unavailable' && outcome.place !== undefined && outcome.slip !== undefined,
    JSON.stringify(outcome),
  );
  return { place: outcome.place, slip: outcome.slip };
}

test('all who log in at once are let in by turns, without a break, and each is hashed once', async () => {
  const gateway = new Door();
  const players = crowd(240);
  let inside = 0;
  for (const name of players) void gateway.logIn(name).then(() => (inside += 1));
  await gateway.pass((players.length / 2) * HASH_MS + 2_000);
  assert.equal(inside, players.length, `${inside} got in while there was time for all`);
  assert.equal(gateway.hashed.length, players.length);
  const late = gateway.hashed.map((name, turn) => turn - players.indexOf(name));
  assert.ok(Math.max(...late) <= 16, `somebody was passed by ${Math.max(...late)} others`);
  assert.equal(gateway.line.count(), 0);
});

test('nothing is hashed for a player whose link is gone', async () => {
  const gateway = new Door();
  const links = crowd(100).map((name) => ({ name, caller: link() }));
  for (const { name, caller } of links) void gateway.ask(name, caller);
  for (const { caller } of links.slice(50)) caller.isUp = false;
  await gateway.pass(20_000);
  assert.deepEqual(gateway.hashed, crowd(50));
});

test('a player who comes back over another link has the place of before, and nobody else has it', async () => {
  const gateway = new Door();
  for (const name of crowd(400)) void gateway.logIn(name);
  const broken = link();
  const { place } = waiting(await gateway.ask('ann', broken));
  assert.equal(place, 401 - 16);
  for (const name of crowd(50)) void gateway.logIn(`late-${name}`);
  broken.isUp = false;
  await gateway.pass(2_000);
  assert.ok(waiting(await gateway.ask('ann')).place < place, 'it has moved on meanwhile');
  assert.ok(waiting(await gateway.ask('bob')).place > place, 'bob came last');
});

test('a player who tries another password keeps the place by the slip', async () => {
  const gateway = new Door();
  for (const name of crowd(400)) void gateway.logIn(name);
  const { place, slip } = waiting(await gateway.ask('ann'));
  await gateway.pass(STEP_MS);
  for (const name of crowd(50)) void gateway.logIn(`late-${name}`);
  assert.equal(waiting(await gateway.ask('ann', link(slip), 'ann, with another password')).place, place + 1);
});

test('a slip keeps the place at another gateway: for its own name, and for five minutes', async () => {
  const clock = new VirtualClock();
  const gateways = [new Door(clock), new Door(clock), new Door(clock)] as const;
  for (const name of crowd(400)) void gateways[0].logIn(name);
  const { slip } = waiting(await gateways[0].ask('ann'));
  await gateways[0].pass(1_000);
  for (const name of crowd(400)) void gateways[1].logIn(name);
  assert.equal((await askOnce(gateways[1], 'ann', slip))?.place, undefined, 'it is her turn at once');
  assert.ok(waiting(await gateways[1].ask('bob', link(slip))).place > 300);
  assert.ok(waiting(await gateways[1].ask('eve', link(`${slip.slice(0, -1)}_`))).place > 300);
  clock.leap(KEPT_MS);
  for (const name of crowd(400)) void gateways[2].logIn(name);
  assert.ok(waiting(await gateways[2].ask('ann', link(slip))).place > 300);
});

test('a player whose link breaks while the password is hashed is let in afterwards without a second hash', async () => {
  const gateway = new Door();
  const broken = link();
  void gateway.ask('ann', broken);
  await gateway.pass(HASH_MS / 2);
  broken.isUp = false;
  assert.equal((await gateway.ask('ann')).kind, 'unavailable');
  await gateway.pass(HASH_MS);
  assert.equal((await gateway.ask('ann')).kind, 'done');
  assert.deepEqual(gateway.hashed, ['ann']);
});

/** What it is told at once; `undefined` for one whose turn has come. */
async function askOnce(gateway: Door, name: string, slip: string): Promise<{ readonly place: number } | undefined> {
  const asked = gateway
    .ask(name, link(slip))
    .then((outcome) => (outcome.kind === 'done' ? undefined : waiting(outcome)));
  await gateway.pass(5_000);
  return asked;
}

test('a gateway reports the places that it forgets early', async () => {
  const { line, clock } = new Door();
  const caller = link();
  for (let player = 0; player < 100_002; player++)
    await line.serve({ key: String(player), name: 'ann', caller }, async () => ({ kind: 'done', value: null }));
  takeReachedLimits();
  clock.advance(KEPT_MS / 2);
  line.count();
  assert.equal(timesReached('line-places'), 2);
});

test('a player overtakes the flood of one address, and all of that address still get in', async () => {
  const door = new Door();
  const flood = crowd(100).map((name) => door.logIn(name, { ...link(), address: '203.0.113.9' }));
  const other = door.logIn('ann', { ...link(), address: '198.51.100.7' });
  await door.pass(20_000);
  await Promise.all([...flood, other]);
  assert.deepEqual([door.hashed.indexOf('ann'), door.hashed.length], [TURNS_OF_ADDRESS.burst, 101]);
});
