// Every log of a world takes each erasure, whoever dies, and also a region that went back.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { LedLog } from '../../../src/services/core/dispatcher.ts';
import { ErasureOutbox } from '../../../src/services/erasures/erasure-outbox.ts';
import type { Ask } from '../../../src/services/calls/route.ts';
import { STORE } from '../../../src/wire/calls/levels.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { accounts } from '../../../src/system/accounts.ts';
import { chat } from '../../../src/stock/chat.ts';
import { erased } from '../../../src/system/erased.ts';
import { erasures, LATE_LOGS } from '../../../src/system/erasures.ts';
import { friends } from '../../../src/stock/friends.ts';
import { moderation } from '../../../src/system/moderation.ts';
import { names } from '../../../src/system/names.ts';
import { proofs } from '../../../src/system/proofs.ts';
import { AskedCopies } from '../../support/asked-copies.ts';
import { AskedGroup, reasonOf } from '../../support/asked-group.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';

const [AUTH, GUILD, EU] = [1, 3, 103];

class ErasingWorld {
  readonly auth = new AskedGroup([accounts, moderation, proofs, erasures] as readonly unknown[] as readonly Feature[]);
  readonly guild = new AskedGroup([names as Feature]);
  readonly eu = new AskedGroup([chat, erased] as readonly unknown[] as readonly Feature[]);
  readonly store = new AskedCopies([friends]);
  /** Logs that answer nobody. */
  away: readonly number[] = [];
  asked = 0;
  nowMs = 1_000;
  lossId: string | undefined;
  outbox: ErasureOutbox = this.open();

  /** As another leader, that knows nothing of the one before. */
  open(): ErasureOutbox {
    const log: LedLog = {
      number: AUTH,
      leadership: () => ({ term: 1, committed: this.auth.index }),
      read: (request) => this.auth.machine.query(request, this.auth.index, this.auth.timeMs),
      propose: (command, answer) => answer({ kind: 'answered', reply: this.auth.apply(command) }),
    };
    const clock = {
      monotonicMs: () => this.nowMs,
      wallMs: () => this.auth.timeMs,
      wakeAt: () => () => {},
      defer: (run: () => void) => run(),
    };
    return new ErasureOutbox(log, {
      clock,
      route: { ask: (ask) => this.#ask(ask) },
      groups: [AUTH, GUILD],
      regions: [EU],
      features: () => stockFeatures,
      lossId: () => this.lossId,
    });
  }

  /** Has each log asked once; returns those that are through. */
  async round(): Promise<readonly number[]> {
    const through: number[] = [];
    await Promise.all(
      this.outbox.next().map((task) => {
        return new Promise<void>((resolve) => {
          this.outbox.send(task, (answer) => {
            if (answer === undefined) this.outbox.failed(task);
            else {
              through.push(answer.log);
              for (const { command } of this.outbox.record([answer])) this.auth.apply(command);
            }
            resolve();
          });
        });
      }),
    );
    return through.sort((a, b) => a - b);
  }

  #ask({ group, mode, body, answer }: Ask): void {
    this.asked += 1;
    if (this.away.includes(group)) return answer({ kind: 'uncertain' });
    if (group === STORE) {
      const [copy] = this.store.copies;
      assert.ok(copy);
      const entry = { index: this.asked, timeMs: this.auth.timeMs };
      return answer({
        kind: 'answered',
        reply: mode === 'query' ? copy.query(body, entry.index, entry.timeMs) : copy.decide(body, entry).reply,
      });
    }
    const log = group === AUTH ? this.auth : group === GUILD ? this.guild : this.eu;
    answer({
      kind: 'answered',
      reply: mode === 'query' ? log.machine.query(body, log.index, log.timeMs) : log.apply(body),
    });
  }

  said(): readonly string[] {
    const answer = this.eu.query(9, 'chat.history', { channel: 'region' });
    return answer.kind === 'done' ? (answer.value as { text: string }[]).map(({ text }) => text) : [];
  }
}

function played(): ErasingWorld {
  const world = new ErasingWorld();
  const { auth, guild, eu, store } = world;
  auth.serve('accounts.register', { name: 'ann', credential: new Uint8Array(4), nonce: 'one' });
  for (const [group, call, args] of [
    [guild, 'names.claim', { name: 'Ada' }],
    [eu, 'chat.say', { channel: 'region', text: 'hello' }],
  ] as const) {
    assert.equal(reasonOf(group.ask(1, call, args)), 'done');
  }
  store.value(0, 1, 'friends.add', { player: 2 });
  store.value(0, 1, 'friends.note', { player: 2, note: 'owes me gold' });
  store.value(0, 2, 'friends.add', { player: 1 });
  return world;
}

