// Friends and the roster beside those of a release: random calls and events come to the same, and so do their copies.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../src/base/random.ts';
import type { EventShape } from '../../src/wire/events/events.ts';
import { stockFeatures } from '../../src/presets/registry.ts';
import type { ConvergentFeature } from '../../src/world/convergent/feature.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import {
  guildCounted,
  guildRanks,
  memberChanged,
  type Membership,
  wishDecided,
} from '../../src/stock/roster-events.ts';
import { formerCode } from '../released/former-code.ts';
import { type Answer, reasonOf } from '../support/asked-group.ts';
import { AskedCopies } from '../support/asked-copies.ts';

const FORMER = await formerCode('e418477');
const PLAYERS = 4;

/** Two copies of a feature by the code of each. Whatever is done with both must come to the same. */
class ComparedCopies {
  readonly seen = new Set<string>();
  readonly #both: readonly AskedCopies[];
  readonly #blank = new AskedCopies([], 1).copies[0]?.seen() ?? assert.fail();

  constructor(name: string) {
    this.#both = [stockFeatures, FORMER.stockFeatures].map((all) => {
      const features: readonly Feature[] = all.filter((feature) => feature.name === name);
      return new AskedCopies(features as readonly ConvergentFeature[]);
    });
  }

  ask(copy: number, player: number, call: string, args: unknown = null): Answer {
    const answer = this.#compare((copies) => copies.ask(copy, player, call, args));
    this.seen.add(`${call} ${reasonOf(answer)}`);
    return answer;
  }

  hear<Args>(copy: number, event: EventShape<Args>, args: Args): void {
    this.#compare((copies) => copies.emit(copy, event, args));
  }

  join(): void {
    for (const copies of this.#both) {
      copies.join();
      for (const { id } of copies.errands(0)) copies.settle(0, id);
    }
  }

  mustBeAlike(): void {
    const [today, former] = this.#both.map((copies) => [
      copies.errands(0),
      copies.errands(1),
      ...copies.copies.map((each) => each.since(this.#blank)),
    ]);
    assert.deepEqual(today, former);
  }

  pass(ms: number): void {
    for (const copies of this.#both) copies.timeMs += ms;
  }

  get timeMs(): number {
    return this.#both[0]?.timeMs ?? 0;
  }

  #compare<Result>(work: (copies: AskedCopies) => Result): Result {
    const [today, former] = this.#both.map((copies) => ({ result: work(copies), notices: copies.notices.splice(0) }));
    assert.deepEqual(today, former);
    return (today ?? assert.fail()).result;
  }
}

test('friends answer, notify and change their copies as in e418477', () => {
  const random = new Random('released friends');
  const copies = new ComparedCopies('friends');
  for (let step = 0; step < 400; step++) {
    const [copy, player, other] = [random.integer(0, 1), random.integer(1, PLAYERS), random.integer(1, PLAYERS)];
    const call = random.pick(['add', 'add', 'add', 'remove', 'block', 'unblock', 'note']) ?? '';
    const note = random.pick([null, 'from the harbour']);
    copies.ask(copy, player, `friends.${call}`, { player: other, ...(call === 'note' ? { note } : {}) });
    copies.ask(copy, player, `friends.${random.pick(['list', 'received', 'sent', 'blocked'])}`, {
      after: random.integer(0, 2),
    });
    copies.mustBeAlike();
    if (random.chance(1, 4)) copies.join();
    copies.pass(random.integer(0, 1_000));
  }
  const wanted = ['add done', 'add oneself', 'add blocked', 'block oneself', 'unblock done', 'note done'].map(
    (each) => `friends.${each}`,
  );
  assert.deepEqual(
    wanted.filter((each) => !copies.seen.has(each)),
    [],
  );
});

test('the roster answers, takes events, has wishes decided and changes its copies as in e418477', () => {
  const random = new Random('released roster');
  const copies = new ComparedCopies('roster');
  const membership = (player: number): Membership => {
    const rank = random.pick([...guildRanks, ...guildRanks, 'gone'] as const) ?? 'gone';
    const at = random.integer(0, 9);
    const atMs = copies.timeMs - random.integer(0, 5_000);
    return {
      player,
      guild: rank === 'gone' ? 0 : random.integer(1, 2),
      rank,
      name: random.pick([null, 'Bob']) ?? null,
      joined: 1,
      order: at,
      atMs,
      at,
    };
  };
  const wishes: { readonly by: number; readonly wish: string }[] = [];
  for (let step = 0; step < 400; step++) {
    const [copy, player, other, guild] = [
      random.integer(0, 1),
      random.integer(1, PLAYERS),
      random.integer(1, PLAYERS),
      random.integer(1, 2),
    ];
    const call =
      random.pick(['here', 'note', 'leave', 'accept', 'kick', 'promote', 'demote', 'event', 'event', 'event']) ?? '';
    const [atMs, at] = [copies.timeMs, random.integer(0, 9)];
    if (call === 'event') {
      const { by, wish } = random.pick(wishes) ?? { by: player, wish: '1.1' };
      const members = [membership(1), membership(2)].filter((each) => each.rank !== 'gone');
      if (random.chance(1, 2)) copies.hear(copy, memberChanged, membership(player));
      else if (random.chance(1, 3))
        copies.hear(copy, guildCounted, { guild, after: 0, upTo: random.integer(2, 4), members, atMs, at });
      else copies.hear(copy, wishDecided, { by, wish, reason: random.pick(['', 'rank-too-low']) ?? '', atMs, at });
    } else {
      const args = {
        here: { isHere: random.chance(2, 3) },
        note: { note: random.pick([null, 'hello']) },
        leave: null,
        accept: { guild, expiresAtMs: 7 },
      };
      const answer = copies.ask(
        copy,
        player,
        `roster.${call}`,
        call in args ? args[call as keyof typeof args] : { player: other },
      );
      if (
        answer.kind === 'done' &&
        typeof answer.value === 'object' &&
        answer.value !== null &&
        'wish' in answer.value
      ) {
        wishes.push({ by: player, wish: String(answer.value.wish) });
      }
    }
    copies.ask(copy, player, 'roster.members', { guild, after: random.integer(0, 1) });
    copies.ask(copy, player, 'roster.wishes');
    copies.ask(copy, player, 'roster.pending', { guild });
    copies.mustBeAlike();
    if (random.chance(1, 4)) copies.join();
    copies.pass(random.integer(0, 20_000));
  }
  const wanted = [
    'leave done',
    'leave leader-stays',
    'accept done',
    'accept in-a-guild',
    'kick done',
    'kick rank-too-low',
    'promote done',
    'demote not-a-member',
    'note no-guild',
  ];
  assert.deepEqual(
    wanted.filter((each) => !copies.seen.has(`roster.${each}`)),
    [],
  );
});
