// Keeps a late try of a log-in from undoing what its player did afterwards.
//
// `proofs.ts` calls it. A gateway or a client repeats a log-in during a failover, and the first try may arrive last.
// 1. A log-in may be late if it changes a known device, or makes a player for a service that was just unlinked.
// 2. The log refuses it, and names that doubt. A gateway confirms the doubt only if the same link asks again.
// 3. A confirmation works once, and only while the device or the unlink is still the same.
import { EMAIL_ISSUER } from '../wire/accounts/email.ts';
import { isRevised } from '../world/core/revision.ts';
import type { InLog } from './account-characters.ts';
import { findNote, noteKey, type Notes } from './account-notes.ts';
import type { Identity } from './identity-bans.ts';

/** The log remembers an unlink for this long. Links between nodes give up on a message far sooner. */
export const LATE_LOG_IN_MS = 600_000;

interface Device {
  readonly device: string;
  readonly key: string;
}

interface KnownDevice extends Device {
  readonly number: number;
  readonly player: number;
  readonly keyNumber: number;
  readonly isEnded: boolean;
}

interface LogIns extends Notes, InLog {
  readonly devices: { by(column: 'device', device: string): readonly KnownDevice[] };
}

/** A log-in has a player, or else the service that is about to make one. */
export interface TriedLogIn {
  readonly who: number | Identity;
  readonly device: Device | null;
}

/** Call it for each identity that leaves a player. */
export function noteUnlink({ barred, now, here }: Notes & InLog, player: number, identity: Identity): void {
  if (identity.issuer === EMAIL_ISSUER || !isRevised(here, 'late-log-ins')) return;
  barred.put({ hash: noteKey('late-log-in', identity), player, checkAtMs: now + LATE_LOG_IN_MS });
}

/** Returns the doubt that stops this log-in, or `undefined` if it may run. It uses a confirmation up. */
export function openDoubtOf(state: LogIns, tried: TriedLogIn): string | undefined {
  const doubt = isRevised(state.here, 'late-log-ins') ? doubtOf(state, tried) : undefined;
  if (doubt === undefined || findNote(state, confirmationKey(doubt)) === undefined) return doubt;
  state.barred.delete(confirmationKey(doubt));
  return undefined;
}

/** Whether an earlier try of this log-in has stored the device, and nothing has changed it since. */
export function isAsStored(known: KnownDevice | undefined, { who, device }: TriedLogIn): boolean {
  return known?.player === who && known.key === device?.key && known.keyNumber === 1 && !known.isEnded;
}

export function confirmDoubt({ barred, now }: Notes, doubt: string): void {
  // Any other text is no doubt of this log's.
  if (!/^[1-9]\d{0,9} /.test(doubt)) return;
  const player = Number.parseInt(doubt);
  barred.put({ hash: confirmationKey(doubt), player, checkAtMs: now + LATE_LOG_IN_MS });
}

/** A doubt has the player, the time of the unlink and the state of the device's row. No later doubt is the same. */
function doubtOf(state: LogIns, { who, device }: TriedLogIn): string | undefined {
  const unlink = typeof who === 'number' ? undefined : findNote(state, noteKey('late-log-in', who));
  const [known] = device === null ? [] : state.devices.by('device', device.device);
  const changed = isAsStored(known, { who, device }) ? undefined : known;
  const player = unlink?.player ?? changed?.player;
  const row = changed === undefined ? [] : [changed.number, changed.keyNumber, Number(changed.isEnded)];
  return player === undefined ? undefined : [player, unlink?.checkAtMs ?? 0, ...row].join(' ');
}

/** No identity has an empty issuer, so this is never the key of an unlink. */
function confirmationKey(doubt: string): string {
  return noteKey('late-log-in', { issuer: '', subject: doubt });
}
