// Has every log of the world blank what erased players wrote, in the order of the erasures.
//
// `group-outboxes.ts` opens one at the members of the log that keeps the erasures; its leader works. Groups have no way back, so that log
// remembers how far they are. A region says so itself: one that was restored to an earlier state is asked again. All are gone through again for a
// week: copies of features without one order may still bring something, and a node that was given its state hasn't heard of the erasure.
// Invariant: whoever dies, a log that isn't through is begun again, and rows that are blank stay as they are.
import type { Clock } from '../../runtime/ports.ts';
import { type RouteAnswer, type Route, ASK_DEADLINE_MS } from '../calls/route.ts';
import {
  decodeReply,
  encodeCommand,
  OF_A_SERVICE,
  serviceCommand,
  serviceQuery,
  serviceValue,
} from '../../wire/calls/command.ts';
import { STORE } from '../../wire/calls/levels.ts';
import { encodeWith } from '../../wire/schema.ts';
import { ERASE_PLAYER, erasePlayer, FIND_PERSONAL, findPersonal } from '../../wire/personal.ts';
import { erased, erasedUpTo, noteErased } from '../../system/erased.ts';
import { erasureAfter, erasures, erasuresStanding, logErased } from '../../system/erasures.ts';
import { moderation } from '../../system/moderation.ts';
import { forgetIdentities, proofs, proofsOf } from '../../system/proofs.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { LedLog, LogOutbox, Recording, Task } from '../core/dispatcher.ts';
import { type AskLog, eraseInLog } from './erase-in-log.ts';
import type { StepToDo } from '../../wire/calls/saga-calls.ts';
import { RESTORE } from '../../wire/staff/row-search.ts';
import { STAFF, staffSteps } from '../../wire/staff/staff-calls.ts';

const FIND = { name: FIND_PERSONAL, shape: findPersonal };
const STEPS = { name: `${STAFF}.steps`, shape: staffSteps };
const STANDING = { name: `${erasures.name}.standing`, shape: erasuresStanding };
const AFTER = { name: `${erasures.name}.after`, shape: erasureAfter };
const DONE = { name: `${erasures.name}.erased`, shape: logErased };
const UP_TO = { name: `${erased.name}.upTo`, shape: erasedUpTo };
const NOTE = { name: `${erased.name}.note`, shape: noteErased };
const FORGET = { name: `${proofs.name}.forgetIdentities`, shape: forgetIdentities };
const PROOFS = { name: `${proofs.name}.of`, shape: proofsOf };
/** This often, the leader asks a region whether it went back, and repeats the last week's erasures there. */
const LOOK_MS = 60_000;
/** So often erasures of the last week are repeated: in features without one order, and in logs. */
const STORE_AGAIN_MS = 3_600_000;
const LOG_AGAIN_MS = 43_200_000;

export interface ErasureOutboxOptions {
  readonly clock: Clock;
  readonly route: Pick<Route, 'ask'>;
  /** The numbers of all logs that may have something of players. */
  readonly groups: readonly number[];
  readonly regions: readonly number[];
  /** Returns the world's current features. */
  readonly features: () => readonly Feature[];
  /** Names the world's last accepted loss. A group may have lost its latest erasures then. */
  readonly lossId?: () => string | undefined;
}

interface Erasing extends Task {
  /** As the log of the erasures has it. */
  readonly upTo: number;
  /** What follows is to be gone through, up to `last`. */
  readonly from: number;
  readonly last: number;
  readonly lossId?: string | undefined;
}

/** A log, by the clock of this node. */
interface Looked {
  readonly atMs: number;
  readonly repeatedAtMs: number;
  isBusy: boolean;
}

interface Through {
  readonly log: number;
  readonly upTo: number;
  readonly isNews: boolean;
}

export class ErasureOutbox implements LogOutbox<Erasing, Through> {
  readonly log: LedLog;
  readonly pace = { everyMs: 1_000, readMs: 250, recordMs: 0 } as const;
  readonly #o: ErasureOutboxOptions;
  readonly #looked = new Map<number, Looked>();
  /** Each log has had last week's erasures again since this loss. */
  readonly #repeatedAfter = new Map<number, string | undefined>();

  constructor(log: LedLog, options: ErasureOutboxOptions) {
    this.log = log;
    this.#o = options;
  }

  begin(): void {
    this.#looked.clear();
  }

  next(): readonly Erasing[] {
    const { clock, groups, regions } = this.#o;
    // A world whose nodes are still being upgraded has no such feature.
    const standing = serviceValue(STANDING, this.log.read(serviceQuery(STANDING, {})));
    if (standing === undefined || standing.last === 0) return [];
    const [nowMs, lossId] = [clock.monotonicMs(), this.#o.lossId?.()];
    // The player is signed out here. Only then do others begin.
    const { upTo: signedOut = 0 } = standing.logs.find(({ log }) => log === this.log.number) ?? {};
    return [...groups, ...regions, STORE].flatMap((to): Erasing[] => {
      const { upTo = 0 } = standing.logs.find(({ log }) => log === to) ?? {};
      const last = to === this.log.number ? standing.last : signedOut;
      const looked = this.#looked.get(to) ?? { atMs: -Infinity, repeatedAtMs: nowMs, isBusy: false };
      this.#looked.set(to, looked);
      const isDue = nowMs - looked.repeatedAtMs >= (to === STORE ? STORE_AGAIN_MS : LOG_AGAIN_MS);
      const isRepeated = standing.recent < upTo && (isDue || this.#repeatedAfter.get(to) !== lossId);
      const isLookedAt = regions.includes(to) && nowMs - looked.atMs >= LOOK_MS;
      if (looked.isBusy || (upTo >= last && !isRepeated && !isLookedAt)) return [];
      this.#looked.set(to, {
        atMs: nowMs,
        repeatedAtMs: isRepeated || upTo < last ? nowMs : looked.repeatedAtMs,
        isBusy: true,
      });
      return [{ to, upTo, from: isRepeated || isLookedAt ? Math.min(standing.recent, upTo) : upTo, last, lossId }];
    });
  }

