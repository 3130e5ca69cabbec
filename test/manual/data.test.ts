// The vendor of the manual, as a studio has it: a world file that imports its data, and the copy that a world keeps.
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';
import { dataTable, decimal } from 'bluemarble';
import type vendorWorld from '../../examples/vendor.ts';
import { DataImports } from '../../src/adapters/node/code/data-imports.ts';
import { keepModule, loadKept, packKept, unpackKept } from '../../src/adapters/node/code/kept-module.ts';
import { loadModule } from '../../src/adapters/node/code/module-file.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import { studioFolder } from '../support/studio-folder.ts';

const ROOT = join(import.meta.dirname, '../..');
const PAGE = readFileSync(join(ROOT, 'docs/build/data.md'), 'utf8');
const ITEMS = readFileSync(join(ROOT, 'examples/data/items.csv'), 'utf8');

function studioOf(t: TestContext) {
  const folder = studioFolder(t);
  for (const name of ['vendor.ts', 'data'])
    cpSync(join(ROOT, 'examples', name), join(folder, name), { recursive: true });
  const load = (items: string | Uint8Array) => {
    writeFileSync(join(folder, 'data/items.csv'), items);
    return loadModule(join(folder, 'vendor.ts'), '');
  };
  return { folder, load };
}

test('kept code sells at its own prices on another machine, when the data file has changed and is gone', async (t) => {
  const { folder, load } = studioOf(t);
  const [here, there] = [join(folder, 'here'), join(folder, 'there')];
  assert.ok(PAGE.includes(ITEMS));
  const [first, second] = [await load(ITEMS), await load(ITEMS.replace('120', '150'))];
  assert.notEqual(first.digest, second.digest);
  for (const code of [first, second]) keepModule(here, code.digest, code);
  rmSync(join(folder, 'data'), { recursive: true });
  unpackKept(there, packKept(here, first.digest));

  const game = await simulate(loadKept(there, first.digest)['default'] as typeof vendorWorld);
  const ann = await game.player('ann');
  await ann.vendor.buy({ kind: 'axe' }).orThrow();
  game.kill('leader of economy');
  await ann.vendor.buy({ kind: 'axe' }).orThrow();
  await game.heal();
  assert.equal((await ann.holdings.mine().orThrow()).gold, 760);
  const flask = { kind: 'flask', name: 'Healing flask', price: 15, slot: null, weight: 0.25 };
  assert.deepEqual((await ann.vendor.wares().orThrow()).at(-1), flask);
  game.check();
});

test('a world keeps cells, so the encoding and the line ends of the file are no change', async (t) => {
  const { folder, load } = studioOf(t);
  const plain = await load(ITEMS);
  const wide = await load(Buffer.from(`\ufeff${ITEMS.replaceAll('\n', '\r\n')}`, 'utf16le'));
  assert.equal(wide.digest, plain.digest);
  keepModule(join(folder, 'code'), wide.digest, wide);
  const home = join(folder, 'code', wide.digest);
  const kept = readFileSync(join(home, readdirSync(home).find((name) => name.endsWith('.csv')) ?? ''), 'utf8');
  assert.ok(kept.includes('["axe","Axe","120","weapon","2.5"]'), kept);
});

