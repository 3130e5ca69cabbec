// What is written down of a studio's features in a drill: what players asked, and what they were answered.
import assert from 'node:assert/strict';
import test from 'node:test';
import { InvalidInputError, type Outcome } from '../../src/base/errors.ts';
import { Random } from '../../src/base/random.ts';
import { ownBooks, playedBy, playOwn } from '../../src/chaos/own-player.ts';
import type { Entry } from '../../src/chaos/recorder.ts';
import type { CallOptions, Client } from '../../src/client/index.ts';
import { Player } from '../../src/crowd/player.ts';
import type { Deed } from '../../src/world/test-players/deed.ts';
import features from './worlds/purses.ts';

const PLAYER = 7;
const ADD: Deed = { call: 'purse.add', args: { amount: 3 } };

interface Seen {
  readonly asked: { readonly call: string; readonly options: CallOptions }[];
  readonly entries: Entry[];
  /** What the history has of each answer. */
  readonly answers: unknown[];
  readonly decided: string[];
}

/** They do each deed once, in their order, and each is answered so. */
async function seenOf(deeds: readonly Deed[], outcome: Outcome<unknown>): Promise<Seen> {
  const seen: Seen = { asked: [], entries: [], answers: [], decided: [] };
  const left = [...deeds];
  const drawDeed = (): Deed => left.shift() ?? ADD;
  const played = playedBy({ groups: [{ ...ECONOMY, features: ['purse'] }] }, { features, drawDeed });
  const books = ownBooks({
    played: () => played,
    recorder: {
      asks: (process, entry, { reasonOf } = {}) => {
        assert.equal(process, '7');
        seen.entries.push(entry);
        return (answer) =>
          void seen.answers.push(answer.kind === 'rejected' ? { rejected: reasonOf?.(answer) } : answer);
      },
    },
    store: { answered: () => {} },
    decided: (call) => void seen.decided.push(call),
    refused: () => {},
  });
  const ask = (call: string, _args: unknown, options: CallOptions = {}): Promise<Outcome<unknown>> => {
    seen.asked.push({ call, options });
    return Promise.resolve(outcome);
  };
  const random = new Random(1);
  const player = new Player({ client: { player: PLAYER, ask } as Partial<Client> as Client, random, notes: [books] });
  const known = { players: [PLAYER], items: new Map(), offers: [], jobs: new Map() };
  for (const _ of deeds) await playOwn(player, random, { played, known, regions: ['eu'], unlike: new Set() });
  return seen;
}

const ECONOMY = { number: 2, name: 'economy', members: [] } as const;

test('a command and a query are written down with their log', async () => {
  const outcome = { kind: 'done', value: { sum: 3, adds: 1 }, order: 9 } as const;
  const deeds = [ADD, { call: 'purse.look', args: null }];
  const { entries, answers, decided } = await seenOf(deeds, outcome);
  assert.deepEqual(entries, [
    { book: 'own', f: 'purse.add', key: 'economy', value: { command: { amount: 3 } } },
    { book: 'own', f: 'purse.look', key: 'economy', value: { query: null } },
  ]);
  assert.deepEqual(answers, [outcome, outcome]);
  assert.deepEqual(decided, ['purse.add', 'purse.look']);
});

test('the level of a command to a region is written down, as asked or as its feature has it', async () => {
  const deeds = Array.from({ length: 40 }, () => ({ call: 'jar.add', args: { amount: 1 } }));
  const { asked, entries } = await seenOf(deeds, { kind: 'uncertain' });
  const levels = new Set(asked.map(({ options }) => options.ack));
  assert.deepEqual(levels, new Set([undefined, 'one', 'quorum', 'all']));
  for (const [at, { options }] of asked.entries()) {
    const level = options.ack ?? 'one';
    assert.equal(options.region, 'eu');
    const value = { command: { amount: 1 }, level };
    assert.deepEqual(entries[at], { book: 'own', f: 'jar.add', key: 'eu', value });
  }
});

test('a refusal of the log is an answer, a gateway’s is none, and the session’s tells nothing', async () => {
  const answer = async (outcome: Outcome<unknown>): Promise<unknown> => (await seenOf([ADD], outcome)).answers[0];
  const rejected = { kind: 'rejected', reason: 'too-low' } as const;
  assert.deepEqual(await answer({ ...rejected, order: 4 }), { rejected: 'too-low' });
  assert.deepEqual(await answer(rejected), { rejected: undefined });
  assert.deepEqual(await answer({ kind: 'rejected', reason: 'already-answered', order: 4 }), { kind: 'uncertain' });
});

test('of the stock world they do all but talk, and nothing is written down', async () => {
  const deeds = ['chat.say', 'holdings.mine'].map((call) => ({ call, args: null }));
  const { asked, entries } = await seenOf(deeds, { kind: 'uncertain' });
  assert.deepEqual(
    asked.map(({ call }) => call),
    ['holdings.mine'],
  );
  assert.deepEqual(entries, []);
});

test('a deed that nobody can do is refused', async () => {
  const lost = { call: 'purse.lost', args: null };
  await assert.rejects(seenOf([lost], { kind: 'uncertain' }), InvalidInputError);
});
