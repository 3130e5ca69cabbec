// Finds the object of a level whose box a row closes, by the place at which the row stands.
//
// `level-doors.ts` asks. An object of the type `door` without a box gets that of a crate.
import { BoxIndex } from './box-index.ts';
import type { Barriers } from './boxes.ts';
import { LevelFrame } from './level-frame.ts';
import type { At, Box, LevelObjectData } from './level.ts';

// Logs are replayed to what they came to, so these figures stay as they are.
/** A row without an object closes one square metre, as high as a doorway. */
export const CRATE = { across: [50, 0], along: [0, 50], height: 200 } as const;
/** A row may stand this far above or below its object, such as on the ground under it. */
const OFF_CM_MAX = 50;
const CM_PER_SIDE = 2 ** 20;

interface Opening {
  readonly id: number;
  readonly isDoor: boolean;
  readonly box: Box;
  /** Where a row at the object's place stands. */
  readonly at: At;
}

/** The objects of a level that a row can close. All instances share it. */
export class Openings {
  readonly all: Barriers;
  /** The objects of the type `door`. */
  readonly doorways: BoxIndex;
  readonly #byBox: ReadonlyMap<Box, Opening>;
  readonly #bySpot: ReadonlyMap<number, readonly Opening[]>;

  constructor(objects: readonly LevelObjectData[]) {
    const frame = new LevelFrame({ lat: 0, lon: 0 });
    const openings = objects.flatMap(({ id, type, x, y, z, box }): Opening[] => {
      const at = frame.atOf(frame.placeOf({ x, y, z }));
      const isDoor = type === 'door';
      return box === undefined && !isDoor ? [] : [{ id, isDoor, at, box: box ?? crateAt(at) }];
    });
    this.all = new BoxIndex(openings.map(({ box }) => box));
    this.doorways = new BoxIndex(openings.filter(({ isDoor }) => isDoor).map(({ box }) => box));
    this.#byBox = new Map(openings.map((opening) => [opening.box, opening]));
    this.#bySpot = Map.groupBy(openings, ({ at }) => spotOf(at));
  }

  /** Returns where the row of this box stands. */
  rowAt(box: Box): At {
    return this.#byBox.get(box)?.at ?? box.foot;
  }

  /** If several objects have the row's place, the one in its key counts. */
  boxAt(at: At, isInKey: (id: number) => boolean): Box | undefined {
    const here = this.#bySpot.get(spotOf(at))?.filter((each) => Math.abs(each.at.y - at.y) <= OFF_CM_MAX);
    return (here?.find(({ id }) => isInKey(id)) ?? here?.find(({ isDoor }) => isDoor))?.box;
  }
}

export function crateAt(foot: At): Box {
  return { foot, ...CRATE };
}

function spotOf({ x, z }: At): number {
  return z * CM_PER_SIDE + x;
}
