// A studio renames a table and its columns and takes that back, while a player wins prizes that a timer pays.
//
// The leader may die at any step, and every message may be lost or repeated. In the end each prize has a number of its own,
// and its row says that it was paid once.
import { decodeReply } from '../../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import type { Invariant } from '../../../src/sim/checks/violation.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { type WinNames, winsFile } from '../worlds/wins.ts';
import { playersCommand, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const PLAYER = 1;
const HERE = { number: 1, name: 'lottery', otherRegions: [], homeOf: () => undefined };
/** By turns, a prize is due at once, and after the next change. */
const WAITS_MS = [0, 200] as const;
const LOOK_MS = 60;
const FIRST: WinNames = { table: 'wins', time: 'paysAt' };

export const renameScenarios: readonly Scenario[] = [
  renameScenario('a column that is renamed and taken back', 'BACK', [
    FIRST,
    { ...FIRST, paid: 'payments', paidWas: 'paid' },
    FIRST,
  ]),
  renameScenario('a table that is renamed and loses its .was', 'TIMER', [
    FIRST,
    { table: 'prizes', tableWas: 'wins', time: 'dueAt', timeWas: 'paysAt' },
    { table: 'prizes', time: 'dueAt' },
  ]),
];

function renameScenario(name: string, invariant: Invariant, names: readonly WinNames[]): Scenario {
  return {
    name,
    invariant,
    parties: [HERE.name],
    shipped: [],
    play: (faults) => new Lottery(faults, names.map(winsFile)).play(),
  };
}

class Lottery {
  readonly #harness: Harness;
  readonly #group: SteppedGroup;
  readonly #files: readonly (readonly Feature[])[];
  /** The numbers that the player was told. */
  readonly #won: number[] = [];
  #published = 0;

  constructor(faults: readonly InjectedFault[], files: readonly (readonly Feature[])[]) {
    this.#harness = new Harness(faults, () => this.#group.changeCode());
    this.#files = files;
    this.#group = new SteppedGroup(this.#harness, { here: HERE, features: files[0] ?? [] });
    this.#harness.join('studio', (life) => this.#win(life), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#won.length === this.#files.length,
      state: () => `${this.#won.length} prizes are won, and ${this.#published} files are published`,
      wrong: () => this.#wrong(),
    });
  }

  /** All files have the same calls. */
  get #feature(): Feature {
    return this.#files[0]?.[0] as Feature;
  }

  #win(life: VirtualProcess): void {
    const count = this.#won.length;
    const { name, shape } = callOf<{ readonly inMs: number }, number>(this.#feature, 'win');
    const args = encodeWith(shape.args, { inMs: WAITS_MS[count % WAITS_MS.length] ?? 0 });
    this.#group.askUntil(life, playersCommand(PLAYER, count + 1, name, args), (bytes) => {
      const reply = decodeReply(bytes);
      this.#won.push(reply.kind === 'done' ? decodeWith(shape.value, reply.value) : 0);
      this.#publish(life, count + 1);
      return true;
    });
  }

  /** Sends the file again until the log has it. */
  #publish(life: VirtualProcess, place: number): void {
    const file = this.#files[place];
    if (file === undefined) return;
    if (this.#published === place) return this.#win(life);
    this.#harness.send(HERE.name, () => {
      if (this.#published >= place) return;
      this.#published = place;
      this.#group.publish(file);
    });
    life.clock.wakeAt(life.clock.monotonicMs() + LOOK_MS, () => this.#publish(life, place));
  }

  #wrong(): string | undefined {
    if (this.#won.some((number, at) => number !== at + 1)) return `the prizes got the numbers ${this.#won.join(', ')}`;
    const { name, shape } = callOf<null, readonly number[]>(this.#feature, 'paid');
    const paid = this.#group.see(PLAYER, name, shape, null) ?? [];
    const isRight = paid.length === this.#won.length && paid.every((count) => count === 1);
    return isRight ? undefined : `the rows say that the prizes were paid ${paid.join(', ')} times`;
  }
}
