// Carries sign-outs across a restore, so that a stolen token or device doesn't work again.
//
// `host/backup` reads them from the newest states of the accounts' log, and appends entries to its cut.
// It does so even if passwords and bans go back (`later-access.ts`), because a sign-out locks no owner out.
import type { Entry } from '../../protocols/state-machine.ts';
import { isOfKind } from '../../system/account-notes.ts';
import { signOutMsIn } from '../../system/last-sign-outs.ts';
import { moderation } from '../../system/moderation.ts';
import { proofs, proofsOf } from '../../system/proofs.ts';
import { sessions } from '../../system/sessions.ts';
import { serviceQuery, serviceValue } from '../../wire/calls/command.ts';
import { isTombstone, type Sanction } from '../../wire/staff/sanction-calls.ts';
import type { Feature } from '../../world/core/feature.ts';
import { EVERYBODY } from '../../world/core/sanctions.ts';
import { AddedEntries, type PastLog, rowsIn } from './past-log.ts';

const PROOFS_OF = { name: `${proofs.name}.of`, shape: proofsOf };
const by = 'restore';

interface Device {
  readonly number: number;
  readonly player: number;
  readonly device: string;
  readonly isEnded: boolean;
}

interface Note {
  readonly hash: string;
  readonly player: number;
  readonly checkAtMs: number;
}

export class LaterSignOuts {
  /** The last time at which a session of each player was ended. */
  readonly #endedAtMs = new Map<number, number>();
  readonly #devices: Device[] = [];
  /** Unlike ended sessions, these outlast a day. */
  readonly #notes: Note[] = [];

  /** Call it with the newest state of each timeline. */
  note(newest: PastLog): void {
    for (const sanction of rowsIn<Sanction>(newest, `${moderation.name}.list`)) {
      const { kind, player, atMs } = sanction;
      if ((kind === 'signed-out' || kind === 'ended') && !isTombstone(sanction))
        this.#endedAtMs.set(player, Math.max(atMs, this.#endedAtMs.get(player) ?? 0));
    }
    for (const device of rowsIn<Device>(newest, `${proofs.name}.devices`))
      if (device.isEnded) this.#devices.push(device);
    for (const note of rowsIn<Note>(newest, `${proofs.name}.barred`))
      if (isOfKind(note, 'signed-out')) this.#notes.push(note);
  }

  /** Signs out the players whose sessions have ended after `cutMs`, and those with a device that has ended since. */
  repeat(
    log: PastLog,
    cutMs: number,
    nowMs: number,
  ): { readonly entries: readonly Entry[]; readonly players: readonly number[] } {
    const [added, timeMs] = [new AddedEntries(log), Math.max(nowMs, log.end.timeMs)];
    const players = new Set(this.#devices.filter((device) => mustEnd(device, log)).map(({ player }) => player));
    for (const player of players) added.add(proofs as Feature, 'signOut', { player, by }, timeMs);
    for (const [player, atMs] of this.#endedAtMs) {
      if (atMs <= cutMs || players.has(player)) continue;
      if (player === EVERYBODY) added.add(sessions as Feature, 'endAll', { by }, timeMs);
      else if (added.add(moderation as Feature, 'signOut', { player, by }, timeMs) === undefined) players.add(player);
    }
    for (const note of this.#notes) {
      const atMs = signOutMsIn(note);
      if (atMs > cutMs) added.add(proofs as Feature, 'repeatSignOut', { player: note.player, atMs }, timeMs);
    }
    return { entries: added.entries, players: [...players] };
  }
}

/** A guest's first password ends their devices too. If that password has gone back, the device is their only way in. */
function mustEnd({ number, player, device }: Device, { machine, end }: PastLog): boolean {
  const ways = serviceValue(
    PROOFS_OF,
    machine.machine.query(serviceQuery(PROOFS_OF, { player }), end.index, end.timeMs),
  );
  const isOpen = ways?.devices.some((each) => each.number === number && each.device === device) === true;
  return isOpen && (ways.hasPassword || ways.identities.length > 0);
}