test("an erasure frees a player's identity, unless the player is banned", async () => {
  const world = new ErasingWorld();
  const enter = (subject: string): string =>
    reasonOf(world.auth.serve('proofs.identify', { issuer: 'steam', subject, device: null }));
  assert.deepEqual([enter('cheat'), enter('honest')], ['done', 'done']);
  world.auth.serve('moderation.banLonger', {
    player: 1,
    reason: 'why',
    note: '',
    by: 'mara',
    forMs: null,
    report: null,
  });
  for (const player of [1, 2]) world.auth.serve('erasures.erase', { player, by: 'mara', days: 0 });
  world.auth.apply(new Uint8Array(1));
  assert.ok((await world.round()).includes(AUTH));
  assert.ok(!/cheat|honest/.test(Buffer.from(world.auth.machine.snapshot()).toString()));
  assert.deepEqual([enter('cheat'), enter('honest')], ['identity-banned', 'done']);
});

test('all logs forget a player once the erasure is due, and none before', async () => {
  const world = played();
  assert.deepEqual(await world.round(), []);
  world.auth.serve('erasures.erase', { player: 1, by: 'mara', days: 0 });
  world.auth.serve('accounts.openSession', { player: 1 });
  assert.ok((await world.round()).includes(AUTH));
  assert.deepEqual(world.said(), ['hello'], 'first the player is signed out');
  assert.deepEqual(await world.round(), [GUILD, EU, STORE]);
  assert.deepEqual(world.said(), ['-']);
  const sanctions = world.auth.query(0, 'moderation.list', { player: 1 });
  assert.match(JSON.stringify(sanctions), /signed-out/);
  assert.equal(reasonOf(world.guild.ask(2, 'names.claim', { name: 'Ada' })), 'done');
  assert.equal(reasonOf(world.auth.query(0, 'accounts.readCredential', { name: 'ann' })), 'no-such-account');
  assert.deepEqual(world.store.value(0, 2, 'friends.list', { after: 0 }), { players: [], more: false });
  assert.equal(Buffer.from(world.store.copies[0]?.snapshot() ?? []).includes('owes me'), false);
  assert.deepEqual(await world.round(), [], 'nothing is left to do');
});

test('a log that is away gets its turn when it is back, also by another leader', async () => {
  const world = played();
  world.away = [EU, STORE];
  world.auth.serve('erasures.erase', { player: 1, by: 'mara', days: 0 });
  world.auth.serve('accounts.openSession', { player: 1 });
  await world.round();
  assert.deepEqual(await world.round(), [GUILD]);
  assert.deepEqual(world.said(), ['hello']);
  world.away = [];
  world.outbox = world.open();
  assert.deepEqual(await world.round(), [EU, STORE]);
  assert.deepEqual(world.said(), ['-']);
});

test('a region that an operator restored to an earlier state repeats what it has undone', async () => {
  const world = played();
  const before = world.eu.machine.snapshot();
  world.auth.serve('erasures.erase', { player: 1, by: 'mara', days: 0 });
  world.auth.serve('accounts.openSession', { player: 1 });
  await world.round();
  await world.round();
  world.eu.restore(before);
  assert.deepEqual(world.said(), ['hello']);
  world.nowMs += 60_000;
  world.away = [EU];
  assert.deepEqual(await world.round(), []);
  world.away = [];
  const lateMs = (world.auth.timeMs += 2 * 86_400_000);
  assert.deepEqual([await world.round(), await world.round(), await world.round()], [[EU], [EU], []]);
  assert.deepEqual(world.said(), ['-']);
  const { value } = world.auth.query(0, 'erasures.standing', {}) as {
    value: { logs: { log: number; atMs: number }[] };
  };
  assert.ok(value.logs.some(({ log, atMs }) => log === LATE_LOGS && atMs >= lateMs));
});

test('erasures of the last week are repeated, for nodes and copies that have not heard of them', async () => {
  const world = played();
  world.auth.serve('erasures.erase', { player: 1, by: 'mara', days: 0 });
  world.auth.serve('accounts.openSession', { player: 1 });
  await world.round();
  await world.round();
  world.nowMs += 3_600_000;
  assert.deepEqual(await world.round(), [EU, STORE]);
  world.nowMs += 43_200_000;
  assert.deepEqual(await world.round(), [AUTH, GUILD, EU, STORE]);
  assert.deepEqual(await world.round(), []);
  world.auth.timeMs += 8 * 86_400_000;
  world.nowMs += 43_200_000;
  world.asked = 0;
  assert.deepEqual(await world.round(), [EU]);
  assert.deepEqual([await world.round(), world.asked], [[], 1], 'the region is only asked how far it is');
});

test('a group that was restored gets its lost erasure again, as soon as it answers', async () => {
  const world = played();
  const older = world.guild.machine.snapshot();
  const claim = () => reasonOf(world.guild.ask(2, 'names.claim', { name: 'Ada' }));
  world.auth.serve('erasures.erase', { player: 1, by: 'mara', days: 0 });
  world.auth.apply(new Uint8Array(1));
  for (let rounds = 0; rounds < 3; rounds++) await world.round();
  [world.lossId, world.away] = ['loss-1', [GUILD]];
  await world.round();
  world.guild.machine.restore(older);
  assert.notEqual(claim(), 'done');
  world.away = [];
  assert.deepEqual(await world.round(), [GUILD]);
  assert.deepEqual([claim(), await world.round()], ['done', []]);
});
