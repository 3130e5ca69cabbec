import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../src/base/id.ts';
import { Random } from '../../src/base/random.ts';
import type { AppliedEntry, StateMachine } from '../../src/protocols/state-machine.ts';
import { Checkpoints } from '../../src/runtime/checkpoints.ts';
import { Journal } from '../../src/runtime/journal.ts';
import { RulesBarrier } from '../../src/runtime/rules-barrier.ts';
import { GroupLoop } from '../../src/runtime/group-loop.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import type { GroupAnswer } from '../../src/wire/peers/peer.ts';
import { COPIES, Copies } from '../support/copies.ts';
import { MemoryNetwork } from '../support/memory-peers.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

const NEW_RULES = 0;

/** It remembers what it decided. Once its world wants new rules, no call is answered before it has them. */
class Changing implements StateMachine {
  isWanted = false;
  #hasThem = false;
  readonly decided: number[] = [];

  opening(): Uint8Array | undefined {
    return this.mustWait() ? Uint8Array.of(NEW_RULES) : undefined;
  }

  mustWait(): boolean {
    return this.isWanted && !this.#hasThem;
  }

  apply({ command: [first = NEW_RULES] }: Pick<AppliedEntry, 'command'>): ReturnType<StateMachine['apply']> {
    if (first === NEW_RULES) this.#hasThem = true;
    else this.decided.push(first);
    return { reply: new Uint8Array(), notices: [] };
  }

  query(): Uint8Array {
    return Uint8Array.from(this.decided);
  }

  snapshot(): Uint8Array {
    return new Uint8Array();
  }

  restore(): void {}
}

test('a leader appends each change of rules once in its term, and a second one that the log wants later', () => {
  let wanted: number | undefined = 1;
  const opening = new RulesBarrier({ opening: () => (wanted === undefined ? undefined : Uint8Array.of(wanted)) });
  const appended: string[] = [];
  const tick = (term: number, isTaken = true): void => {
    opening.appendIn(term, ([change]) => {
      appended.push(`${change} in ${term}`);
      return isTaken;
    });
  };
  tick(1, false);
  tick(1);
  tick(1);
  wanted = undefined;
  tick(1);
  wanted = 2;
  tick(1);
  tick(1);
  tick(2);
  assert.deepEqual(appended, ['1 in 1', '1 in 1', '2 in 1', '2 in 2']);
});

test('calls that need new rules are answered as soon as a group has these, and decided once', () => {
  // Heartbeats come every 50 ms, so most of these moments are farther from the next one than a call waits.
  for (const sinceMs of [0, 10, 20, 30, 40]) {
    const clock = new VirtualClock();
    const disk = new VirtualDisk();
    const self = nodeId(1);
    const groupLoop = new GroupLoop({
      ...{
        self,
        clock,
        peers: new MemoryNetwork(clock).join(self),
        checkpoints: new Checkpoints(disk),
        random: new Random(1),
      },
      ...Journal.open(disk, { segmentBytes: 65_536 }),
      ...{ logger: { log() {} }, onNotices() {}, onElected() {}, fail: (cause) => assert.fail(String(cause)) },
    });
    const machine = new Changing();
    const group = groupLoop.add({ number: 1, name: 'alone', members: [self], machine });
    groupLoop.start();
    clock.advance(1_000 + sinceMs);
    machine.isWanted = true;
    const answers: GroupAnswer[] = [];
    const answer = (given: GroupAnswer): void => void answers.push(given);
    for (const call of [1, 2]) group.propose(Uint8Array.of(call), answer);
    group.query(new Uint8Array(), answer);
    assert.deepEqual(answers, []);
    clock.advance(5);
    assert.deepEqual(
      answers.map(({ kind }) => kind),
      ['answered', 'answered', 'answered'],
    );
    assert.deepEqual(machine.decided, [1, 2]);
  }
});

test('a call to a region that waited for new rules is answered when a majority has it, like any other', () => {
  const machines = new Map(COPIES.map((id) => [id, new Changing()]));
  const copies = new Copies({}, (id) => machines.get(id) ?? assert.fail());
  const [first = assert.fail(), ...others] = COPIES;
  for (const id of others) copies.kill(id);
  for (const machine of machines.values()) machine.isWanted = true;
  const answers = copies.propose(first, 5);
  copies.clock.advance(1_000);
  assert.deepEqual(answers, []);
  copies.restart(others[0] ?? assert.fail());
  copies.clock.advance(1_000);
  assert.deepEqual(
    answers.map(({ kind }) => kind),
    ['answered'],
  );
  assert.deepEqual(machines.get(first)?.decided, [5]);
});

/** A log whose change is under way until the test says what became of it. */
function changing(): { readonly opening: RulesBarrier; readonly end: (answer: GroupAnswer) => void } {
  const opening = new RulesBarrier({ opening: () => Uint8Array.of(NEW_RULES) });
  let end: ((answer: GroupAnswer) => void) | undefined;
  const append = (_: Uint8Array, answer: (answer: GroupAnswer) => void): boolean => {
    end = answer;
    return true;
  };
  assert.equal(opening.appendIn(1, append), true);
  return { opening, end: (answer) => end?.(answer) };
}

test('calls that wait are asked again, once, when their leader is deposed', () => {
  const { opening, end } = changing();
  let asked = 0;
  opening.wait({ request: new Uint8Array(), answer: () => assert.fail(), askAgain: () => void (asked += 1) }, true);
  assert.equal(opening.askAgain(), false);
  end({ kind: 'uncertain' });
  assert.equal(opening.askAgain(), true);
  assert.equal(opening.askAgain(), false);
  assert.equal(asked, 1);
});

test('calls that would wait for longer than anybody knows, or fill the memory, are refused', () => {
  const { opening } = changing();
  const answers: string[] = [];
  const call = {
    request: new Uint8Array(1024 * 1024),
    answer: ({ kind }: GroupAnswer) => void answers.push(kind),
    askAgain: () => assert.fail(),
  };
  opening.wait(call, false);
  assert.deepEqual(answers.splice(0), ['unavailable']);
  for (let waiting = 0; waiting < 20; waiting++) opening.wait(call, true);
  assert.deepEqual(
    answers.splice(0),
    Array.from({ length: 4 }, () => 'unavailable'),
  );
  opening.refuseAll();
  assert.deepEqual(
    answers,
    Array.from({ length: 16 }, () => 'unavailable'),
  );
});
