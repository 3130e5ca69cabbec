// What operators and C# clients meet of trade, mail, auctions and gifts in a world with a catalogue.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { readDescription } from '../../src/codegen/read-description.ts';
import { worldSource } from '../../src/codegen/csharp/world-source.ts';
import { keepCode, remembered, todaysStock } from '../../src/host/core/kept-code.ts';
import { planChange } from '../../src/host/core/world-change.ts';
import { readWorldFile } from '../../src/host/core/world-file.ts';
import { kindFault } from '../../src/host/staff/gift/gift-kinds.ts';
import type { World } from '../../src/host/core/world-folder.ts';
import { feature, holdings, t as type, world } from '../../src/index.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { auctions, mail, rewards } from '../../src/presets/stock.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import { describedWorld } from '../../src/services/calls/described-world.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';
import { compileCSharp, librarySources, withoutMono } from '../support/mono.ts';
import { untilNight } from '../support/nightly.ts';
import { studioFolder } from '../support/studio-folder.ts';

const goods = holdings.with({ kinds: [{ kind: 'sword' }], props: { bonus: type.int(0, 9) }, currencies: ['gems'] });
const stock = [mail, auctions, rewards];
const features = world({ smith: feature('linearizable', { goods }) }, { stock });

function csharp(): string {
  const topology = withAllFeatures(seedTopology({ world: 'mine' }), features);
  const text = describedWorld({ topology, features: worldFeatures(features), answers: () => ({}) });
  return worldSource(readDescription(JSON.parse(text ?? '')).features, 'Game');
}

test('two versions of a world share their stock features, unless their catalogues differ', () => {
  const [first, same, other] = [9, 9, 8].map((max) => {
    const held = holdings.with({ kinds: [{ kind: 'sword' }], props: { bonus: type.int(0, max) } });
    const version = world({ smith: feature('linearizable', { held }) }, { stock });
    return worldFeatures(version).find(({ name }) => name === 'mail');
  });
  assert.ok(first === same && first !== other);
});

test('an operator can give a world with mail, auctions and rewards its first catalogue', () => {
  const former = { file: 'world.ts', features: world({}, { stock }), retired: [], digest: 'plain' };
  const topology = withAllFeatures(seedTopology({ world: 'mine' }), former.features);
  const stored = { folder: '/world', topology, own: remembered(former), stock: todaysStock(former.features) };
  const { lines } = planChange(stored, { ...former, features, digest: 'with a catalogue' });
  for (const name of ['trade', 'mail', 'auctions', 'rewards']) {
    assert.ok(lines.includes(`"${name}" goes from version 1 to 2`), lines.join('\n'));
  }
});

test('`gift` names a kind that the catalogue lacks, before anybody is asked to confirm', async (t) => {
  const folder = studioFolder(t);
  writeFileSync(
    join(folder, 'world.ts'),
    `import { feature, holdings, world } from 'bluemarble';
    const goods = holdings.with({ kinds: [{ kind: 'sword' }], currencies: ['gems'] });
    export default world({ smith: feature('linearizable', { goods }) }, { stock: [] });`,
  );
  const file = await readWorldFile(join(folder, 'world.ts'));
  const stored = { folder: join(folder, 'data'), own: remembered(file), stock: todaysStock(file.features) } as World;
  keepCode(stored.folder, file);
  assert.equal(kindFault({ items: ['sword'], stacks: [{ kind: 'gems', count: 5 }] }, stored), undefined);
  assert.match(kindFault({ items: ['Sword'] }, stored) ?? '', /the catalogue has no kind "Sword"/);
});

test('C# has types for the properties in offers, letters, lots and gifts', () => {
  const source = csharp();
  for (const name of ['Trade', 'Mail', 'Auctions', 'Gifts']) {
    const members = source.split(/^ {4}public sealed partial class /m).find((each) => each.startsWith(name));
    assert.match(members ?? '', /public long Bonus \{/, name);
  }
});

test('a C# game can repeat the stacks of an offer', { skip: withoutMono || untilNight }, async (t) => {
  const folder = studioFolder(t);
  const game = `class Shop { public static long Show(Game.World world, Game.Trade.OffersValue offer) {
    world.Trade.AcceptAsync(offer.Offer);
    world.Trade.AcceptAsync(offer.Offer, new[] { new Game.Trade.AcceptStacks { Kind = "gems", Count = offer.Want.Stacks[0].Count } });
    return offer.Details[0].Props.Bonus;
  } }`;
  const files = Object.entries({ 'World.cs': csharp(), 'Shop.cs': game }).map(([name, text]) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  });
  await compileCSharp(t, 'game.dll', [...librarySources(), ...files]);
});
