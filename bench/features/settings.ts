// The cases of settings: reading them, and changing a calendar that has many entries.
import { done } from '../../src/base/errors.ts';
import { dataTable, feature, settings, t, world } from '../../src/index.ts';
import { mustEqual } from '../proof.ts';
import { type Scene, scene } from './scene.ts';
import { called, openGame, operated, passing } from './simulated.ts';

const calendar = scene('entries of the calendar, and rows of its sheet', 100, async (size, ending) => {
  const rows = Array.from({ length: size }, (_, at) => ({ kind: `ware-${at}`, price: 10 }));
  const wares = dataTable(rows, { kind: t.identifier(32).key, price: t.int }, { overridable: ['price'] });
  const tuning = settings({ loot: t.int.default(1), wares });
  const hunt = feature('linearizable', { tuning }).commands({
    kill: ({ tuning }) => tuning.loot * (tuning.wares.get('ware-7')?.price ?? 0),
  });
  const game = await openGame(world({ hunt }), ending);
  const plan = (values: object) => game.call('$calendar.plan', { values });
  await Promise.all(rows.map(({ kind }) => plan({ [`tuning.wares.${kind}.price`]: 5 }).orThrow()));
  const ann = await game.player('ann');
  const check = async () => {
    await game.settings.set({ 'tuning.loot': 2 });
    mustEqual('the loot', await ann.hunt.kill().orThrow(), 10);
  };
  await check();
  return { game, ann, check };
}).cases({
  'settings: read a value and a cell': called(({ ann }) => ann.hunt.kill()),
  'settings: $calendar.plan, until all logs have it': operated(
    async ({ game }, loot) => done(await game.settings.set({ 'tuning.loot': loot })),
    10,
  ),
  'settings: $calendar.end': operated(async ({ game }) => {
    const entry = await game.settings.plan({ 'tuning.loot': 9 }, { from: '1 h', until: '2 h' });
    return game.call('$calendar.end', { entry });
  }, 10),
  'settings: $calendar.settings': operated(({ game }) => game.call('$calendar.settings', {})),
  'settings: $calendar.cells': operated(({ game }) => game.call('$calendar.cells', { sheet: 'tuning.wares' })),
  'settings: $calendar.entries': operated(({ game }) => game.call('$calendar.entries', {})),
  'settings: an idle second': passing('1 s'),
});

export const SETTINGS_SCENES: readonly Scene[] = [calendar];
