// What is wrong at this node and an operator wants to know, each thing for as long as it lasts.
//
// `services/node` makes one and hands it to whatever runs there; `/v1/status` lists it, and the screen
// shows it. A trouble is a sentence that says what is wrong and, where it does not mend itself, what to do.
import type { TroubleStatus } from '../wire/status/status.ts';
import type { Clock } from './ports.ts';

/** Enough for every log and every other node of a large world; one more trouble counts the rest. */
const TROUBLES_MAX = 256;
const MORE = 'more troubles';
/** No log waits longer before it repeats failed work. The limit matters only if this node's clock is wrong. */
const FOLLOW_UP_MS_MAX = 75_000;
/** Stands in for a rule's message, which may hold players' data. */
export const HIDDEN_MESSAGE = '`bluemarble status` shows the message';

interface OpenTrouble {
  text: string;
  publicText: string;
  times: number;
  readonly sinceMs: number;
  /** If the trouble ends before `untilMs`, this text replaces it until then. */
  followUp?: { readonly text: string; readonly untilMs: number };
  /** The trouble has ended, and only its follow-up is listed. */
  hasEnded?: boolean;
}

export class Troubles {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** By what they are about, the oldest first. */
  readonly #standing = new Map<string, OpenTrouble>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** `about` is its name: the same one reported again is counted, and has the newer text. */
  report(about: string, text: string, publicText: string = text): void {
    const known = this.#standing.get(about);
    if (known !== undefined) {
      known.text = text;
      known.publicText = publicText;
      known.times += 1;
      known.hasEnded = false;
    } else if (this.#standing.size < TROUBLES_MAX || about === MORE) {
      this.#standing.set(about, { text, publicText, times: 1, sinceMs: this.#clock.monotonicMs() });
    } else {
      this.report(
        MORE,
        `this node has more than ${TROUBLES_MAX} troubles, and lists only the first. The latest is: ${publicText}`,
      );
    }
  }

  /** If this trouble ends within `forMs`, it stays for the rest of that time with this text. */
  setFollowUp(about: string, text: string, forMs: number): void {
    const known = this.#standing.get(about);
    if (known === undefined) return;
    const restMs = Math.min(forMs, FOLLOW_UP_MS_MAX);
    known.followUp = { text, untilMs: Math.max(known.followUp?.untilMs ?? 0, this.#clock.monotonicMs() + restMs) };
  }

  /** Lists the follow-up of a trouble that this process hasn't seen. */
  resumeFollowUp(about: string, text: string, forMs: number): void {
    if (this.#standing.has(about)) return;
    this.report(about, text);
    this.setFollowUp(about, text, forMs);
    this.end(about);
  }

  /** It is over, if it was there. */
  end(about: string): void {
    const known = this.#standing.get(about);
    if (known?.followUp !== undefined && this.#clock.monotonicMs() < known.followUp.untilMs) {
      known.text = known.publicText = known.followUp.text;
      known.hasEnded = true;
      return;
    }
    this.#standing.delete(about);
    if (this.#standing.size < TROUBLES_MAX) this.#standing.delete(MORE);
  }

  /** Ends each trouble that `isOver` picks. */
  endAll(isOver: (about: string, text: string) => boolean): void {
    for (const [about, { text }] of this.#standing) if (isOver(about, text)) this.end(about);
  }

  /** A trouble has `publicText` if callers without a key must get another text. */
  list(): readonly TroubleStatus[] {
    for (const [about, { hasEnded }] of this.#standing) if (hasEnded === true) this.end(about);
    const nowMs = this.#clock.monotonicMs();
    return [...this.#standing].map(([about, { text, publicText, times, sinceMs }]) => {
      return {
        about,
        text,
        times,
        lastsMs: nowMs - sinceMs,
        ...(publicText !== text && { publicText }),
      };
    });
  }
}

// What `status` says of a copy whose disk was rolled back. It stands until the process ends, also when the copy
// has everything again: a disk that loses what it has confirmed, or a snapshot that was put back, is the operator's to mend.

/** `from`: how far the log had reached, as far as others remember; `to`: what was found at the start. */
export function wentBackText(
  name: string,
  { from, to }: { readonly from: number; readonly to: number },
  isTrailing: boolean,
): string {
  const lost = from > to ? `lost entries ${to + 1} to ${from}` : 'forgot how it had voted';
  const now = isTrailing
    ? "is copying what it lacks from other nodes. Don't restore or stop another node meanwhile"
    : 'has everything again';
  return `${name}: this node ${lost}, and ${now}. Somebody restored an old snapshot, or the disk lost writes`;
}

/** Describes committed entries that this node had, and that its group has replaced with others. */
export function lostCommitsText(group: string, upTo: number): string {
  return (
    `${group} has lost confirmed writes that this node had, up to entry ${upTo}. ` +
    "Another member's disk forgot them while this node was away, or an operator accepted their loss. " +
    'See "A group lost confirmed writes" in docs/operate/runbook.md'
  );
}
