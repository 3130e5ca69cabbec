// What a page is sent that keeps up, that does not, and that says nonsense.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { CrowdView } from '../../../src/host/page/page-stream.ts';
import { Happenings } from '../../../src/host/page/happenings.ts';
import { PageStream, type Question } from '../../../src/host/page/page-stream.ts';
import type { PlayerLink } from '../../../src/runtime/ports.ts';
import type { FromWorld, WorldFacts } from '../../../src/wire/page/watch.ts';

const facts: WorldFacts = {
  kind: 'world',
  build: 'b',
  world: 'w',
  regions: [],
  nodes: [],
  features: [],
  calls: [],
  engines: {},
};

class Link implements PlayerLink {
  readonly number = 1;
  readonly texts: FromWorld[] = [];
  readonly binaries: Uint8Array[] = [];
  closedWith: number | undefined;
  sendText(text: string): boolean {
    this.texts.push(JSON.parse(text));
    return true;
  }
  sendBinary(bytes: Uint8Array): boolean {
    this.binaries.push(bytes);
    return true;
  }
  queuedBytes(): number {
    return 0;
  }
  close(code: number): void {
    this.closedWith = code;
  }
}

function open() {
  const link = new Link();
  const asked: { readonly question: Question; answer(frame: FromWorld): void }[] = [];
  const page = new PageStream(link, (question) => new Promise((answer) => asked.push({ question, answer })));
  const happenings = new Happenings();
  const crowd = new CrowdView();
  const look = (): void => page.look({ facts, body: '{}', happenings: happenings.list, crowd, land: '' });
  return { asked, link, page, happenings, crowd, look };
}

test('a page is told the facts once, then a numbered look a second with what happened since', () => {
  const { link, page, happenings, look } = open();
  happenings.add('killed', 'eu is killed', 5);
  look();
  page.said('{"seen":1}');
  happenings.add('back', 'eu is ready', 6);
  look();
  assert.deepEqual(
    link.texts.map(({ kind }) => kind),
    ['world', 'look', 'look'],
  );
  const [, first, second] = link.texts;
  assert.ok(first?.kind === 'look' && second?.kind === 'look');
  assert.deepEqual([first.number, second.number], [1, 2]);
  assert.deepEqual(
    [...first.happenings, ...second.happenings].map(({ text }) => text),
    ['eu is killed', 'eu is ready'],
  );
});

test('a page that has not seen two looks is sent nothing until it has, and then misses nothing that lasts', () => {
  const { link, page, happenings, crowd, look } = open();
  look();
  look();
  assert.ok(page.isBehind);
  const sent = link.texts.length;
  crowd.notify([0], [{ player: 7, north: 1, east: 1, region: 0, walks: true }]);
  happenings.add('cut', 'links are cut', 7);
  look();
  page.offer('{"kind":"deeds","trades":[],"said":[],"others":1}');
  assert.equal(link.texts.length, sent);
  page.said('{"seen":2}');
  look();
  const last = link.texts.at(-1);
  assert.ok(last?.kind === 'look');
  assert.deepEqual(
    last.happenings.map(({ text }) => text),
    ['links are cut'],
  );
  assert.equal(link.binaries.at(-1)?.length, 2 + 9);
});

test("a page can't claim to have seen what it was not sent", () => {
  const { page, look } = open();
  page.said('{"seen":1000}');
  look();
  look();
  assert.ok(page.isBehind);
});

test('what no page says ends its link, and only that', () => {
  for (const text of ['', 'seen', '[]', '{"seen":-1}', '{"seen":"1"}', '{"near":1.5}', '{"kill":"all"}']) {
    const { link, page } = open();
    page.said(text);
    assert.equal(link.closedWith, 1008, text);
  }
  const { link, page } = open();
  page.said('{"near":12}');
  assert.equal(page.near, 12);
  assert.equal(link.closedWith, undefined);
});

test('one question of a page is answered at a time', async () => {
  const { asked, link, page, look } = open();
  look();
  page.said('{"who":[7,8]}');
  page.said('{"find":"ada"}');
  assert.deepEqual(
    asked.map(({ question }) => question),
    [{ who: [7, 8] }],
  );
  asked[0]?.answer({
    kind: 'named',
    names: [
      [7, 'Ada'],
      [8, null],
    ],
  });
  await setImmediate();
  assert.deepEqual(link.texts.at(-1), {
    kind: 'named',
    names: [
      [7, 'Ada'],
      [8, null],
    ],
  });
  page.said('{"find":"ada"}');
  assert.deepEqual(asked.at(-1)?.question, { find: 'ada' });
});
