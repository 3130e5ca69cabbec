// Plays a script in a simulated or a real world, and records what its players see.
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { CallError, connect, type Outcome, type Position as WalkingPosition } from 'bluemarble/client';
import type { Game, Player, Position, Span } from 'bluemarble/test';
import type { Ending } from '../players.ts';
import { PATIENCE_MS, waitUntil } from '../wait-until.ts';

/** The result of each step, by its name. */
export type Seen = Record<string, unknown>;
export type Actor<World> = Omit<Player<World, Position | WalkingPosition>, 'account'>;

export interface Stage<World> {
  readonly seen: Seen;
  enter(name: string): Promise<Actor<World>>;
  /** Lets one frame of a game pass. */
  frame(): Promise<void>;
  /** Records a state once the world has come to rest. A simulated world gets `span` for that. */
  settles(step: string, probe: () => unknown, span?: Span): Promise<void>;
}

export const FRAME_MS = 50;

export function simulatedStage<World>(game: Game<World, Position | WalkingPosition>): Stage<World> {
  const seen: Seen = {};
  return {
    seen,
    enter: (name) => game.player<Actor<World>>(name),
    frame: () => game.pass(`${FRAME_MS} ms`),
    async settles(step, probe, span = '2 s') {
      await game.pass(span);
      seen[step] = structuredClone(await probe());
    },
  };
}

/** A real world has come to rest when it shows the state that a simulated world has shown. */
export function realStage<World>(t: Ending, address: string, simulated: Seen): Stage<World> {
  const seen: Seen = {};
  const entrance = connect(address, { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS });
  return {
    seen,
    async enter(name) {
      const me = await waitUntil(`${name} has logged in`, () =>
        entrance.enter({ name, password: 'long enough' }).catch(() => undefined),
      );
      t.after(() => me.session.close());
      return me as unknown as Actor<World>;
    },
    frame: () => sleep(FRAME_MS),
    async settles(step, probe) {
      const agrees = async () => isDeepStrictEqual((seen[step] = structuredClone(await probe())), simulated[step]);
      await waitUntil(`"${step}" is ${JSON.stringify(simulated[step])}`, agrees).catch((cause) => {
        throw new Error(`"${step}" stays ${JSON.stringify(seen[step])}`, { cause });
      });
    },
  };
}

/** Returns how a call ends, without the log position. */
export async function ending(call: Promise<Outcome<unknown>>): Promise<unknown> {
  try {
    const outcome = await call;
    if (outcome.kind === 'done') return outcome.value;
    return outcome.kind === 'rejected' ? `rejected: ${outcome.reason}` : outcome.kind;
  } catch (cause) {
    // A test gets the rule's own exception on purpose.
    return cause instanceof CallError && cause.reason !== 'faulty-call'
      ? cause.message.split('\n')[0]
      : 'the rule threw';
  }
}

/** Lists the things in sight, without their keys, in a fixed order. */
export function sightOf({ position }: { readonly position: Position | WalkingPosition }): readonly string[] {
  return [...position.things.values()].map(({ of, row }) => `${of} ${JSON.stringify(row)}`).sort();
}
