// Players who fight a boss one after the other, by a lock in another log.
//
// Any of them may die with the lock in his hands, or strike long after it has ended. In the end each has had his turn,
// nobody has struck in another's, and nothing is locked.
import { decodeReply, encodeCommand, encodeQuery, type ServiceCall } from '../../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { type Lock, locks } from '../../../src/stock/locks.ts';
import { callOf } from '../../../src/world/core/named-calls.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { boss, bossBlows, strikeBoss, wrongBlow } from '../../../src/sim/play/boss.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';
import { SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';

const PLAYERS = [1, 2, 3] as const;
/** Shorter than a player is away who has died. */
const LOCKED_MS = 100;
const THINK_MS = 50;
const FAR_MS = 4_000_000_000_000;

const ACQUIRE = callOf<{ readonly names: readonly string[]; readonly forMs: number }, Lock>(
  locks as Feature,
  'acquire',
);
const RELEASE = callOf<Pick<Lock, 'lock'>, null>(locks as Feature, 'release');
const MINE = callOf<null, readonly Lock[]>(locks as Feature, 'mine');
const STRIKE = { name: 'boss.strike', shape: strikeBoss };

export const lockScenario: Scenario = {
  name: 'a lock',
  invariant: 'LOCK',
  parties: ['locks', 'boss', ...PLAYERS.map(nameOf)],
  shipped: [],
  play: (faults) => new Fight(faults).play(),
};

class Fight {
  readonly #harness: Harness;
  readonly #locks: SteppedGroup;
  readonly #boss: SteppedGroup;
  readonly #finished = new Set<number>();
  #sessions = 0;

  constructor(faults: readonly InjectedFault[]) {
    const harness = new Harness(faults, () => [this.#locks, this.#boss].forEach((group) => group.changeCode()));
    const group = (number: number, feature: Feature): SteppedGroup => {
      const here = { number, name: feature.name, otherRegions: [], homeOf: () => undefined };
      return new SteppedGroup(harness, { here, features: [feature] });
    };
    this.#harness = harness;
    this.#locks = group(1, locks as Feature);
    this.#boss = group(2, boss as Feature);
    for (const player of PLAYERS) harness.join(nameOf(player), (life) => new Fighter(this, life, player).look(), true);
  }

  get locks(): SteppedGroup {
    return this.#locks;
  }

  get boss(): SteppedGroup {
    return this.#boss;
  }

  newSession(): number {
    this.#sessions += 1;
    return this.#sessions;
  }

  finished(player: number): void {
    this.#finished.add(player);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#isOver,
      state: () => `players have ${PLAYERS.map((player) => this.#heldBy(player).length).join()} locks`,
      wrong: () => this.#wrong(),
    });
  }

  get #isOver(): boolean {
    return this.#finished.size === PLAYERS.length && PLAYERS.every((player) => this.#heldBy(player).length === 0);
  }

  #wrong(): string | undefined {
    const blows = this.#boss.see(0, 'boss.blows', bossBlows, null) ?? [];
    const unserved = PLAYERS.find((player) => !blows.some((blow) => blow.player === player));
    return unserved === undefined ? wrongBlow(blows) : `player ${unserved} has never struck`;
  }

  #heldBy(player: number): readonly Lock[] {
    return this.#locks.see(player, MINE.name, MINE.shape, null) ?? [];
  }
}

/** One life of a player's client. What was not answered it does not repeat, and looks at what has become of it. */
class Fighter {
  readonly #fight: Fight;
  readonly #life: VirtualProcess;
  readonly #player: number;
  readonly #session: number;
  #next = 1;

  constructor(fight: Fight, life: VirtualProcess, player: number) {
    this.#fight = fight;
    this.#life = life;
    this.#player = player;
    this.#session = fight.newSession();
  }

  /** The push that grants a lock may be lost, so it asks. */
  look(): void {
    const query = encodeQuery({ player: this.#player, call: MINE.name, args: encodeWith(MINE.shape.args, null) });
    this.#fight.locks.query(this.#life, query, (answer) => {
      const reply = answer.kind === 'answered' ? decodeReply(answer.reply) : undefined;
      if (reply?.kind !== 'done') return this.#lookSoon();
      const [lock] = decodeWith(MINE.shape.value, reply.value);
      if (lock === undefined) this.#do(this.#fight.locks, ACQUIRE, { names: ['boss'], forMs: LOCKED_MS });
      else if (lock.token > 0) this.#strike(lock);
      else this.#lookSoon();
    });
  }

  #strike({ lock, token }: Lock): void {
    this.#do(this.#fight.boss, STRIKE, { token }, () => {
      this.#fight.finished(this.#player);
      this.#do(this.#fight.locks, RELEASE, { lock }, () => {});
    });
  }

  #lookSoon(): void {
    const { clock } = this.#life;
    clock.wakeAt(clock.monotonicMs() + THINK_MS, () => this.look());
  }

  #do<Args>(
    group: SteppedGroup,
    { name: call, shape }: ServiceCall<Args, unknown>,
    args: Args,
    isDone: () => void = () => this.#lookSoon(),
  ): void {
    const session = { session: this.#session, sessionExpiresAtMs: FAR_MS, number: this.#next++, answeredBelow: 1 };
    const command = encodeCommand({ ...session, player: this.#player, call, args: encodeWith(shape.args, args) });
    group.ask(this.#life, command, (answer) => {
      const isAsked = answer.kind === 'answered' && decodeReply(answer.reply).kind === 'done';
      if (isAsked) isDone();
      else this.#lookSoon();
    });
  }
}

function nameOf(player: number): string {
  return `player ${player}`;
}
