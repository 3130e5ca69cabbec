// Every call of the residents as one history: asked before it is sent, answered when the answer is there.
//
// `residents.ts` has each call noted here; `run.ts` adds what else a judge must know. It judges nothing:
// `verify/regional` does, by these lines alone, which docs/reference/histories.md describes. A reading names messages
// by numbers: in a region's channel each is told whole where it is shown for the first time.
// Bounded by what residents say and are shown.
import type { Client, Entered, ValueOf } from '../client/index.ts';
import type { Note } from '../crowd/player.ts';
import { CHAT_HISTORY_MAX, type ChatMessage, type Job } from '../wire/calls/regional-calls.ts';
import type { LostPlaces } from './promotions.ts';
import type { Entry, Recorder } from './recorder.ts';

export const CHANNELS = ['region', 'world'] as const;
/** Those that come to show the same in all regions. */
const SHARED: readonly string[] = ['world'];
const BOOK = 'regions';

/** A place in a region's log, as a reader may ask for it. */
export interface LogPosition {
  readonly epoch: number;
  readonly order: number;
}

/** What of an answer is written down, beside its place. */
type Written = {
  readonly [
    Name in `chat.${'say' | 'history'}` | `crafting.${'gather' | 'start' | 'collect' | 'mine'}` | 'holdings.mine'
  ]: (value: ValueOf<Name>, known: KnownMessages) => object;
} & { readonly enter: (entered: Entered) => object };

export class RegionBook {
  readonly #recorder: Recorder;
  readonly #known = new Map<string, KnownMessages>();
  readonly #latest = new Map<string, LogPosition>();

  constructor(
    recorder: Recorder,
    regions: readonly string[],
    o: { readonly hasChat: boolean; readonly hasCrafting: boolean },
  ) {
    this.#recorder = recorder;
    const [channels, shared] = o.hasChat ? [CHANNELS, SHARED] : [[], []];
    const workshops = o.hasCrafting ? {} : { workshops: false };
    recorder.begin(BOOK, { regions, channels, shared, remembered: CHAT_HISTORY_MAX, ...workshops });
  }

  /** Of one player, before they link up: a gateway knows what was done and seen over its own link. */
  noteOf(client: Client): Note {
    let links = 0;
    client.onState((state) => {
      if (state === 'ready') links += 1;
    });
    return ({ player, call, args, region, ack: level, bound }) => {
      const written = WRITTEN[call];
      if (written === undefined) return () => {};
      // Fields without a value are none in JSON.
      const value = { ...(args as object | null), level, bound };
      const entry: Entry = { book: BOOK, f: call, value, ...(region === undefined ? {} : { key: region }) };
      const channel = keyOf(region ?? '', (args as { readonly channel?: string } | null)?.channel ?? '');
      const answered = this.#recorder.asks(String(player), entry, {
        read: ({ value: answer, epoch }) => ({ ...written(answer, this.#knownIn(channel)), epoch, link: links }),
      });
      return (outcome) => {
        answered(outcome);
        if (call === 'chat.say' && outcome.kind === 'done') this.#notify(channel, outcome);
      };
    };
  }

  /** The message of the channel that was acknowledged last, by its place; everybody may know of it. */
  latest(region: string, channel: string): LogPosition | undefined {
    return this.#latest.get(keyOf(region, channel));
  }

  /** From now on everything is whole, and nobody changes anything. */
  noteWhole(): void {
    this.#recorder.observe(BOOK, 'whole', [{ value: true }]);
  }

  /** What promotions cost, and how many players stand in all regions together in the end. */
  finish(lost: readonly LostPlaces[], players: number): void {
    this.#recorder.observe(BOOK, 'lost', lost);
    this.#recorder.observe(BOOK, 'standing', [{ value: { players } }]);
  }

  #notify(channel: string, { order, epoch }: { readonly order?: number; readonly epoch?: number }): void {
    if (order !== undefined && epoch !== undefined) this.#latest.set(channel, { order, epoch });
  }

  #knownIn(channel: string): KnownMessages {
    const known = this.#known.get(channel) ?? new KnownMessages();
    this.#known.set(channel, known);
    return known;
  }
}

const DESCRIBED: Written = {
  enter: (entered) => entered,
  'chat.say': ({ number }) => ({ number }),
  'chat.history': (messages, known) => known.written(messages),
  'crafting.gather': ({ count }) => ({ count }),
  'crafting.start': jobOf,
  'crafting.collect': jobOf,
  'crafting.mine': ({ materials, jobs }) => ({ materials, jobs: jobs.map(jobOf) }),
  'holdings.mine': ({ gold, items }) => ({ gold, items: items.map(({ id }) => id) }),
};

const WRITTEN = DESCRIBED as Readonly<Record<string, ((value: unknown, known: KnownMessages) => object) | undefined>>;

/** The messages that readings of one channel have shown, numbered from 1 in the order of the first. */
class KnownMessages {
  readonly #numbers = new Map<string, number>();

  /** Those that are shown for the first time, whole, and the numbers of all: ranges, both ends included. */
  written(messages: readonly ChatMessage[]): object {
    const first: unknown[] = [];
    const shown: [from: number, to: number][] = [];
    for (const { region, number, timeMs, text } of messages) {
      const message = [region, number, timeMs, text];
      const identity = JSON.stringify(message);
      const known = this.#numbers.get(identity) ?? this.#numbers.size + 1;
      if (known > this.#numbers.size) first.push(message);
      this.#numbers.set(identity, known);
      const range = shown.at(-1);
      if (range !== undefined && range[1] === known - 1) range[1] = known;
      else shown.push([known, known]);
    }
    return { first, shown };
  }
}

function jobOf({ job, state, item, made }: Job): object {
  return { job, state, item, made };
}

function keyOf(region: string, channel: string): string {
  return `${region} ${channel}`;
}
