// The door of a simulated world: `game.door` makes the staff calls, with spans of time in place of dates.
//
// `game.ts` has one. Each method returns once the players have heard of the change, and have left or returned.
import type { EnterOptions } from '../../client/entrance.ts';
import type { Pending } from '../../client/world-calls.ts';
import { MODERATION } from '../../wire/staff/sanction-calls.ts';
import { ADD_CALLER } from '../../wire/staff/staff-calls.ts';
import { msOf, type Span } from './virtual-time.ts';

/** Gateways close the links of players whom the door sends out within this time, plus two pings. */
const HEARD_MS = 100;
const PASS_MS = 2_500;
const KEY_MS = 365 * 86_400_000;
const BY = 'test';

/** The options of `game.player`. */
export interface PlayerOptions extends Pick<EnterOptions, 'inLine' | 'atDoor'> {
  /** The game's version, as `connect` takes it. */
  readonly version?: string;
}

/** The type of `game.door`. A method throws `CallError` if the world refuses the change. */
export interface TestDoor {
  /** Shows a text to all players. Without `for`, it stays until `endAnnouncement`. */
  announce(text: string, options?: { readonly for?: Span }): Promise<void>;
  /** Takes the announcement down. */
  endAnnouncement(): Promise<void>;
  /** Admits only staff, at once or `in` a while. `for` gives the expected end, which opens nothing. */
  startMaintenance(text: string, options?: { readonly in?: Span; readonly for?: Span }): Promise<void>;
  /** Opens the world. It returns once the waiting players are back. */
  endMaintenance(): Promise<void>;
  /** Admits only games of this version or a later one. It takes any version, as `--force` does. */
  requireVersion(version: string): Promise<void>;
  /** Admits games of any version again. */
  allowAllVersions(): Promise<void>;
  /** Gives a person a staff key that names this player as their own. Maintenance then admits the player. */
  addStaff(player: { readonly session: { readonly player: number } }): Promise<void>;
}

interface DoorGame {
  call(name: string, args: unknown): Pending<unknown, string>;
  nowMs(): number;
  wait(ms: number): Promise<void>;
  /** Waits until the players whom the door no longer refuses are back. */
  awaitReturns(): Promise<unknown>;
}

export function testDoor(game: DoorGame): TestDoor {
  const make = async (call: string, args: unknown = null): Promise<void> => {
    await game.call(`${MODERATION}.${call}`, args).orThrow();
    await game.wait(HEARD_MS);
    await game.awaitReturns();
  };
  const after = (span: Span | undefined, fromMs = game.nowMs()): number | null =>
    span === undefined ? null : Math.round(fromMs + msOf(span));
  return {
    announce: (text, options = {}) => make('announce', { text, untilMs: after(options.for), by: BY }),
    endAnnouncement: () => make('endAnnouncement'),
    startMaintenance(text, options = {}) {
      const startsAtMs = after(options.in);
      const expectedEndMs = after(options.for, startsAtMs ?? undefined);
      return make('startMaintenance', { text, startsAtMs, expectedEndMs, by: BY });
    },
    endMaintenance: () => make('endMaintenance'),
    requireVersion: (version) => make('requireVersion', { version, force: true, by: BY }),
    allowAllVersions: () => make('allowAllVersions'),
    async addStaff({ session: { player } }) {
      const key = { keyNumber: player, endsAtMs: Math.round(game.nowMs() + KEY_MS) };
      const limits = { may: [], goldADay: 0, itemsADay: 0, callsAMinute: 60 };
      await game
        .call(ADD_CALLER, { name: `staff-${player}`, role: 'support', players: [player], ...key, ...limits })
        .orThrow();
      // The leader writes the pass within a second, and gateways look at their waiting players as often.
      await game.wait(PASS_MS);
      await game.awaitReturns();
    },
  };
}
