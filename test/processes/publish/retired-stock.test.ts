// A real world gives up stock features while a player plays, restarts, and gets them back with their data.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { systemClock as clock } from '../../../src/adapters/node/clock.ts';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { ask } from '../../../src/host/control/ask-supervisor.ts';
import type { ChangeToTry } from '../../../src/host/publish/change-trial.ts';
import { publishFile } from '../../../src/host/publish/publish.ts';
import type { HoldingsView } from '../../../src/wire/calls/calls.ts';
import { unpack } from '../../released/archive.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { GATEWAYS, player, valueOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, end, folderOf, until, up, upSixNodes } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const [WEST, EAST] = [4, 5];
const LISTED = ['auctions', 'chat', 'friends', 'guilds', 'mail'];

function source(stock: readonly string[], retired: readonly string[] = []): string {
  return `import { feature, t, table, world } from 'bluemarble';
import { ${LISTED.join(', ')} } from 'bluemarble/stock';
const waves = feature('linearizable', { rows: table({ player: t.player.key }) });
const waving = waves.commands({ wave: ({ rows, player }) => rows.put({ player }) });
export default world({ waving }, { stock: [${stock.join(', ')}], newPlayers: { gold: 100, items: ['sword'] } });
export const retired = ${JSON.stringify(retired)};
`;
}

