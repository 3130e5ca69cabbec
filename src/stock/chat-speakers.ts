// Tracks the players who spoke in a region recently, and when each may speak again.
//
// `chat.ts` checks here before it accepts a message. Players are ordered by their last message, and that order is
// saved. Invariant: the undo log restores that order exactly, so a rolled-back message leaves the same bytes as none.
import type { ByteReader, ByteWriter } from '../base/bytes.ts';
import { CowMap } from '../base/cow-map.ts';
import { earlyMs, type Pace, paidAfter } from '../base/pace.ts';
import { loadedInSlices, type Loading, savedMap, type Slices } from '../base/slices.ts';
import type { Undoable, UndoLog } from '../world/tables/undo-log.ts';

/** At this limit, no new player may speak until some speakers have gone quiet. */
const SPEAKERS_MAX = 100_000;

interface Speaker {
  /** The player's rate limit has fully recovered at this time. See `base/pace`. */
  readonly paidAtMs: number;
  /** Rises with each message. It isn't saved, and only sorts players back into place. */
  readonly turn: number;
}

type Entry = readonly [player: number, speaker: Speaker];

export class Speakers {
  readonly #pace: Pace;
  readonly #undoLog: UndoLog;
  #speakers = new CowMap<number, Speaker>();
  #turns = 0;
  /** Rebuilds the map, because a map can't insert in the middle. This runs only after an exception. */
  readonly #undoable: Undoable = {
    undo: (player, removed) => {
      const others = [...this.#speakers].filter(([each]) => each !== player);
      const entries = [...others, ...(removed as readonly Entry[])].sort(([, a], [, b]) => a.turn - b.turn);
      this.#speakers = new CowMap();
      for (const [each, speaker] of entries) this.#speakers.set(each, speaker);
    },
  };

  constructor(pace: Pace, undoLog: UndoLog) {
    this.#pace = pace;
    this.#undoLog = undoLog;
  }

  /** Counts a message, unless the player is too fast. Either way, it forgets players whose limit has recovered. */
  maySpeak(player: number, nowMs: number): boolean {
    const speakers = this.#speakers;
    const before = speakers.get(player);
    const removed: Entry[] = before === undefined ? [] : [[player, before]];
    this.#undoLog.begin(this.#undoable, player, removed);
    for (const [each, speaker] of speakers) {
      if (speaker.paidAtMs > nowMs) break;
      if (each !== player) removed.push([each, speaker]);
      speakers.delete(each);
    }
    const paidAtMs = speakers.get(player)?.paidAtMs;
    const hasRoom = paidAtMs !== undefined || speakers.size < SPEAKERS_MAX;
    const isAllowed = hasRoom && earlyMs(this.#pace, paidAtMs ?? 0, nowMs) <= 0;
    if (isAllowed) {
      speakers.delete(player);
      this.#append(player, paidAfter(this.#pace, paidAtMs ?? 0, nowMs));
    }
    this.#undoLog.end();
    return isAllowed;
  }

  /** Appends the speakers to `writer`. */
  slices(writer: ByteWriter): Slices {
    return savedMap(
      writer,
      this.#speakers,
      (each, [player, { paidAtMs }]) => void each.varint(player).varint(paidAtMs),
    );
  }

  *load(reader: ByteReader): Loading<undefined> {
    yield* loadedInSlices(reader, reader.varint(), () => this.#append(reader.varint(), reader.varint()));
    return undefined;
  }

  #append(player: number, paidAtMs: number): void {
    this.#turns += 1;
    this.#speakers.set(player, { paidAtMs, turn: this.#turns });
  }
}
