// Letters with gold and items, on the ledger that these are in.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { HoldingsView } from '../../src/wire/calls/calls.ts';
import { holdings } from '../../src/system/holdings.ts';
import { LETTER_MS, mail } from '../../src/stock/mail.ts';
import { type Answer, AskedGroup, reasonOf } from '../support/asked-group.ts';

interface Received {
  readonly letter: number;
  readonly text: string;
}

function office(): AskedGroup {
  const group = new AskedGroup([holdings, mail]);
  for (const player of [1, 2]) group.ask(player, 'holdings.open');
  return group;
}

function valueOf<Value>(answer: Answer): Value {
  assert.equal(answer.kind, 'done', JSON.stringify(answer));
  return (answer as { value: unknown }).value as Value;
}

const has = (group: AskedGroup, player: number): HoldingsView => valueOf(group.query(player, 'holdings.mine'));
const send = (group: AskedGroup, gold: number, ...items: readonly number[]): number =>
  valueOf<{ letter: number }>(group.ask(1, 'mail.send', { to: 2, text: 'for you', gold, items })).letter;

test('what is attached waits until it is taken, once', () => {
  const group = office();
  const letter = send(group, 50, 1);
  assert.deepEqual([has(group, 1).gold, has(group, 1).goldLocked], [950, 50]);
  assert.deepEqual(
    valueOf<readonly Received[]>(group.query(2, 'mail.mine')).map(({ text }) => text),
    ['for you'],
  );
  assert.equal(reasonOf(group.ask(2, 'mail.take', { letter })), 'done');
  assert.equal(reasonOf(group.ask(2, 'mail.take', { letter })), 'no-such-letter');
  assert.deepEqual([has(group, 2).gold, has(group, 2).items.map(({ id }) => id)], [1_050, [4, 5, 6, 1]]);
  assert.deepEqual(group.query(1, 'mail.mine'), group.query(2, 'mail.mine'));
});

test('a letter goes back when its time is over, or when either side wants it', () => {
  const group = office();
  send(group, 50, 1);
  const second = send(group, 5);
  group.ask(2, 'mail.return', { letter: second });
  assert.deepEqual(group.notices, [{ player: 1, push: 'mail.returned', value: { letter: second } }]);
  const other = office();
  other.machine.restore(group.machine.snapshot());
  assert.deepEqual(other.machine.snapshot(), group.machine.snapshot());
  other.timeMs += LETTER_MS;
  // Any entry of that time will do.
  other.apply(new Uint8Array(1));
  const { gold, goldLocked, items } = has(other, 1);
  assert.deepEqual([gold, goldLocked, items.some(({ locked }) => locked)], [1_000, 0, false]);
});

test('a full letterbox can be read in pages, each letter once, also while others come and go', () => {
  const group = office();
  const letters = Array.from({ length: 100 }, () => send(group, 0));
  group.ask(2, 'mail.send', { to: 1, text: 'thanks', gold: 0, items: [] });
  const read: number[] = [];
  for (let isMore = true; isMore;) {
    const page = valueOf<{ letters: readonly Received[]; more: boolean }>(
      group.query(2, 'mail.list', { after: read.at(-1) ?? 0 }),
    );
    assert.ok(page.letters.length <= 20);
    read.push(...page.letters.map(({ letter }) => letter));
    isMore = page.more;
    group.ask(2, 'mail.take', { letter: read.at(-1) });
  }
  assert.deepEqual(read.slice(0, 100), letters);
  assert.equal(read.length, 101, 'with the one that was sent and is not taken');
});
