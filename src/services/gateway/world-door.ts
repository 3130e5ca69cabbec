// Enforces maintenance and the lowest version at a gateway, and tells each client what its player should know.
//
// `gateway.ts` has one, and `player-session.ts` asks it at each log-in. It reads the door from the gateway's sanctions.
// 1. A client hears of a change before the gateway acts on it.
// 2. No player's call asks here, and no timer runs while nothing is planned.
// 3. Waiting clients ask again at spread times. So they return at a pace that the gateway can take.
import type { Outcome } from '../../base/errors.ts';
import { serviceRequest } from '../../wire/calls/command.ts';
import { type Door, DOOR_PUSH, OPEN_DOOR, OWN_VERSION, type ShownSanction } from '../../wire/clients/door.ts';
import { formatPush } from '../../wire/clients/player.ts';
import {
  appealable,
  type CommonDoor,
  commonDoorOf,
  compareVersions,
  isPass,
  noteVersion,
  seenVersionsOf,
} from '../../wire/staff/door-calls.ts';
import { isInForce, type Sanction } from '../../wire/staff/sanction-calls.ts';
import { EVERYBODY, inForce } from '../../world/core/sanctions.ts';
import { Timers } from '../core/timers.ts';
import type { GatewayParts } from './gateway-parts.ts';
import { TokenBucket } from './token-bucket.ts';

const LOOK_EVERY_MS = 1_000;
/** Waiting clients ask again within a window that grows with their number: about 270 in a second, up to 12,000 clients. */
const WINDOW_MS = { min: 4_000, perLink: 5, max: 60_000 };
/** Multiples of it spread evenly between 0 and 1, however many there are. */
const GOLDEN = 0.618_033_988_75;
/** A client can name any version, and each report is an entry in all logs. */
const VERSION_REPORTS = { perSecond: 1 / 60, burst: 16, debtMax: 0 };
/** A reported version is in the gateway's list by then. A question about appeals is repeated as late. */
const AGAIN_MS = 10_000;
const OPEN_FRAME = frameOf(OPEN_DOOR, null);
const NONE: readonly Sanction[] = [];

/** A link that has tried to log in. */
export interface Visitor {
  /** The numbers of the game's version, if the client has sent one. */
  readonly version: string | undefined;
  /** Whether the client waits by itself after a refusal, and shows sanctions. */
  readonly readsDoor: boolean;
  /** Sends a frame that must not be dropped. */
  tellDoor(frame: string): void;
  /** Closes the link once its calls have their answers. It does nothing before the log-in. */
  sendOut(): void;
}

interface Told {
  /** It's 0 for a visitor who hasn't proven a player. */
  player: number;
  frame: string;
}

/** The gateway's knowledge of one visitor's ban and mute. */
interface Sanctioned {
  /** It changes with either sanction. */
  readonly mark: string;
  readonly untilMs: number;
  appeals: readonly { readonly kind: string; readonly number: number }[] | undefined;
  askAtMs: number;
}

export class WorldDoor {
  readonly #parts: Pick<GatewayParts, 'clock' | 'calls' | 'sanctions'>;
  readonly #timers: Timers;
  readonly #reports: TokenBucket;
  readonly #visitors = new Map<Visitor, Told>();
  readonly #sanctioned = new Map<Visitor, Sanctioned>();
  #reported = { version: '', atMs: -Infinity };
  /** The common door as all visitors have last been told. */
  #shown = JSON.stringify(commonDoorOf(NONE, 0));
  #refusals = 0;
  #isLooking = false;
  /** Hears of a connected player whose ban has reached its end. */
  onBanOver: (player: number) => void = () => {};

  constructor(parts: Pick<GatewayParts, 'clock' | 'calls' | 'sanctions'>) {
    this.#parts = parts;
    this.#timers = new Timers(parts.clock);
    this.#reports = new TokenBucket(VERSION_REPORTS, parts.clock.monotonicMs());
  }

