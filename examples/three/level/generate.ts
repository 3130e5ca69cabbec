// Writes `valley.glb`: `npm run level`. Once you draw the level in Blender, keep only that file of this folder.
//
// Units are metres. `x` leads east, `y` up and `z` south.
import { join } from 'node:path';
import { bridge, DOOR, floorY, TOWER, tower } from './buildings.ts';
import { heightAt, hills, woods } from './land.ts';
import { Model } from './model.ts';

const model = new Model();
model.add('Hills', [hills()]);
model.add('Woods', woods());
model.add('Bridge', bridge());
model.add('Tower', tower());

// A node with a `type` is an object, which rules find with `map.objects(type)`.
const outside = (x: number, z: number) => [x, heightAt(x, z), z] as const;
model.mark('Start', outside(0, 26), { type: 'spawn' });
model.mark('Tower door', DOOR.foot, { type: 'door' }, DOOR.shapes);
model.mark('Way down', [TOWER.x - 3, floorY(3), 3], { type: 'portal' });
model.mark('Road slime', outside(-2, -20), { type: 'monster', health: 3, loot: 'jelly' });
model.mark('Meadow slime', outside(18, 26), { type: 'monster', health: 3, loot: 'jelly' });
model.mark('Hill slime', outside(-20, -18), { type: 'monster', health: 3, loot: 'jelly' });
model.mark('Guard', [TOWER.x, floorY(1), 0], { type: 'monster', health: 4, loot: 'gem' });
model.mark('Captain', [TOWER.x + 1, floorY(2), 0], { type: 'monster', health: 5, loot: 'gem' });
model.mark('Slime king', [TOWER.x, floorY(3), 2], { type: 'monster', health: 8, loot: 'crown' });

await model.write(process.argv[2] ?? join(import.meta.dirname, 'valley.glb'));
