// Chance in the rules of features: the same on every copy, and nobody can work it out beforehand.
//
// `entry-contexts` hands it to calls, events and due work with their context. Each draw is a keyed hash of the entry's place
// and of how much was drawn in it. The key is the log's secret, which no player ever sees.
import { type ByteReader, ByteWriter, isEqual } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { KEY_BYTES, keyedHash } from '../../base/keyed-hash.ts';
import { type Shape, shape } from '../../wire/calls/call-shape.ts';
import { encodeCommand, OF_A_SERVICE } from '../../wire/calls/command.ts';
import { encodeWith, nothing, octets } from '../../wire/schema.ts';

/** A command that no feature can have: their names have a dot. */
export const NEW_SECRET = 'secret';
/** By the log's time. */
export const RENEWED_AFTER_MS = 86_400_000;
/** So far a draw of 53 bits spreads evenly. */
const RANGE_MAX: number = 2 ** 40;
/** Of the 64 bits of a hash, a number holds the upper 53. */
const LOW_BITS_KEPT = 21;

export interface Chance {
  /** A whole number from `min` to `max`, both included, at most 2^40 apart. */
  int(min: number, max: number): number;
  /** One of them, all alike. There must be one. */
  pick<Item>(items: readonly Item[]): Item;
}

/** The entry that draws. */
export interface DrawingEntry {
  readonly index: number;
  readonly timeMs: number;
  /** Of its log. */
  readonly secret: Uint8Array | undefined;
}

/** A seed's name may hold a call's arguments. A longer one is hashed once, and not for each draw. */
const NAME_MAX = 512;
/** Tests, and tools that replay, give their logs no secret. */
const NO_SECRET: Uint8Array = new Uint8Array(KEY_BYTES);

/** Work that may run several times, or in several logs, draws the same numbers from the same seed. */
export interface Seed {
  /** Every log that may run the work has this secret. */
  readonly secret: Uint8Array | undefined;
  /** No other work has this name. */
  readonly name: string;
  /** Hears of each draw, also of one that is undone later. */
  readonly onDraw?: (() => void) | undefined;
}

/** Gets a draw of 53 bits, and returns the one that counts. */
type Replacement = (drawn: number) => number;
let replacement: Replacement | undefined;

/** Only `simulate` replaces draws. Returns the previous replacement, which the caller must restore. */
export function replaceDraws(next: Replacement | undefined): Replacement | undefined {
  const previous = replacement;
  replacement = next;
  return previous;
}

export class EntryChance implements Chance {
  #entry: DrawingEntry & Pick<Seed, 'onDraw'>;
  #scope: string;
  /** How often it was asked. Who undoes what has drawn sets it back, as if that had never been. */
  drawn = 0;

  /** `scope`: features of one entry that can't meet draw apart. */
  constructor(entry: DrawingEntry, scope: string) {
    this.#entry = entry;
    this.#scope = scope;
  }

  /** Runs work whose draws depend on the seed alone. The entry's own draws continue afterwards. */
  seeded<Result>({ secret, name, onDraw }: Seed, work: () => Result): Result {
    const [entry, scope, drawn] = [this.#entry, this.#scope, this.drawn];
    [this.#entry, this.#scope, this.drawn] = [{ index: 0, timeMs: 0, secret, onDraw }, name, 0];
    try {
      return work();
    } finally {
      [this.#entry, this.#scope, this.drawn] = [entry, scope, drawn];
    }
  }

  int(min: number, max: number): number {
    const range = max - min + 1;
    if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max) || range < 1 || range > RANGE_MAX) {
      throw new InvalidInputError(
        `chance between ${min} and ${max}: give two whole numbers, the lower one first, at most 2^40 apart`,
      );
    }
    const drawn = this.#draw();
    return min + ((replacement?.(drawn) ?? drawn) % range);
  }

  pick<Item>(items: readonly Item[]): Item {
    if (items.length === 0)
      throw new InvalidInputError('there is nothing to pick from: look whether the list is empty first');
    return items[this.int(0, items.length - 1)] as Item;
  }

  /** 53 bits. */
  #draw(): number {
    const { index, timeMs, secret = NO_SECRET, onDraw } = this.#entry;
    onDraw?.();
    if (this.#scope.length > NAME_MAX) {
      const digest = keyedHash(secret, new ByteWriter().text(this.#scope).finish());
      this.#scope = `digest ${digest.high} ${digest.low}`;
    }
    const message = new ByteWriter()
      .varint(index)
      .varint(timeMs)
      .varint(this.drawn++)
      .text(this.#scope)
      .finish();
    const { high, low } = keyedHash(secret, message);
    return high * 2 ** LOW_BITS_KEPT + (low >>> (32 - LOW_BITS_KEPT));
  }
}

// The secret of a log, out of which its chance is drawn: the leader brings it, every copy has it. A log without a feature
// that draws has none, and is saved as it always was. Each day the leader brings another one, so that who reads an old
// backup foresees nothing of tomorrow.

export const newSecret: Shape<Uint8Array, null, never> = shape(octets(KEY_BYTES), nothing, []);

export interface LogSecret {
  readonly bytes: Uint8Array;
  /** When it became the log's. */
  readonly sinceMs: number;
}

/** What a leader proposes while a log needs a secret: the same command until it is applied. */
export class SecretOffer {
  readonly #entropy: ((count: number) => Uint8Array) | undefined;
  #offered: Uint8Array | undefined;

  constructor(entropy: ((count: number) => Uint8Array) | undefined) {
    this.#entropy = entropy;
  }

  /** Whether anybody brings secrets here; tools that replay a log do not. */
  get isMade(): boolean {
    return this.#entropy !== undefined;
  }

  /** The command for a log whose time is `nowMs`; `undefined` while the secret that it has will do. */
  commandFor(secret: LogSecret | undefined, nowMs: number): Uint8Array | undefined {
    if (secret !== undefined && nowMs - secret.sinceMs < RENEWED_AFTER_MS) return undefined;
    // One that is in force may be a day old, and must not be offered again.
    if (secret !== undefined && this.#offered !== undefined && isEqual(secret.bytes, this.#offered))
      this.#offered = undefined;
    this.#offered ??= this.#entropy?.(KEY_BYTES);
    return (
      this.#offered &&
      encodeCommand({ ...OF_A_SERVICE, call: NEW_SECRET, args: encodeWith(newSecret.args, this.#offered) })
    );
  }
}

export function saveSecret(writer: ByteWriter, { bytes, sinceMs }: LogSecret): void {
  writer.raw(bytes).varint(sinceMs);
}

export function loadSecret(reader: ByteReader): LogSecret {
  return { bytes: reader.raw(KEY_BYTES), sinceMs: reader.varint() };
}
