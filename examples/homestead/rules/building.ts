// Players harvest the land, pay for what they build, and use chests. These rules extend `parts`.
import { reject, t, takes } from 'bluemarble';
import { tile } from './land.ts';
import { type Context, DAY_MS, isAlive, middleOf, MINUTE_MS, parts, reaches, teamsOf, trySwing } from './parts.ts';

const COSTS = { wall: { stone: 2 }, chest: { wood: 8 }, trap: { wood: 6 } };
const YIELDS: Record<string, string> = { tree: 'wood', rock: 'stone', bush: 'berry' };
const [WALL_BLOWS, CHEST_MS] = [10, 30 * DAY_MS];

function boxFor({ boxes, clans, player }: Pick<Context, 'clans' | 'player'> & { boxes: Boxes }, id: number) {
  const box = boxes.get(id);
  if (!box) return 'gone';
  return box.team === null || teamsOf(clans, player).includes(box.team) ? box : 'locked';
}
type Boxes = Pick<Context['boxes'], 'get'>;

export const building = parts
  .commands({
    harvest: takes(tile, (it, at) => {
      const [place, found] = [middleOf(it, at), it.land.get(at)];
      if (!found || !reaches(it, place)) return reject('too-far');
      if (!trySwing(it)) return reject('too-soon');
      if (found.kind === 'wall') {
        const cracks = found.cracks + 1;
        return void (cracks < WALL_BLOWS ? it.land.set(at, { cracks }) : it.land.reset(at));
      }
      const kind = YIELDS[found.kind];
      if (!kind) return reject('nothing-there');
      it.land.set(at, { kind: 'bare' });
      it.seeds.insert({ place, growsAt: it.now + 3 * MINUTE_MS });
      return it.goods.give(it.player, kind, { count: 8 });
    }),

    build: takes(
      { ...tile, piece: t.word('wall', 'chest', 'trap') },
      (it, { piece, ...at }) => {
        // A corpse doesn't get a reserved cost. A refusal would refund it, and so save it from death.
        if (!isAlive(it)) return 'lost';
        const place = middleOf(it, at);
        if (!reaches(it, place)) return reject('too-far');
        // This check ignores traps, because a refusal would give them away.
        if (it.land.get(at)?.kind !== 'grass' || it.boxes.near(place, 0.7).length > 0) return reject('no-room');
        const thing = { place, owner: it.player, team: teamsOf(it.clans, it.player)[0] };
        if (piece === 'wall') it.land.set(at, { kind: 'wall' });
        else if (piece === 'chest') it.boxes.insert({ ...thing, rotsAt: it.now + CHEST_MS });
        else it.traps.insert({ ...thing, rotsAt: it.now + 10 * MINUTE_MS });
        return 'built';
      },
      { costs: ({ piece }) => ({ stacks: COSTS[piece] }) },
    ),

    carry: takes(
      { box: t.int, way: t.word('in', 'out'), kind: t.identifier(32), count: t.int(1, 1_000) },
      (it, { box: id, way, kind, count }) => {
        const [box, stake] = [boxFor(it, id), { stacks: { [kind]: count } }];
        if (typeof box === 'string') return reject(box);
        if (!reaches(it, box.place)) return reject('too-far');
        if (box.team !== null) it.boxes.update(id, { rotsAt: it.now + CHEST_MS });
        return way === 'in' ? it.goods.move(it.player, box.bag, stake) : it.goods.move(box.bag, it.player, stake);
      },
    ),
  })
  .queries({
    costs: () => COSTS,
    look: takes({ box: t.int }, (it, { box: id }) => {
      const box = boxFor(it, id);
      return typeof box === 'string' ? reject(box) : (it.goods.of(box.bag)?.stacks ?? {});
    }),
  })
  .at('seeds.growsAt', ({ seeds, land }, { id, place }) => {
    land.reset(place);
    seeds.delete(id);
  })
  .at('traps.rotsAt', ({ traps }, { id }) => void traps.delete(id))
  .at('boxes.rotsAt', ({ boxes, goods }, { id, bag }) => {
    goods.take(bag, 'all');
    boxes.delete(id);
  });
