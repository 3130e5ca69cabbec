// The store has one list of its features for exports and erasures. It includes a studio's, and removed ones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import {
  decodeReply,
  encodeQuery,
  serviceCommand,
  serviceQuery,
  serviceValue,
} from '../../../src/wire/calls/command.ts';
import { ERASE_PLAYER, erasePlayer, FIND_PERSONAL, findPersonal } from '../../../src/wire/personal.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { isConvergent } from '../../../src/world/convergent/feature.ts';
import { ConvergentStates } from '../../../src/world/convergent/states.ts';
import { AskedCopies } from '../../support/asked-copies.ts';
import { NOWHERE } from '../../support/entry-context.ts';
import { exported, FIND, personalRows } from '../../support/personal-rows.ts';

const PAGES = 101;

function texts(guarantee: 'convergent' | 'tunable') {
  return feature(guarantee, {
    texts: table({ player: t.player.key, page: t.int.key, text: t.visibleText(60) }),
  }).commands({
    write({ texts, player }) {
      for (let page = 0; page < PAGES; page++) texts.put({ player, page, text: `address of ${player}` });
    },
  });
}

const features = world({ notes: texts('convergent'), diary: texts('tunable'), winter: texts('convergent') }).filter(
  isConvergent,
);
const running = features.filter(({ name }) => name !== 'winter');

/** The copy has started without the code of `winter`. */
function afterWinter(): { readonly copy: ConvergentStates; readonly other: ConvergentStates } {
  const store = new AskedCopies(features, 1);
  for (const { name } of features) for (const player of [1, 2]) store.value(0, player, `${name}.write`);
  const [other = assert.fail()] = store.copies;
  const copy = new ConvergentStates({
    features: running,
    here: NOWHERE,
    failed: ({ cause }) => assert.fail(String(cause)),
    formerCode: (name) => features.filter((each) => each.name === name),
  });
  copy.restore(other.snapshot());
  copy.did({ kind: 'life', replica: 2 });
  return { copy, other };
}

const rowsAt = (copy: ConvergentStates, player: number) => personalRows((query) => copy.query(query, 0, 0), player);

test('an export has each convergent, tunable and removed row once', () => {
  const rows = rowsAt(afterWinter().copy, 1);
  const counts = Array.from(
    Map.groupBy(rows, ({ of }) => of),
    ([of, some]) => [of, new Set(some.map(({ row }) => row['page'])).size],
  );
  assert.deepEqual(counts, [
    ['diary', PAGES],
    ['notes', PAGES],
    ['winter', PAGES],
  ]);
  assert.equal(rows.length, 3 * PAGES);
  assert.doesNotMatch(exported(rows), /address of 2/);
});

test('an erasure in a removed feature reaches other copies, and holds when the feature returns', () => {
  const { copy, other } = afterWinter();
  const listed = serviceValue(FIND, copy.query(serviceQuery(FIND, { player: 1, from: null }), 0, 0))?.features ?? [];
  assert.deepEqual(listed, ['diary', 'notes', 'winter']);
  for (const name of listed)
    copy.decide(serviceCommand({ name: `${name}.${ERASE_PLAYER}`, shape: erasePlayer }, { player: 1 }), {
      index: 1,
      timeMs: 1,
    });
  for (const update of copy.since(other.seen())) other.take(update);
  copy.become(features);
  for (const each of [copy, other]) {
    assert.doesNotMatch(exported(rowsAt(each, 1)), /address/);
    assert.equal(exported(rowsAt(each, 2)).match(/address of 2/g)?.length, 3 * PAGES);
  }
});

test("a player can't read another player's rows by the store's list", () => {
  const args = encodeWith(findPersonal.args, { player: 1, from: { of: 'notes', after: null } });
  const reply = decodeReply(afterWinter().copy.query(encodeQuery({ player: 2, call: FIND_PERSONAL, args }), 0, 0));
  assert.equal(reply.kind === 'rejected' && reply.reason, 'not-allowed');
});

test('an erasure reaches the tables and columns that a publish has hidden, and leaves kept texts', () => {
  const player = t.player.key;
  const notes = feature('convergent', {
    mottos: table({ player, motto: t.text(60), clan: t.text(60) }),
    diary: table({ player, text: t.text(60) }),
  }).commands({
    write({ mottos, diary, player }) {
      mottos.put({ player, motto: `motto of ${player}`, clan: `clan of ${player}` });
      diary.put({ player, text: `diary of ${player}` });
    },
  });
  const before = world({ notes }).filter(isConvergent);
  const after = world({ notes: feature('convergent', { mottos: table({ player, clan: t.text(60).kept }) }) }).filter(
    isConvergent,
  );
  const store = new AskedCopies(before, 1);
  for (const each of [1, 2]) store.value(0, each, 'notes.write');
  const failed = ({ cause }: { readonly cause: unknown }) => assert.fail(String(cause));
  const copy = new ConvergentStates({
    features: after,
    here: NOWHERE,
    failed,
    formerCode: () => [...after, ...before],
  });
  copy.restore(store.copies[0]?.snapshot() ?? assert.fail());
  copy.did({ kind: 'life', replica: 2 });
  copy.decide(serviceCommand({ name: `notes.${ERASE_PLAYER}`, shape: erasePlayer }, { player: 1 }), {
    index: 1,
    timeMs: 1,
  });
  copy.become(before);
  const textsOf = (each: number) => exported(rowsAt(copy, each)).match(/\w+ of \d/g);
  assert.deepEqual([1, 2].map(textsOf), [['clan of 1'], ['motto of 2', 'clan of 2', 'diary of 2']]);
});