  send(task: Erasing, answered: (through: Through | undefined) => void): void {
    const { to: log, upTo: known } = task;
    void this.#bringUp(task).then((upTo) => {
      if (upTo === undefined) return answered(undefined);
      this.#free(log);
      this.#repeatedAfter.set(log, task.lossId);
      answered({ log, upTo, isNews: upTo !== known });
    });
  }

  /** A silent region may be in a restore, so the next look doesn't wait for its minute. */
  failed({ to }: Erasing): void {
    const looked = this.#looked.get(to);
    if (looked !== undefined) this.#looked.set(to, { ...looked, atMs: -Infinity, isBusy: false });
  }

  record(all: readonly Through[]): readonly Recording<Through>[] {
    return all
      .filter(({ isNews }) => isNews)
      .map((through) => ({
        command: serviceCommand(DONE, { log: through.log, upTo: through.upTo }),
        answers: [through],
      }));
  }

  #free(log: number): void {
    const looked = this.#looked.get(log);
    if (looked !== undefined) looked.isBusy = false;
  }

  /** Returns how far the log is then; `undefined` where it doesn't answer, or has more. */
  async #bringUp({ to, upTo: recorded, from, last }: Erasing): Promise<number | undefined> {
    const ask = this.#asking(to);
    const isRegion = this.#o.regions.includes(to);
    const known = isRegion ? await this.#upToOf(ask) : from;
    if (known === undefined) return undefined;
    // The region went back. Record that first, so that `player erasures` also waits for its restored files.
    if (isRegion && known < recorded) return known;
    let upTo = from;
    for (;;) {
      const next = serviceValue(AFTER, this.log.read(serviceQuery(AFTER, { after: upTo }))) ?? null;
      if (next === null || next.number > last) return upTo;
      if (this.#isRestoring(to)) return undefined;
      if (to === this.log.number && !(await this.#signOut(next.player, ask))) return undefined;
      if (to === this.log.number && !(await this.#forgetIdentities(next.player, ask))) return undefined;
      const isDone =
        to === STORE
          ? await this.#eraseMerged(next.player, ask)
          : await eraseInLog(next.player, ask, this.#o.features());
      if (!isDone) return undefined;
      upTo = next.number;
      if (isRegion && upTo > known && (await ask('command', serviceCommand(NOTE, { upTo }))) === undefined)
        return undefined;
    }
  }

  /** Returns whether rows from the past are on their way to this log. They may be older than the erasure. */
  #isRestoring(log: number): boolean {
    for (let after: number | undefined = 0; after !== undefined;) {
      const steps: readonly StepToDo[] = serviceValue(STEPS, this.log.read(serviceQuery(STEPS, { after }))) ?? [];
      if (steps.some(({ home, call }) => home === log && call.endsWith(`.${RESTORE}`))) return true;
      after = steps.at(-1)?.ticket;
    }
    return false;
  }

  /** Whoever has a token of the player would write on. */
  async #signOut(player: number, ask: AskLog): Promise<boolean> {
    const { args } = moderation.commands['signOut'] ?? {};
    const command =
      args &&
      encodeCommand({
        ...OF_A_SERVICE,
        call: `${moderation.name}.signOut`,
        args: encodeWith(args, { player, by: erasures.name }),
      });
    return command === undefined || (await ask('command', command)) !== undefined;
  }

  /** A ban must stay with the identities, which a deleted row wouldn't do. The notes about former ones go too. */
  async #forgetIdentities(player: number, ask: AskLog): Promise<boolean> {
    const known = await ask('query', serviceQuery(PROOFS, { player }));
    if (known === undefined) return false;
    const ways = serviceValue(PROOFS, known);
    if (ways === undefined || (ways.identities.length === 0 && !ways.hasPassword)) return true;
    const reply = await ask('command', serviceCommand(FORGET, { player }));
    return reply !== undefined && decodeReply(reply).kind === 'done';
  }

  async #upToOf(ask: AskLog): Promise<number | undefined> {
    const reply = await ask('query', serviceQuery(UP_TO, {}));
    return reply && serviceValue(UP_TO, reply)?.upTo;
  }

  async #eraseMerged(player: number, ask: AskLog): Promise<boolean> {
    const reply = await ask('query', serviceQuery(FIND, { player, from: null }));
    const features = reply && serviceValue(FIND, reply)?.features;
    if (features === undefined) return false;
    for (const name of features) {
      const command = encodeCommand({
        ...OF_A_SERVICE,
        call: `${name}.${ERASE_PLAYER}`,
        args: encodeWith(erasePlayer.args, { player }),
      });
      if ((await ask('command', command)) === undefined) return false;
    }
    return true;
  }

  #asking(group: number): AskLog {
    const { route } = this.#o;
    return (mode, body) =>
      new Promise((resolve) => {
        const answer = (said: RouteAnswer): void => resolve(said.kind === 'answered' ? said.reply : undefined);
        route.ask({ group, mode, body, deadlineMs: ASK_DEADLINE_MS, answer });
      });
  }
}
