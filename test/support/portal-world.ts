// A yard with pillars and a wall, and a portal into a cellar.
import { feature, tilemaps, world } from 'bluemarble';

const objects = [{ type: 'spawn', x: 0.5, y: 0.5 }];
const yard = { rows: ['........#..', '.#.#.##.#..', '........#..', '.##.#.#.#..', '........#..'], objects };
const cellar = { rows: ['...', '.~.'], objects };
const maps = tilemaps({ yard, cellar }, { start: 'yard', instanced: ['cellar'], speed: 8 });

const portals = feature('regional', { maps }).commands({
  descend(call) {
    const run = call.maps.open('cellar');
    if (run) call.move(call.player, run.spawn);
  },
});

export default world({ portals }, { stock: [] });