async function run(folder: string, ...words: string[]): Promise<{ code: number | null; said: string }> {
  const child = spawn(process.execPath, [...PROGRAM, ...words, '--data', folder], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const printed = [text(child.stdout), text(child.stderr)];
  await once(child, 'exit');
  return { code: child.exitCode, said: (await Promise.all(printed)).join('') };
}

test(
  'stock features leave a running world unless they hold goods, and return with their data',
  { skip: untilNight },
  async (t) => {
    const file = join(studioFolder(t), 'world.ts');
    writeFileSync(file, source(LISTED));
    const { world, basePort } = await upSixNodes(t, '--world', file);
    const publish = (next: string): ReturnType<typeof run> => {
      writeFileSync(file, next);
      return run(world.folder, 'publish', file);
    };
    await until(world, allUp);
    const who = { ports: [EAST, WEST].map((id) => basePort + id) };
    const [ann, ben] = [await player(t, { ...who, name: 'ann' }), await player(t, { ...who, name: 'ben' })];
    const { items } = valueOf(await ann.ask('holdings.open')) as HoldingsView;
    valueOf(await ben.ask('holdings.open'));
    valueOf(await ann.ask('mail.send', { to: ben.player, text: 'a kept letter', gold: 0, items: [] }));
    valueOf(await ann.ask('guilds.found', { name: 'Kept Rangers' }));
    valueOf(await ann.ask('chat.say', { channel: 'world', text: 'a kept word' }));
    valueOf(await ann.ask('friends.add', { player: ben.player }));
    const lot = valueOf(
      await ann.ask('auctions.open', { items: items.map(({ id }) => id), gold: 5, forMs: 3_600_000 }),
    );
    valueOf(await ann.ask('guilds.deposit', { gold: 5 }));
    const treasury = async (): Promise<string> => JSON.stringify(await ann.ask('guilds.treasury'));
    await waitUntil('the gold has arrived', async () => (await treasury()).includes('"gold":5'));

    const refused = await publish(source([], LISTED));
    assert.equal(refused.code, 2, refused.said);
    assert.match(refused.said, /^guild: "guilds" can't be removed .* guilds\.returnGoods --region guild/m);
    assert.match(refused.said, /"auctions" can't be removed while it holds the goods of 1 lot/);
    valueOf(await ann.ask('auctions.cancel', { lot: (lot as { readonly lot: number }).lot }));
    valueOf(await ann.ask('guilds.withdraw', { gold: 5 }));
    await waitUntil('the gold has left', async () => (await treasury()).includes('"leaving":0'));

    let [isOver, gifts] = [false, 0];
    const giving = (async () => {
      for (; !isOver; gifts += 1) {
        const [from, to] = gifts % 2 === 0 ? [ann, ben] : [ben, ann];
        valueOf(await from.ask('trade.give', { to: to.player, gold: 1, items: [] }));
      }
    })();
    const poorer = source([], [...LISTED, 'gilds']).replace('gold: 100', 'gold: 7');
    const removed = await publish(poorer).finally(() => (isOver = true));
    await giving;
    assert.equal(removed.code, 0, removed.said);
    assert.match(removed.said, /"gilds" in retired removes nothing/);
    assert.match(removed.said, /new players get 7 gold/);
    assert.ok(gifts > 0);
    assert.equal(((await ann.ask('mail.mine')) as { readonly reason?: string }).reason, 'unknown-call');

    assert.equal(await end(world, 'SIGINT'), 0);
    const again = up(t, world.folder);
    await until(again, allUp);
    const exported = await waitUntil('the export is complete', async () => {
      const { code, said } = await run(world.folder, 'player', 'export', 'ann', '--why', 'asked for it');
      return code === 0 && said;
    });
    for (const kept of [/a kept letter/, /Kept Rangers/, /a kept word/, /friends/]) assert.match(exported, kept);

    const back = await publish(source(LISTED));
    assert.equal(back.code, 0, back.said);
    const calls = [
      ['mail.mine'],
      ['guilds.of', { player: ann.player }],
      ['chat.history', { channel: 'world' }],
      ['friends.sent', { after: 0 }],
    ] as const;
    const answers = await Promise.all(
      calls.map(async ([call, args]) => JSON.stringify(valueOf(await ann.ask(call, args)))),
    );
    for (const [place, kept] of [
      /a kept letter/,
      /Kept Rangers/,
      /a kept word/,
      new RegExp(`${ben.player}`),
    ].entries()) {
      assert.match(answers[place] ?? '', kept);
    }
    assert.equal(await end(again, 'SIGINT'), 0);
  },
);

test(
  'a lot that opens after the trial stops the removal, and its seller can end it',
  { skip: untilNight },
  async (t) => {
    const file = join(studioFolder(t), 'world.ts');
    writeFileSync(file, source(LISTED));
    const { world, basePort } = await upSixNodes(t, '--world', file);
    await until(world, allUp);
    const ann = await player(t, { name: 'ann', ports: [basePort + EAST] });
    const items = (valueOf(await ann.ask('holdings.open')) as HoldingsView).items.map(({ id }) => id);
    let [lot, said] = [0, ''];
    const rehearse = async (): Promise<readonly string[]> => {
      ({ lot } = valueOf(await ann.ask('auctions.open', { items, gold: 5, forMs: 3_600_000 })) as {
        readonly lot: number;
      });
      return [];
    };
    const print = (part: string): void => void (said += part);
    const terminal: Terminal = {
      isLive: false,
      columns: 80,
      rows: 24,
      print,
      note: print,
      paint: (_, part) => part,
      onStop: () => () => {},
    };
    writeFileSync(file, source([], LISTED));
    const options = { folder: world.folder, file, isDryRun: false, isJson: false, trialMs: undefined };
    assert.equal(await publishFile({ ...options, rehearse }, { terminal, clock }), 1, said);
    assert.match(said, /holds the goods of 1 lot.*The previous file applies again/s);
    valueOf(await ann.ask('auctions.cancel', { lot }));

    // This command ends after its first request, as if it were killed before it put the previous file back.
    const interrupted = async ({ own }: ChangeToTry): Promise<never> => {
      await rehearse();
      const request = { kind: 'publish', file, digest: own?.digest ?? '' } as const;
      await waitUntil('the log refuses the rules', async () =>
        JSON.stringify(await ask(options, request, terminal)).includes('so publish the previous file first'),
      );
      throw new Error('interrupted');
    };
    await assert.rejects(publishFile({ ...options, rehearse: interrupted }, { terminal, clock }), /interrupted/);
    // Gateways still have the feature's calls.
    assert.match(JSON.stringify(await ann.ask('auctions.cancel', { lot: lot + 1 })), /no-such-lot/);
    said = '';
    assert.equal(await publishFile(options, { terminal, clock }), 1, said);
    assert.match(said, /The previous file applies again/);
    valueOf(await ann.ask('auctions.cancel', { lot }));

    said = '';
    assert.equal(await publishFile(options, { terminal, clock }), 0, said);
    assert.doesNotMatch(said, /may still hold|\$setup/);
    assert.equal(await end(world, 'SIGINT'), 0);
  },
);

test('a saved file removes a stock feature in dev, and brings it back', { skip: untilNight }, async (t) => {
  const [folder, port] = [studioFolder(t), await freeBasePort()];
  const file = join(folder, 'world.ts');
  writeFileSync(file, source(LISTED));
  const words = [...PROGRAM, 'dev', '--json', '--port', String(port)];
  const child = spawn(process.execPath, words, { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => child.kill('SIGKILL'));
  let printed = '';
  child.stdout.setEncoding('utf8').on('data', (part: string) => (printed += part));
  const save = (next: string, news: RegExp): Promise<unknown> => {
    printed = '';
    writeFileSync(file, next);
    return waitUntil(`dev prints ${news}`, () => news.test(printed));
  };
  await waitUntil('dev is ready', () => printed.includes('"ready"'));
  const ann = await player(t, { name: 'ann', ports: [port + GATEWAYS['na-east']] });
  valueOf(await ann.ask('holdings.open'));
  valueOf(await ann.ask('guilds.found', { name: 'Kept Rangers' }));
  const treasury = async (): Promise<string> => JSON.stringify(await ann.ask('guilds.treasury'));
  valueOf(await ann.ask('guilds.deposit', { gold: 5 }));
  const refusal = { isPrinted: false };
  const refused = save(source([], LISTED), /"refused".*gold in 1 treasury/).finally(() => (refusal.isPrinted = true));
  while (!refusal.isPrinted) assert.doesNotMatch(await treasury(), /unknown-call/);
  await refused;
  await waitUntil('the gold has arrived', async () => (await treasury()).includes('"gold":5'));
  valueOf(await ann.ask('guilds.withdraw', { gold: 5 }));
  await waitUntil('the gold has left', async () => (await treasury()).includes('"leaving":0'));
  await save(source([], [...LISTED, 'gilds']), /"warning".*gilds[^]*"saved"/);
  assert.match(await treasury(), /unknown-call/);
  await save(source(LISTED), /"saved"/);
  assert.match(JSON.stringify(await ann.ask('guilds.of', { player: ann.player })), /Kept Rangers/);
  child.kill('SIGINT');
  await once(child, 'exit');
});

test('a stopped world of a release retires stock features at its next start', { skip: untilNight }, async (t) => {
  const [folder, port] = [folderOf(t), await freeBasePort()];
  unpack('8791e2f-ended', folder);
  const file = join(studioFolder(t), 'world.ts');
  const retired = ['chat', 'land', 'reports'];
  const options = '{ stock: [crafting, mail], newPlayers: {} }';
  const lines = ["import { world } from 'bluemarble';", "import { crafting, mail } from 'bluemarble/stock';"];
  lines.push(`export default world({}, ${options});`, `export const retired = ${JSON.stringify(retired)};`);
  writeFileSync(file, lines.join('\n'));
  for (const words of [['--world', file], []]) {
    const world = up(t, folder, '--port', String(port), ...words);
    await until(world, (view) => allUp(view) && view.troubles.length === 0);
    const { features } = (await (await fetch(`http://127.0.0.1:${port + GATEWAYS.eu}/v1/calls`)).json()) as {
      readonly features: object;
    };
    assert.deepEqual(
      ['crafting', 'mail', ...retired].filter((name) => name in features),
      ['crafting', 'mail'],
    );
    assert.equal(await end(world, 'SIGINT'), 0);
  }
});