  get common(): CommonDoor {
    return commonDoorOf(this.#rowsOf(EVERYBODY), this.#parts.clock.wallMs());
  }

  /** Returns why this visitor must stay out. `player` is 0 for a sign-up, and `undefined` while it's unknown. */
  refusalOf(visitor: Pick<Visitor, 'version'>, player: number | undefined, door = this.common): Door['refusal'] {
    const { lowestVersion, maintenance } = door;
    if (lowestVersion !== null && compareVersions(visitor.version ?? '-1', lowestVersion) < 0) return 'client-too-old';
    if (maintenance?.isOn !== true || player === undefined) return null;
    const nowMs = this.#parts.clock.wallMs();
    return this.#rowsOf(player).some((row) => isPass(row) && isInForce(row, nowMs)) ? null : 'maintenance';
  }

  /** Tells a visitor why they must stay out. Returns a sentence for clients that read no door, and the pause. */
  refuse(visitor: Visitor, player: number): { readonly detail: string; readonly retryAfterMs: number } {
    const door = this.#doorFor(visitor, player, this.common);
    const windowMs = Math.min(Math.max(this.#visitors.size * WINDOW_MS.perLink, WINDOW_MS.min), WINDOW_MS.max);
    const share = 0.5 + ((++this.#refusals * GOLDEN) % 1) / 2;
    // Only a corrected typo lets an old game in again.
    const retryAfterMs = Math.round(share * (door.refusal === 'maintenance' ? windowMs : WINDOW_MS.max));
    this.#visitors.set(visitor, { player, frame: frameOf(door, null) });
    visitor.tellDoor(frameOf(door, retryAfterMs));
    // A new gateway may not have read this player's pass yet.
    if (player > 0) this.#parts.sanctions.entered(player);
    return { detail: sentenceOf(door, this.#parts.clock.wallMs()), retryAfterMs };
  }

  /** Shows the door to a player who is about to get in. */
  admit(visitor: Visitor, player: number): void {
    this.#visitors.set(visitor, { player, frame: this.#visitors.get(visitor)?.frame ?? OPEN_FRAME });
    this.review(visitor);
  }

  left(visitor: Visitor): void {
    this.#visitors.delete(visitor);
    this.#sanctioned.delete(visitor);
  }

  /** Tells a visitor what has changed for them, and sends them out if they may no longer play. */
  review(visitor: Visitor, common: CommonDoor = this.common): void {
    const told = this.#visitors.get(visitor);
    if (told === undefined) return;
    const door = this.#doorFor(visitor, told.player, common);
    const frame = frameOf(door, null);
    // Most links then share one text.
    if (frame !== told.frame) visitor.tellDoor((told.frame = frame === OPEN_FRAME ? OPEN_FRAME : frame));
    if (door.refusal !== null) visitor.sendOut();
  }

  /** The visitor's player has appealed. */
  appealed(visitor: Visitor): void {
    this.#sanctioned.delete(visitor);
    this.review(visitor);
  }

  /** Call it when the gateway has learned of any sanction. */
  changed(): void {
    const { common } = this;
    const shown = JSON.stringify(common);
    if (shown !== this.#shown) {
      this.#shown = shown;
      for (const visitor of this.#visitors.keys()) this.review(visitor, common);
    }
    const { announcement, maintenance } = common;
    if (typeof announcement?.untilMs === 'number' || maintenance !== null) this.#lookSoon();
  }

  /** Lets the world know that a proven player has this version. The check of a new lowest version needs that. */
  saw(version: string | undefined): void {
    if (version === undefined || version === OWN_VERSION) return;
    if (seenVersionsOf(this.#rowsOf(EVERYBODY)).includes(version)) return;
    const nowMs = this.#parts.clock.monotonicMs();
    if (version === this.#reported.version && nowMs < this.#reported.atMs + AGAIN_MS) return;
    if (!this.#reports.tryTake(nowMs)) return;
    this.#reported = { version, atMs: nowMs };
    const call = this.#parts.calls.find(noteVersion.name);
    if (call === undefined || !this.#parts.calls.hasStock(call.name)) return;
    const body = serviceRequest('command', noteVersion, { version });
    this.#parts.calls.ask({ call, value: noteVersion.shape.value, body, settle: () => {} });
  }

  stop(): void {
    this.#timers.stop();
  }

  #rowsOf(player: number): readonly Sanction[] {
    return this.#parts.sanctions.list?.of(player) ?? NONE;
  }

  #doorFor(visitor: Visitor, player: number, common: CommonDoor): Door {
    const refusal = this.refusalOf(visitor, player, common);
    const own = player > 0 && visitor.readsDoor ? this.#rowsOf(player) : NONE;
    const [ban, mute] = [latest(own, 'ban', this.#parts.clock), latest(own, 'mute', this.#parts.clock)];
    const appeals = this.#follow(visitor, player, [ban, mute]);
    const shown = (row: Sanction | undefined): ShownSanction | null => {
      const number = appeals?.find(({ kind }) => kind === row?.kind)?.number ?? 0;
      return row === undefined ? null : { reason: row.reason, untilMs: row.untilMs, canAppeal: number > 0, number };
    };
    return { ...common, refusal, ban: shown(ban), mute: shown(mute) };
  }

  /** Watches for the end of a visitor's sanctions, and returns those that they can appeal, as far as that's known. */
  #follow(visitor: Visitor, player: number, found: readonly (Sanction | undefined)[]): Sanctioned['appeals'] {
    const rows = found.filter((row) => row !== undefined);
    if (rows.length === 0) return void this.#sanctioned.delete(visitor);
    const mark = rows.map(({ kind, atMs, change }) => `${kind} ${atMs} ${change}`).join();
    const known = this.#sanctioned.get(visitor);
    if (known?.mark === mark) return known.appeals;
    const untilMs = Math.min(...rows.map((row) => row.untilMs ?? Infinity));
    const sanctioned = { mark, untilMs, appeals: undefined, askAtMs: Infinity };
    this.#sanctioned.set(visitor, sanctioned);
    this.#askAboutAppeals(visitor, player, sanctioned);
    this.#lookSoon();
    return undefined;
  }

  /** Only the log of accounts knows appeals. A realm that is cut off from it couldn't take one either. */
  #askAboutAppeals(visitor: Visitor, player: number, sanctioned: Sanctioned): void {
    const { calls, clock } = this.#parts;
    const call = calls.find(appealable.name);
    sanctioned.askAtMs = Infinity;
    if (call === undefined || !calls.hasStock(call.name)) return;
    const settle = (outcome: Outcome<{ readonly list: NonNullable<Sanctioned['appeals']> }>): void => {
      if (outcome.kind !== 'done') return void (sanctioned.askAtMs = clock.monotonicMs() + AGAIN_MS);
      sanctioned.appeals = outcome.value.list;
      this.review(visitor);
    };
    calls.ask({ call, value: appealable.shape.value, body: serviceRequest('query', appealable, { player }), settle });
  }

  /** No change of the list marks the start of maintenance, or the end of an announcement, a pass or a sanction. */
  #lookSoon(): void {
    if (this.#isLooking) return;
    this.#isLooking = true;
    this.#timers.atNextTick(LOOK_EVERY_MS, () => {
      this.#isLooking = false;
      this.changed();
      this.#lookAtSanctioned();
      const { common } = this;
      // Only staff are logged in then. The others are reviewed when they ask again.
      if (common.maintenance?.isOn !== true) return;
      for (const [visitor, { player }] of this.#visitors)
        if (this.#rowsOf(player).some(isPass)) this.review(visitor, common);
    });
  }

  #lookAtSanctioned(): void {
    const { clock, sanctions } = this.#parts;
    for (const [visitor, sanctioned] of this.#sanctioned) {
      const player = this.#visitors.get(visitor)?.player ?? 0;
      if (sanctioned.untilMs <= clock.wallMs()) {
        this.review(visitor);
        if (!sanctions.isBanned(player)) this.onBanOver(player);
      } else if (sanctioned.askAtMs <= clock.monotonicMs()) this.#askAboutAppeals(visitor, player, sanctioned);
    }
    if (this.#sanctioned.size > 0) this.#lookSoon();
  }
}

/** A realm's own sanction may stand beside the world's. The player is free when the later one ends. */
function latest(own: readonly Sanction[], kind: 'ban' | 'mute', clock: GatewayParts['clock']): Sanction | undefined {
  const endOf = ({ untilMs }: Sanction): number => untilMs ?? Number.MAX_SAFE_INTEGER;
  return inForce(
    own.toSorted((one, other) => endOf(other) - endOf(one)),
    kind,
    clock.wallMs(),
  );
}

function frameOf(door: Door, retryAfterMs: number | null): string {
  return formatPush(DOOR_PUSH, JSON.stringify({ ...door, retryAfterMs }));
}

function sentenceOf({ refusal, maintenance, lowestVersion }: Door, nowMs: number): string {
  if (refusal !== 'maintenance' || maintenance === null) return `Update the game to version ${lowestVersion} or later`;
  const { text, expectedEndMs } = maintenance;
  const minutes = Math.ceil(((expectedEndMs ?? 0) - nowMs) / 60_000);
  return minutes > 0 ? `${text} (about ${minutes} min left)` : text;
}
