// What happened in the world of late: elections, promotions, kills and cuts, which pages draw as a time line; trades and messages.
//
// `page-broadcaster.ts` has one. Bounded: the oldest are forgotten.
import { InvalidInputError } from '../../base/errors.ts';
import { chatMessage } from '../../wire/calls/regional-calls.ts';
import type { PlayerNotice } from '../../wire/page/share.ts';
import type { ChatLine, PlayerActions, Happening, HappeningKind } from '../../wire/page/watch.ts';
import type { NodeCondition, NodeView } from '../../wire/status/world-view.ts';
import { setBounded } from '../status/agreement.ts';
import type { ProcessEvent } from '../supervisor/node-process.ts';

const KEPT_MAX = 200;
const OF_NODES = {
  waiting: 'stopped',
  ready: 'back',
  restarting: 'failed',
  failed: 'failed',
  killed: 'killed',
  paused: 'stopped',
  resumed: 'back',
  ended: 'killed',
} as const satisfies Record<ProcessEvent['kind'], HappeningKind>;

/** What it is to a time line that this happened to a node. */
export function kindOf(event: ProcessEvent['kind']): HappeningKind {
  return OF_NODES[event];
}

const BY_CONDITION: Readonly<Partial<Record<NodeCondition, readonly [HappeningKind, string]>>> = {
  up: ['back', 'is up'],
  paused: ['stopped', 'is stopped'],
  restarting: ['failed', 'ended and is coming back'],
  down: ['killed', 'is down'],
  failed: ['failed', "can't run"],
  away: ['failed', "is unreachable: the supervisor of its machine doesn't answer"],
};

/** What happened to nodes of other machines, whose supervisors report it there: as far as two looks differ. */
export function happenedElsewhere(
  before: readonly NodeView[],
  now: readonly NodeView[],
  here: readonly string[],
): readonly (readonly [HappeningKind, string])[] {
  return now.flatMap(({ name, condition }) => {
    const former = before.find((node) => node.name === name)?.condition;
    const reported = BY_CONDITION[condition];
    if (former === undefined || former === condition || reported === undefined || here.includes(name)) return [];
    // Who was slow to answer was there all the time.
    return condition === 'up' && former === 'silent' ? [] : [[reported[0], `${name} ${reported[1]}`] as const];
  });
}

export class Happenings {
  readonly #kept: Happening[] = [];
  #count = 0;

  /** Oldest first. */
  get list(): readonly Happening[] {
    return this.#kept;
  }

  add(kind: HappeningKind, text: string, atMs: number): void {
    this.#count += 1;
    this.#kept.push({ number: this.#count, atMs, kind, text });
    if (this.#kept.length > KEPT_MAX) this.#kept.shift();
  }
}

// Recent trades and chat messages, out of the pushes to players: as many as the dashboard can show. It knows the stock features'
// pushes; anybody else's are for the player alone.

const TRADES_MAX = 32;
const SAID_MAX = 3;
/** Offers that somebody may yet accept; the oldest are forgotten. */
const OFFERS_MAX = 4_096;

export class RecentActions {
  readonly #regionNamed: (number: number) => string | undefined;
  /** To whom each was made. */
  readonly #offers = new Map<number, number>();
  #trades: [from: number, to: number][] = [];
  #said: ChatLine[] = [];
  #others = 0;

  constructor(regionNamed: (number: number) => string | undefined) {
    this.#regionNamed = regionNamed;
  }

  note(notice: PlayerNotice): void {
    const { player, push } = notice;
    if (push === 'chat') return this.#heard(notice);
    if (!push.startsWith('trade.')) return;
    const { from, to, offer, result } = fieldsOf(notice);
    if (push === 'trade.received' && isId(from)) this.#traded(from, player);
    else if (push === 'trade.offered' && isId(offer) && isId(to)) this.#offered(offer, to);
    else if (push === 'trade.settled' && isId(offer)) {
      const taker = this.#offers.get(offer);
      this.#offers.delete(offer);
      if (result === 'accepted' && taker !== undefined) this.#traded(player, taker);
    }
  }

  /** What gathered since the last time; `undefined` for nothing. */
  take(): PlayerActions | undefined {
    if (this.#trades.length + this.#said.length + this.#others === 0) return undefined;
    const deeds: PlayerActions = { kind: 'deeds', trades: this.#trades, said: this.#said, others: this.#others };
    this.#trades = [];
    this.#said = [];
    this.#others = 0;
    return deeds;
  }

  #traded(from: number, to: number): void {
    if (this.#trades.length < TRADES_MAX) this.#trades.push([from, to]);
    else this.#others += 1;
  }

  #offered(offer: number, to: number): void {
    setBounded(this.#offers, offer, to, OFFERS_MAX);
  }

  /** A message to the whole world reaches each region, and is shown where it was sent. */
  #heard(notice: PlayerNotice): void {
    try {
      const { player, region, text } = chatMessage.parse(fieldsOf(notice), 'chat');
      if (region !== this.#regionNamed(notice.region)) return;
      if (this.#said.length < SAID_MAX) this.#said.push({ player, region: notice.region, text });
      else this.#others += 1;
    } catch (cause) {
      // Of a studio's own chat: its words are not known here.
      if (!(cause instanceof InvalidInputError)) throw cause;
    }
  }
}

function fieldsOf({ value }: PlayerNotice): Readonly<Record<string, unknown>> {
  const given: unknown = JSON.parse(value);
  return typeof given === 'object' && given !== null ? { ...given } : {};
}

function isId(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value) && value > 0;
}
