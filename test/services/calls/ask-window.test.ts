// A gateway's route in front of a log that is overloaded, in virtual time.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { LINE_CALLS_MAX } from '../../../src/runtime/waiting-line.ts';
import type { RouteAnswer } from '../../../src/services/calls/route.ts';
import { encodePeerMessage, overloaded } from '../../../src/wire/peers/peer.ts';
import { answeredBy, GATEWAY, GROUP, RouteWorld } from '../../support/route-world.ts';
import { commandOf } from '../../support/sent-commands.ts';

const LEADER = nodeId(1);
/** The leader has room for so many commands, and answers one in each `COMMAND_MS`. */
const ROOM = 20;
const COMMAND_MS = 5;

class SlowLeader {
  readonly world = RouteWorld.askedOnce(LEADER);
  readonly ended: { readonly answer: RouteAnswer; readonly tookMs: number }[] = [];
  refused = 0;
  applied = 0;
  #waiting = 0;
  #busyUntilMs = 0;
  #session = 0;

  constructor(room = ROOM) {
    const { clock, conduct, ends } = this.world;
    conduct.set(LEADER, (_, number) => {
      if (this.#waiting >= room) {
        this.refused += 1;
        return overloaded(50);
      }
      this.#waiting += 1;
      this.#busyUntilMs = Math.max(this.#busyUntilMs, clock.monotonicMs()) + COMMAND_MS;
      clock.wakeAt(this.#busyUntilMs, () => {
        this.#waiting -= 1;
        this.applied += 1;
        ends.get(LEADER)?.send(GATEWAY, encodePeerMessage({ kind: 'answer', number, answer: answeredBy(LEADER) }));
        ends.get(LEADER)?.flush();
      });
      return undefined;
    });
  }

  get answered(): number {
    return this.ended.filter(({ answer }) => answer.kind === 'answered').length;
  }

  ask(count: number, body: () => Uint8Array = () => commandOf(++this.#session)): void {
    const { clock, route } = this.world;
    const beganMs = clock.monotonicMs();
    const answer = (given: RouteAnswer): void => {
      this.ended.push({ answer: given, tookMs: clock.monotonicMs() - beganMs });
    };
    for (let asked = 0; asked < count; asked++) {
      route.ask({ group: GROUP.number, mode: 'command', body: body(), deadlineMs: 3_000, answer });
    }
  }

  /** Asks so many times what the leader can answer. */
  offer(load: number, forMs: number): void {
    for (let passedMs = 0; passedMs < forMs; passedMs += COMMAND_MS) {
      this.ask(load);
      this.world.clock.advance(COMMAND_MS);
    }
  }
}

test('a burst that a log works off within two seconds waits at the gateway, and no player is refused', () => {
  const log = new SlowLeader();
  log.ask(350);
  log.world.clock.advance(2_000);
  assert.deepEqual([log.answered, log.applied], [350, 350]);
  assert.equal(log.world.clock.timers, 0);
});

test('under lasting overload the gateway refuses early, and the log stays busy with commands', () => {
  const log = new SlowLeader();
  log.offer(3, 3_500);
  const before = { applied: log.applied, refused: log.refused, ended: log.ended.length };
  log.offer(3, 5_000);
  assert.equal(log.applied - before.applied, 1_000);
  assert.ok(log.refused - before.refused < 50, `the leader refused ${log.refused - before.refused} commands`);
  assert.ok(log.ended.slice(before.ended).every(({ tookMs }) => tookMs < 400));
  log.world.clock.advance(1_000);
  assert.deepEqual([log.ended.length, log.answered], [5_100, log.applied]);
  log.ask(1);
  log.world.clock.advance(20);
  assert.equal(log.ended[5_100]?.answer.kind, 'answered');
});

test('the higher the load and the longer it lasts, the longer a refused player is asked to wait', () => {
  const retryAfterMs = (load: number, forMs: number): number => {
    const log = new SlowLeader();
    log.offer(load, forMs);
    const { answer } = log.ended.findLast((each) => each.answer.kind === 'unavailable') ?? {};
    assert.deepEqual(Object.keys(answer ?? {}), ['kind', 'retryAfterMs']);
    return answer?.kind === 'unavailable' ? answer.retryAfterMs : 0;
  };
  assert.ok(retryAfterMs(2, 4_400) < 1_200);
  assert.equal(retryAfterMs(10, 2_400), 2_000);
  assert.equal(retryAfterMs(2, 12_500), 5_000);
});

test('a line that stands but does not grow refuses nobody', () => {
  const log = new SlowLeader();
  log.ask(200);
  log.offer(1, 5_000);
  log.world.clock.advance(2_000);
  assert.equal(log.answered, 1_200);
});

test('a pause of the gateway under overload does not make the next calls wait as in a burst', () => {
  const log = new SlowLeader();
  log.offer(3, 3_500);
  log.world.clock.skip(300);
  log.world.clock.advance(200);
  const before = log.ended.length;
  log.offer(3, 1_500);
  assert.ok(log.ended.slice(before).every(({ tookMs }) => tookMs < 400));
});

test("the world's own commands pass the players who wait at a gateway", () => {
  const log = new SlowLeader();
  log.offer(3, 1_000);
  const before = log.world.asked.length;
  log.ask(3, () => commandOf(0));
  log.world.clock.advance(1);
  assert.ok(log.world.asked.length >= before + 3);
});

test('a command that may be in the log is never refused by the gateway', () => {
  const log = new SlowLeader();
  let attempts = 0;
  log.world.conduct.set(LEADER, () => (attempts++ === 0 ? { kind: 'uncertain' } : overloaded(50)));
  log.ask(1);
  log.world.clock.advance(4_000);
  assert.deepEqual(log.ended[0]?.answer, { kind: 'uncertain' });
});

test('a full line refuses at once', () => {
  const log = new SlowLeader();
  log.ask(ROOM + 1);
  log.world.clock.advance(4);
  log.ask(LINE_CALLS_MAX);
  assert.deepEqual(
    log.ended.map(({ answer, tookMs }) => [answer.kind, tookMs]),
    [['unavailable', 0]],
  );
});

test('a gateway repeats no command while the leader still answers earlier ones', () => {
  const log = new SlowLeader(400);
  const before = log.world.asked.length;
  log.ask(300);
  log.world.clock.advance(2_000);
  assert.deepEqual([log.answered, log.world.asked.length - before], [300, 300]);
});
