// C# players use costs, tile layers, bags and sight groups on three real nodes, through generated types.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { freeBasePort } from '../../support/free-base-port.ts';
import { compileCSharp, CSHARP, librarySources, runMono, withoutMono } from '../../support/mono.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand } from '../../support/program.ts';
import { allUp, folderOf, until, up } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const WORLD = join(import.meta.dirname, '../../support/fort-world.ts');
const PLAYER = join(CSHARP, 'tests/types/FortPlayer.cs');
const skip = untilNight || withoutMono;

test('C# players pay for a wall that stops them, share a chest, and hide from strangers', { skip }, async (t) => {
  const types = join(studioFolder(t), 'World.cs');
  const { code, err } = await runCommand(['feature', 'types', '--csharp', WORLD, '--out', types]);
  assert.equal(code, 0, err);
  const program = await compileCSharp(t, 'fort.exe', [...librarySources(), types, PLAYER]);

  const world = up(t, folderOf(t), '--topology', 'small', '--world', WORLD, '--port', String(await freeBasePort()));
  const { nodes } = await until(world, allUp);
  const said = await runMono(program, ...nodes.flatMap(({ playersAt }) => playersAt ?? []));

  assert.deepEqual(said.trim().split('\n'), [
    'generated: grass 0, tree 30',
    'poor: NotEnoughItems',
    'built: Wall, and has 7 wood + axe',
    'again: NoRoom, and has 7 wood + axe',
    'changed: 8002.00, 8000.00 to wall 100',
    'walked: to 8001 with 0 corrections, sees through False',
    'cheated: Blocked, back at 8001',
    'chest: Iron at 8000.50, 8000.50',
    'too much: NotEnoughItems',
    'stored: axe and 4 wood, and has 3 wood',
    'razed: BagNotEmpty',
    'emptied: has 4 wood + axe + axe, the same axe True',
    'member: a trap with damage 7, in {"damage":7}',
    'stranger: wall 100, fort.chests, 1 player',
  ]);
});
