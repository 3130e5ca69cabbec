// What a log tells gateways about queries that players watch: what a result depends on, and when that has last changed.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type ContextOf, feature, holdings, t, table, takes, world } from 'bluemarble';
import { decodeReply, encodeQuery } from '../../../src/wire/calls/command.ts';
import { type News, news, type RunResult } from '../../../src/wire/clients/live-news.ts';
import { topicName, topicNamed } from '../../../src/world/watched/topics.ts';
import { decodeWith, encodeWith, nothing } from '../../../src/wire/schema.ts';
import { versionOfFeature } from '../../../src/world/core/feature-versions.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { AuthoredGroup } from '../../support/authored-group.ts';

const notes = feature('linearizable', { holdings, pages: table({ page: t.id, writer: t.player, text: t.text(40) }) })
  .commands({
    write: takes({ text: t.text(40) }, ({ pages, player }, { text }) => void pages.insert({ writer: player, text })),
  })
  .queries({
    all: ({ pages }) => pages.all(),
    mine: ({ pages, player }) => pages.all().filter(({ writer }) => writer === player),
    copied: ({ ...everything }) => everything.pages.all().length,
    late: ({ now }) => now,
  });
const stamps = feature('linearizable', { uses: table({ player: t.player.key, count: t.counter }) }).commands({
  use: ({ uses, player }) => void uses.add(player, { count: 1 }),
});

function opened(): AuthoredGroup {
  return new AuthoredGroup(world({ notes, stamps }) as readonly Feature[]);
}

function valueOf(group: AuthoredGroup, call: string, args: unknown = null): unknown {
  const answer = group.query(0, call, args);
  assert.ok(answer.kind === 'done', JSON.stringify(answer));
  return answer.value;
}

function changesOf(group: AuthoredGroup): Readonly<Record<string, number | undefined>> {
  const question = { after: 0, topics: [topicName(['pages']), topicName(['holdings'])] };
  const { beganAt, topics } = valueOf(group, 'notes.$news', question) as News;
  return { pages: topics[0]?.allAt, holdings: topics[1]?.allAt, beganAt };
}

test('a part has changed at the latest entry that changed it, and not with other features', () => {
  const group = opened();
  const ann = group.player(1);
  changesOf(group);
  ann('notes.write', { text: 'one' });
  const written = group.index;
  assert.equal(changesOf(group)['pages'], written);
  for (let more = 0; more < 3; more++) ann('stamps.use');
  assert.deepEqual([changesOf(group)['pages'], group.index], [written, written + 3]);
  group.player(2);
  const { pages, holdings: purses } = changesOf(group);
  assert.deepEqual([pages, purses], [written, group.index]);
});

test('a result says whether others may see it, and what it was made of', () => {
  const group = opened();
  group.player(1)('notes.write', { text: 'one' });
  const look = (call: string): RunResult =>
    valueOf(group, 'notes.$run', { player: 2, call, args: encodeWith(nothing, null) }) as RunResult;
  const about = (call: string): readonly unknown[] => {
    const { isOwn, isTimed, reads } = look(call);
    return [isOwn, isTimed, reads.map(({ topic }) => topicNamed(topic)?.[0])];
  };
  assert.deepEqual(look('all').rows, ['{"page":1,"writer":1,"text":"one"}']);
  assert.deepEqual(about('all'), [false, false, ['pages']]);
  assert.deepEqual([about('mine'), look('mine').rows], [[true, false, ['pages']], []]);
  assert.deepEqual(about('late'), [false, true, []]);
  assert.deepEqual(about('copied').slice(0, 2), [true, true], 'whoever copies the context has read all of it');
});

test('a copy that was just loaded knows nothing of before: everything has changed now', () => {
  const group = opened();
  group.player(1)('notes.write', { text: 'one' });
  for (let more = 0; more < 3; more++) group.player(1)('stamps.use');
  group.restart();
  const now = group.index;
  assert.deepEqual(changesOf(group), { pages: now, holdings: now, beganAt: now });
  group.player(1)('stamps.use');
  assert.equal(changesOf(group)['pages'], now);
});

test('a query that is corrected while nothing else changes counts as changed, so that players see its new result', () => {
  const shop = (say: (count: number) => string): Feature => {
    const rows = feature('linearizable', { lots: table({ lot: t.id, title: t.text(40) }) });
    const open = takes(
      { title: t.text(40) },
      ({ lots }: ContextOf<typeof rows>, { title }) => void lots.insert({ title }),
    );
    const [made] = world({ shop: rows.commands({ open }).queries({ count: ({ lots }) => say(lots.all().length) }) });
    assert.ok(made);
    return made;
  };
  const codes: Readonly<Record<string, Feature>> = {
    one: shop((count) => `${count} lot`),
    two: shop((count) => `${count} lots`),
  };
  const [one, two] = Object.entries(codes).map(([code, each]) => versionOfFeature(each, code));
  assert.ok(one && two);
  const { machine } = createVersionedMachine(
    { founding: [one], wanted: [two], find: ({ code }) => codes[code] },
    { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined },
  );
  const ask = (index: number): number => {
    const reply = decodeReply(
      machine.query(
        encodeQuery({ player: 0, call: 'shop.$news', args: encodeWith(news.args, { after: 0, topics: [] }) }),
        index,
        index,
      ),
    );
    assert.ok(reply.kind === 'done');
    return decodeWith(news.value, reply.value).beganAt;
  };
  assert.deepEqual([ask(5), ask(6)], [5, 5]);
  const command = machine.opening?.();
  assert.ok(command);
  machine.apply({ index: 7, timeMs: 7, command });
  assert.deepEqual(ask(7), 7);
});