test('bad cells fail the load as the manual shows, and the next load takes the corrected file', async (t) => {
  const { load } = studioOf(t);
  const [, shown = assert.fail('the page shows no error')] = /```text\n([^]*?)\n```/.exec(PAGE) ?? [];
  await assert.rejects(load(ITEMS.replace('300', '-300').replace('\nflask', '\naxe')), (error: Error) => {
    assert.ok(error.message.includes(shown), error.message);
    return true;
  });
  await assert.rejects(load(Buffer.from('504b0304', 'hex')), /data\/items\.csv can't be read: it is a workbook/);
  await assert.rejects(load(Buffer.alloc(17 * 1024 * 1024)), /With data\/items\.csv, .* exceed 16 MB/);
  assert.ok((await load(ITEMS)).exports['ITEMS']);
});

test('a sheet in any code page is refused with its line and the fix', async (t) => {
  const { load } = studioOf(t);
  const named = (name: string) => load(Buffer.from(ITEMS.replace('Axe', name), 'latin1'));
  // The first is in Windows-1252. The others are "Топор" in Windows-1251, "épée" in Mac Roman and "Młot" in Windows-1250.
  for (const name of ['Größe', '\xd2\xee\xef\xee\xf0', '\x8ep\x8ee', 'M\xb3ot']) {
    await assert.rejects(named(name), /items\.csv can't be read: line 2: .*"CSV UTF-8"/);
  }
});

test("JSON counts towards the limit of data, but a world without designers' data may import more", (t) => {
  const folder = studioFolder(t);
  writeFileSync(join(folder, 'half.json'), `[${' '.repeat(9 * 1024 * 1024)}]`);
  writeFileSync(join(folder, 'items.csv'), ITEMS);
  const sourcesOf = (...names: readonly string[]) => {
    const imports = new DataImports(folder, () => {});
    return names.map((name) => {
      const url = pathToFileURL(join(folder, name)).href;
      const context = { conditions: ['import'], importAttributes: {}, parentURL: undefined };
      return imports.load(url, imports.marked({ url }, `./${name}`, context))?.source ?? '';
    });
  };
  assert.throws(() => sourcesOf('items.csv', 'half.json', 'half.json'), /With half\.json, .* exceed 16 MB/);
  assert.throws(() => sourcesOf('half.json', 'half.json', 'items.csv'), /With items\.csv, .* exceed 16 MB/);
  const [within, beyond] = sourcesOf('half.json', 'half.json').map(
    (source) => runInThisContext(source.replace('export default', '')) as readonly object[],
  );
  const columns = { weight: decimal() };
  assert.deepEqual([dataTable(within ?? [], columns).count, beyond], [0, []]);
  assert.throws(() => dataTable(beyond ?? [], columns), /With half\.json, .* exceed 16 MB/);
});

for (const attribute of ['', " with { type: 'json' }"]) {
  test(`a JSON file that is imported${attribute} names its bad cell, and is kept as it is`, async (t) => {
    const folder = studioFolder(t);
    const [file, data] = [join(folder, 'world.ts'), join(folder, 'shop.json')];
    const source = `import { dataTable, t } from 'bluemarble';
import shop from './shop.json'${attribute};
export default [shop, dataTable(shop.items, { price: t.int }).all()];`;
    writeFileSync(file, source);
    writeFileSync(data, '{ "items": [\n{ "price": -5 }] }');
    await assert.rejects(loadModule(file, ''), /shop\.json, line 2, column 12: price is -5/);
    writeFileSync(data, '\ufeff{ "items": [{ "price": 5 }] }');
    const code = await loadModule(file, '');
    assert.deepEqual([code.sources[1]?.text, code.sources[1]?.format], [readFileSync(data), 'json']);
    keepModule(join(folder, 'code'), code.digest, code);
    rmSync(data);
    for (const exports of [code.exports, loadKept(join(folder, 'code'), code.digest)]) {
      assert.deepEqual(exports['default'], [{ items: [{ price: 5 }] }, [{ price: 5 }]]);
    }
  });
}

test('CommonJS still requires a JSON file that a module imports too', async (t) => {
  const folder = studioFolder(t);
  const source = "import old from './old.cjs'; import shop from './shop.json' with { type: 'json' };";
  writeFileSync(join(folder, 'world.ts'), `${source} export default [old, shop.price];`);
  writeFileSync(join(folder, 'old.cjs'), "module.exports = require('./shop.json').price;");
  writeFileSync(join(folder, 'shop.json'), '{ "price": 5 }');
  assert.deepEqual((await loadModule(join(folder, 'world.ts'), '')).exports['default'], [5, 5]);
});
