// Writes down who of the studio looks at which player, before anything is shown.
//
// `outside-calls.ts` asks. One case takes many queries, and counts as one look.
import type { Clock } from '../../runtime/ports.ts';
import { noteLook } from '../../system/looks.ts';
import type { GroupCalls } from '../calls/group-calls.ts';

const NOTE = 'looks.note';
/** So long somebody may go on looking at the same player. */
const LOOK_MS = 600_000;
/** People who look at players, times players. With more, some looks are written down twice. */
const KNOWN_MAX = 1_000;

export interface Look {
  readonly player: number;
  readonly by: string;
  readonly why: string;
}

export class Looks {
  readonly #o: { readonly calls: Pick<GroupCalls, 'hasStock' | 'serve'>; readonly clock: Clock };
  /** When each was written down, or began to be. */
  readonly #known = new Map<string, { readonly atMs: number; readonly isNoted: Promise<boolean> }>();

  constructor(options: { readonly calls: Pick<GroupCalls, 'hasStock' | 'serve'>; readonly clock: Clock }) {
    this.#o = options;
  }

  /** False if nobody could write it down: then nothing may be shown. */
  note(look: Look): Promise<boolean> {
    const { calls, clock } = this.#o;
    // A world whose own feature has the name `staff` keeps no record of looks.
    if (!calls.hasStock(NOTE)) return Promise.resolve(true);
    const nowMs = clock.monotonicMs();
    const key = JSON.stringify([look.player, look.by, look.why]);
    const known = this.#known.get(key);
    if (known !== undefined && nowMs < known.atMs + LOOK_MS) return known.isNoted;
    const isNoted = new Promise<boolean>((resolve) =>
      calls.serve(NOTE, noteLook, look, ({ kind }) => resolve(kind === 'done')),
    );
    if (this.#known.size >= KNOWN_MAX) this.#known.clear();
    this.#known.set(key, { atMs: nowMs, isNoted });
    void isNoted.then((isDone) => isDone || this.#known.delete(key));
    return isNoted;
  }
}
