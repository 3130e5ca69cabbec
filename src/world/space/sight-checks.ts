// Collects what a gateway must ask the logs before it shows rows to members of sight groups.
//
// `scenes.ts` has one, and `hidden-things.ts` says what it waits for. Each round asks again, since messages may be lost.
// Invariant: an answer that names a round was written after all that the gateway had heard in earlier rounds.
import { type SightCheck, VIEWERS_NAMED_MAX } from '../../wire/space/audiences.ts';

type Wanted = Readonly<Record<'players' | 'cells', Set<number>>>;

export class SightChecks {
  readonly #wanted = new Map<number, Wanted>();

  get isEmpty(): boolean {
    return this.#wanted.size === 0;
  }

  /** The log must confirm this player's groups, or this cell's version. */
  want(log: number, what: keyof Wanted, number: number): void {
    const wanted = this.#wanted.get(log) ?? { players: new Set<number>(), cells: new Set<number>() };
    this.#wanted.set(log, wanted);
    wanted[what].add(number);
  }

  /** Returns the questions since the last call, each with its log. */
  take(round: number): readonly (readonly [number, SightCheck])[] {
    const checks: [number, SightCheck][] = [];
    for (const [log, wanted] of this.#wanted) {
      const [allPlayers, allCells] = [[...wanted.players], [...wanted.cells]];
      while (allPlayers.length + allCells.length > 0) {
        const [players, cells] = [allPlayers.splice(0, VIEWERS_NAMED_MAX), allCells.splice(0, VIEWERS_NAMED_MAX)];
        checks.push([log, { round, players, cells }]);
      }
    }
    this.#wanted.clear();
    return checks;
  }
}
