// A running world takes a changed file of its features, and the former one again, while a player bids.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { connect } from '../../../src/client/index.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { feature, t as type, table, takes, world as inWorld } from '../../../src/index.ts';
import { playerCalls } from '../../../src/world/core/named-calls.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, urlOf, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, order, until, up, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const FORMER = readFileSync(new URL('../../support/studio/shop-1.ts', import.meta.url), 'utf8');
/** With a further query. */
const CHANGED = FORMER.replace('.queries({', '.queries({\n    howMany: ({ lots }) => lots.all().length,');
const [WEST, EAST] = [4, 5];

async function publish(
  folder: string,
  file: string,
  ...words: string[]
): Promise<{ code: number | null; out: string; err: string }> {
  const child = spawn(process.execPath, [...PROGRAM, 'publish', file, '--data', folder, ...words], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [out, err] = [text(child.stdout), text(child.stderr)];
  await once(child, 'exit');
  return { code: child.exitCode, out: await out, err: await err };
}

async function hasQuery(port: number): Promise<boolean> {
  const reply = await fetch(`http://127.0.0.1:${port}/v1/calls`).catch(() => undefined);
  return reply?.ok === true && /"howMany"/.test(await reply.text());
}

test(
  'a player bids on while a changed file is published, and nodes that come back have it',
  { skip: untilNight },
  async (t) => {
    const file = join(studioFolder(t), 'shop.ts');
    writeFileSync(file, FORMER);
    const { world, basePort } = await upSixNodes(t, '--world', file);
    await until(world, allUp);
    const { features } = await readWorldFile(file);
    const ann = await player(t, {
      name: 'ann',
      ports: [EAST, WEST].map((id) => basePort + id),
      calls: playerCalls(features),
    });
    const lot = valueOf(await ann.ask('shop.open', { title: 'a rope' })) as { readonly lot: number };
    let gold = 0;
    let isOver = false;
    const bidding = (async () => {
      while (!isOver) {
        valueOf(await ann.ask('shop.bid', { lot: lot.lot, gold: gold + 1 }));
        gold += 1;
      }
    })();
    const bidsGoOn = async (): Promise<unknown> => {
      const before = gold;
      return waitUntil('more bids are taken', () => Promise.resolve(gold > before + 1));
    };
    try {
      writeFileSync(file, CHANGED);
      const tried = await publish(world.folder, file, '--dry-run');
      assert.equal(tried.code, 0, tried.err);
      assert.equal(await hasQuery(basePort + WEST), false);

      const done = await publish(world.folder, file, '--json');
      assert.equal(done.code, 0, done.err + done.out);
      assert.equal(JSON.parse(done.out).published.kind, 'in-force');
      assert.equal(await hasQuery(basePort + WEST), true);
      await bidsGoOn();

      // What the file says by now is nobody's business.
      writeFileSync(file, 'a half written fi');
      const half = await publish(world.folder, file);
      assert.equal(half.code, 2);
      assert.match(half.err, /shop\.ts can't be loaded/);
      await order(world, { kind: 'kill', nodes: ['leader:economy', 'west'] });
      const killed = await until(world, ({ nodes }) => nodes.some(({ condition }) => condition === 'down'));
      const nodes = killed.nodes.flatMap(({ name, condition }) => (condition === 'down' ? [name] : []));
      assert.equal(nodes.length, 2);
      await order(world, { kind: 'restart', nodes });
      await until(world, allUp);
      await waitUntil('the restarted gateway has the published code', () => hasQuery(basePort + WEST));
      await bidsGoOn();

      writeFileSync(file, FORMER);
      const back = await publish(world.folder, file);
      assert.equal(back.code, 0, back.err + back.out);
      assert.equal(await hasQuery(basePort + WEST), false);
      await bidsGoOn();
    } finally {
      isOver = true;
    }
    await bidding;
    const [found] = valueOf(await ann.ask('shop.all')) as readonly { readonly gold: number }[];
    assert.equal(found?.gold, gold);
  },
);

/** `lines` by any name, a fire of a region, and a vote that copies change apart. */
const further = (lines: string): string => `
const book = feature('linearizable', { lines: table({ line: t.id, text: t.text(40) }) })
  .commands({ write: takes({ text: t.text(40) }, ({ lines }, { text }) => lines.insert({ text })) })
  .queries({ all: ({ lines }) => lines.all(0, 100) })
  .joined(({ lines }) => void lines.insert({ text: 'somebody comes' }));
const camp = feature('regional', { fires: table({ fire: t.id, wood: t.int }) })
  .commands({ light: ({ fires }) => fires.insert({ wood: 1 }) });
const polls = feature('convergent', { votes: table({ player: t.player.key, choice: t.text(20) }) })
  .commands({ vote: takes({ choice: t.text(20) }, ({ votes, player }, { choice }) => votes.put({ player, choice })) })
  .queries({ mine: ({ votes, player }) => votes.get(player)?.choice ?? '' });
export default world({ shop, ${lines}, camp, polls }, { newPlayers: { gold: 1000, items: ['lantern', 'compass', 'rope'] }, trade: 'gifts' });`;
const WITH_NEWS = FORMER.replace('export default world({ shop });', further('news: book'));
const WITH_LETTERS = FORMER.replace('export default world({ shop });', further("letters: book.was('news')"));

/** What these files come to, for the types of their calls alone. */
const book = feature('linearizable', { lines: table({ line: type.id, text: type.text(40) }) })
  .commands({ write: takes({ text: type.text(40) }, ({ lines }, { text: line }) => lines.insert({ text: line })) })
  .queries({ all: ({ lines }) => lines.all(0, 100) });
const camp = feature('regional', { fires: table({ fire: type.id, wood: type.int }) }).commands({
  light: ({ fires }) => fires.insert({ wood: 1 }),
});
const polls = feature('convergent', { votes: table({ player: type.player.key, choice: type.text(20) }) })
  .commands({
    vote: takes({ choice: type.text(20) }, ({ votes, player: by }, { choice }) => votes.put({ player: by, choice })),
  })
  .queries({ mine: ({ votes, player: by }) => votes.get(by)?.choice ?? '' });
const _published = inWorld({ news: book, letters: book, camp, polls });

test(
  'a player stays connected while features come, get another name, go and return',
  { skip: untilNight },
  async (t) => {
    const file = join(studioFolder(t), 'shop.ts');
    writeFileSync(file, FORMER);
    const { world, basePort } = await upSixNodes(t, '--world', file);
    await until(world, allUp);
    const entrance = connect<typeof _published>(urlOf(basePort + EAST));
    const me = await waitUntil('ann is in the world', () =>
      entrance.enter({ name: 'ann', password: 'long enough' }).catch(() => undefined),
    );
    t.after(() => me.session.close());
    const states: string[] = [];
    me.session.on((state) => void states.push(state));
    const publishes = async (source: string, ...words: string[]): Promise<void> => {
      writeFileSync(file, source);
      const { code, out, err } = await publish(world.folder, file, '--no-tests', ...words);
      assert.equal(code, 0, err + out);
    };
    const textsOf = (lines: readonly { readonly text: string }[]): readonly string[] =>
      lines.map(({ text: line }) => line);

    // A busy machine takes long for the simulated worlds.
    await publishes(WITH_NEWS, '--trial-limit', '600s');
    await me.news.write({ text: 'a rope is sold' }).orThrow();
    assert.equal((await me.camp.light().orThrow()).wood, 1);
    await me.polls.vote({ choice: 'red' }).orThrow();
    await waitUntil('the new feature hears who is there', async () =>
      textsOf(await me.news.all().orThrow()).includes('somebody comes'),
    );

    await publishes(WITH_LETTERS, '--no-simulation');
    assert.ok(textsOf(await me.letters.all().orThrow()).includes('a rope is sold'));

    await publishes(FORMER, '--no-simulation');
    await assert.rejects(() => me.letters.all().orThrow());

    await publishes(WITH_LETTERS, '--no-simulation');
    assert.ok(textsOf(await me.letters.all().orThrow()).includes('a rope is sold'), 'its lines have waited');
    assert.equal(await me.polls.mine().orThrow(), 'red');
    await order(world, { kind: 'kill', nodes: ['leader:economy', 'west'] });
    const killed = await until(world, ({ nodes }) => nodes.some(({ condition }) => condition === 'down'));
    await order(world, {
      kind: 'restart',
      nodes: killed.nodes.flatMap(({ name, condition }) => (condition === 'down' ? [name] : [])),
    });
    await until(world, allUp);
    await me.letters.write({ text: 'two servers are back' }).orThrow();
    assert.deepEqual(states, []);
  },
);

test(
  'a world that is killed in the middle of a publish starts again, and a second publish finishes it',
  { skip: untilNight },
  async (t) => {
    const file = join(studioFolder(t), 'shop.ts');
    writeFileSync(file, FORMER);
    const { world, basePort } = await upSixNodes(t, '--world', file);
    await until(world, allUp);
    const { digest } = await readWorldFile(file);
    writeFileSync(file, CHANGED);
    const cutOff = publish(world.folder, file);
    await waitUntil('the world has written down that it has other code', () =>
      Promise.resolve(!readFileSync(join(world.folder, 'world.json'), 'utf8').includes(`"digest": "${digest}"`)),
    );
    await end(world, 'SIGKILL');
    assert.notEqual((await cutOff).code, 0);
    const again = up(t, world.folder);
    await until(again, allUp);
    const { code, out, err } = await publish(world.folder, file);
    assert.equal(code, 0, err + out);
    assert.equal(await hasQuery(basePort + WEST), true);
  },
);
