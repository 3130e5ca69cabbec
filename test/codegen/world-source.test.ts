// Which methods and types the generated C# has. `test/processes/csharp/csharp-types.test.ts` compiles and runs it.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { readDescription } from '../../src/codegen/read-description.ts';
import { worldSource } from '../../src/codegen/csharp/world-source.ts';
import { compileCSharp, librarySources, runMono, withoutMono } from '../support/mono.ts';
import { studioFolder } from '../support/studio-folder.ts';

const nothing = { kind: 'nothing' };
const query = { kind: 'query', args: nothing, value: nothing, refusals: [] };
const sourceOf = (features: object): string => worldSource(readDescription({ format: 1, features }).features, 'Game');
const watches = (feature: object): boolean =>
  sourceOf({ shop: { guarantee: 'linearizable', ...feature } }).includes('WatchMine(');

test('only a query that players can watch gets a method for it', () => {
  assert.equal(watches({ calls: { mine: { ...query, isWatchable: true } } }), true);
  assert.equal(watches({ tables: {}, calls: { mine: { ...query, isWatchable: false } } }), false);
});

test("the library's own features, and calls that gateways refuse, get no types", () => {
  const feature = { guarantee: 'convergent', calls: { $personal: query } };
  assert.doesNotMatch(
    sourceOf({ account: feature, position: feature, friends: feature }),
    /account|position|personal/i,
  );
});

test('the order of features in a description changes nothing', () => {
  const feature = { guarantee: 'regional', calls: { mine: query } };
  assert.equal(sourceOf({ shop: feature, bank: feature }), sourceOf({ bank: feature, shop: feature }));
});

test('a feature named like a class of the library or an engine keeps its property, and gets another class', () => {
  const feature = { guarantee: 'regional', calls: {} };
  assert.match(
    sourceOf({ camera: feature, client: feature }),
    /public CameraFeature Camera \{[^]*public ClientFeature Client \{/,
  );
});

test("a thing's class has its key and its seen columns, and compiles", { skip: withoutMono }, async (t) => {
  const number = { kind: 'integer', min: 0, max: 9 };
  const columns = { id: number, kind: { kind: 'word', words: ['pit', 'net'] }, thing: number, damage: number };
  const tables = { traps: { columns, key: ['id'], seen: ['kind', 'thing'] }, scores: { columns, key: ['id'] } };
  const source = sourceOf({ field: { guarantee: 'regional', calls: {}, tables } });
  assert.doesNotMatch(source, /ScoresThing|Row\["damage"\]/);
  const game = `class Play { public static long Pit(BlueMarble.Thing thing) {
    var trap = Game.Field.TrapsThing.From(thing);
    return trap?.Kind == Game.Field.TrapsRowKind.Pit ? trap.Key : 0;
  } }`;
  const file = join(studioFolder(t), 'World.cs');
  writeFileSync(file, source + game);
  await compileCSharp(t, 'game.dll', [...librarySources(), file]);
});

test(
  "a layer's tile has its seen columns, and reads as empty if the world lacks them",
  { skip: withoutMono },
  async (t) => {
    const columns = {
      kind: { kind: 'word', words: ['grass', 'wall'] },
      isLit: { kind: 'flag' },
      depth: { kind: 'integer', min: -5, max: 10 },
      landTile: { kind: 'flag' },
      later: { kind: 'colour' },
    };
    const layers = { land: { columns }, bare: { columns: {} } };
    const source = sourceOf({ isle: { guarantee: 'regional', calls: {}, layers } });
    const game = `class Play {
    static void Print(string columns, uint code) {
      var tile = new Game.Isle.LandTile(new BlueMarble.LayerTile(BlueMarble.JsonValue.Parse(columns.Replace('\\'', '"')), code));
      System.Console.Write(tile.Kind + " " + tile.IsLit + " " + tile.Depth + "; ");
    }
    static void Main() {
      Print("{'columns':[{'name':'kind','kind':'word','words':['grass','wall']},{'name':'isLit','kind':'flag'},{'name':'depth','kind':'integer','min':-5,'max':10}]}", 31);
      Print("{'columns':[{'name':'kind','kind':'word','words':['lava']},{'name':'depth','kind':'flag'}]}", 1);
      System.Console.Write(new Game.World(new BlueMarble.Client()).Isle.LandAt(new BlueMarble.TilePoint(1, 1)) == null);
    }
  }`;
    const file = join(studioFolder(t), 'World.cs');
    writeFileSync(file, source + game);
    const program = await compileCSharp(t, 'game.exe', [...librarySources(), file]);
    assert.equal(await runMono(program), 'Wall True 2; Other False 0; True');
  },
);

test("a result with `lat` and `lon` isn't a Place if its feature declares them as decimals", () => {
  const pairOf = (form: object) => ({ kind: 'object', fields: { lat: form, lon: form } });
  const [degrees, number] = [{ kind: 'decimal', places: 5, min: -180, max: 180 }, { kind: 'number' }];
  const returnsPlace = (value: object, args: object, tables: object = {}): boolean =>
    /Outcome<global::BlueMarble.Place,/.test(
      sourceOf({ atlas: { guarantee: 'linearizable', tables, calls: { find: { ...query, args, value } } } }),
    );
  assert.equal(returnsPlace(pairOf(number), nothing), true);
  assert.equal(returnsPlace(pairOf(number), pairOf(degrees)), false);
  assert.equal(returnsPlace(pairOf(number), { kind: 'list', of: pairOf({ kind: 'optional', of: degrees }) }), false);
  assert.equal(returnsPlace(pairOf(number), nothing, { pins: { columns: pairOf(degrees).fields } }), false);
  assert.equal(returnsPlace(pairOf({ kind: 'integer' }), pairOf(degrees)), true);
});

test(
  'a typed pose allocates only when it changes, and that of a newer world reads without an exception',
  { skip: withoutMono },
  async (t) => {
    const fields = { aim: { kind: 'integer', min: 0, max: 359 }, act: { kind: 'word', words: ['idle', 'wave'] } };
    const source = sourceOf({ archers: { guarantee: 'regional', calls: {}, pose: { kind: 'object', fields } } });
    const game = `class Play {
    static void Main() {
      var client = new BlueMarble.Client();
      var archers = new Game.World(client).Archers;
      archers.SetPose(90, Game.Archers.PoseAct.Wave);
      var pose = new Game.Archers.Pose(client.Position.Pose);
      long before = 0, sum = 0;
      for (int frame = 0; frame <= 1000; frame++) {
        if (frame == 1) before = System.GC.GetAllocatedBytesForCurrentThread();
        archers.SetPose(90, Game.Archers.PoseAct.Wave);
        sum += pose.Aim + (int)pose.Act;
      }
      long bytes = System.GC.GetAllocatedBytesForCurrentThread() - before;
      var newer = new Game.Archers.Pose(BlueMarble.JsonValue.Object().With("aim", "up").With("act", "bow"));
      System.Console.Write(string.Join(" ", bytes, pose, newer.Aim, newer.Act, default(Game.Archers.Pose).Aim, archers.PoseOf(null) == null));
    }
  }`;
    const file = join(studioFolder(t), 'World.cs');
    writeFileSync(file, source + game);
    const program = await compileCSharp(t, 'game.exe', [...librarySources(), file]);
    assert.equal(await runMono(program), '0 {"aim":90,"act":"wave"} 0 Other 0 True');
  },
);
