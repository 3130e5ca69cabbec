// Carries passwords, identities and devices across a restore, so that a thief's way in doesn't work again.
//
// `later-access.ts` calls it. It compares each account at the cut with the newest state that has this account.
// Erased players stay as they are, because their repeated erasure must still find their data.
import { isEqual } from '../../base/bytes.ts';
import { isNote, isOfKind } from '../../system/account-notes.ts';
import { type Account, isKept } from '../../system/accounts.ts';
import { BAR_CHECK_MS, hashOf } from '../../system/identity-bans.ts';
import { type Desk, type LaterProofs, proofs, REPEATED_NOTES_MAX } from '../../system/proofs.ts';
import type { Table } from '../../world/tables/table.ts';
import { type PastLog, rowsIn, tableIn } from './past-log.ts';

const ACCOUNTS = 'accounts';
type RowOf<Name extends 'identities' | 'devices' | 'barred' | 'codes' | 'cautions'> = ReturnType<Desk[Name]['insert']>;

/** Reads the ways in from one state of the accounts' log. */
class StoredProofs {
  readonly #accounts: Table<Account> | undefined;
  readonly #identities: Table<RowOf<'identities'>> | undefined;
  readonly #devices: Table<RowOf<'devices'>> | undefined;
  readonly #notes: Table<RowOf<'barred'>> | undefined;
  readonly #codes: Table<RowOf<'codes'>> | undefined;
  readonly #cautions: Table<RowOf<'cautions'>> | undefined;

  constructor(log: PastLog) {
    this.#accounts = tableIn(log, ACCOUNTS);
    this.#identities = tableIn(log, `${proofs.name}.identities`);
    this.#devices = tableIn(log, `${proofs.name}.devices`);
    this.#notes = tableIn(log, `${proofs.name}.barred`);
    this.#codes = tableIn(log, `${proofs.name}.codes`);
    this.#cautions = tableIn(log, `${proofs.name}.cautions`);
  }

  /** Returns `undefined` without an account, and for the accounts of a studio's own feature. */
  of(player: number): LaterProofs | undefined {
    const account = this.#identities && this.#accounts?.get(player);
    if (account === undefined) return undefined;
    // A former address ends after a week. So it never gives way to the notes that a thief can pile up.
    const lasting = this.#notes?.by('player', player).filter((note) => !isOfKind(note, 'late-log-in')) ?? [];
    const notes = lasting.toSorted((a, b) => a.checkAtMs - b.checkAtMs);
    return {
      player,
      name: account.name,
      credential: account.credential,
      isKept: isKept(account),
      identities: this.#identities?.by('player', player) ?? [],
      devices: this.#devices?.by('player', player) ?? [],
      notes: notes.slice(0, REPEATED_NOTES_MAX),
      cautionEndsAtMs: this.#cautions?.get(player)?.endsAtMs ?? null,
    };
  }

  /** Returns the digest of the reset code from staff that works at this time. */
  codeOf(player: number, nowMs: number): string | undefined {
    const row = this.#codes?.get(player);
    return row !== undefined && row.endsAtMs > nowMs ? row.code : undefined;
  }
}

export interface ChangedProofs {
  readonly later: LaterProofs;
  /** It's `other` for identities, devices and codes, and `bars` for a banned player whose account the restore loses. */
  readonly change: 'password' | 'other' | 'bars';
}

export interface Comparison {
  /** The last states of the cut's timeline and of the later ones, the newest first. */
  readonly ends: readonly PastLog[];
  readonly erased: ReadonlySet<number>;
  readonly banned: readonly number[];
  readonly nowMs: number;
}

export function changedProofs(cut: PastLog, { ends, erased, banned, nowMs }: Comparison): readonly ChangedProofs[] {
  const [before, states] = [new StoredProofs(cut), ends.map((end) => new StoredProofs(end))];
  const newestOf = (player: number): readonly [LaterProofs, StoredProofs] | undefined => {
    for (const state of states) {
      const later = state.of(player);
      if (later !== undefined) return [later, state];
    }
    return undefined;
  };
  const changed: ChangedProofs[] = [];
  for (const { player } of rowsIn<Account>(cut, ACCOUNTS)) {
    const [former, [later, state] = []] = [before.of(player), newestOf(player)];
    if (former === undefined || later === undefined || erased.has(player)) continue;
    const code = before.codeOf(player, nowMs);
    const isCodeOver = code !== undefined && code !== state?.codeOf(player, nowMs);
    if (!isEqual(former.credential, later.credential)) changed.push({ later, change: 'password' });
    else if (isCodeOver || haveOtherWays(former, later, nowMs)) changed.push({ later, change: 'other' });
  }
  for (const player of banned) {
    const [later] = (before.of(player) === undefined ? newestOf(player) : undefined) ?? [];
    if (later !== undefined) changed.push({ later: onlyBars(later, nowMs), change: 'bars' });
  }
  return changed.filter(({ later, change }) => change !== 'bars' || later.notes.length > 0);
}

/** A new device or key is no reason: the player's game gets along without it. */
function haveOtherWays(former: LaterProofs, later: LaterProofs, nowMs: number): boolean {
  const identitiesOf = ({ identities }: LaterProofs): string => identities.map(hashOf).sort().join();
  const devicesOf = ({ devices }: LaterProofs): ReadonlySet<string> =>
    new Set(devices.filter(({ isEnded, endsAtMs }) => !isEnded && endsAtMs > nowMs).map(({ device }) => device));
  return identitiesOf(former) !== identitiesOf(later) || !devicesOf(former).isSubsetOf(devicesOf(later));
}

function onlyBars({ player, identities, notes }: LaterProofs, nowMs: number): LaterProofs {
  const linked = identities.map((identity) => ({ hash: hashOf(identity), checkAtMs: nowMs + BAR_CHECK_MS }));
  return {
    player,
    name: `#${player}`,
    credential: new Uint8Array(0),
    isKept: false,
    identities: [],
    devices: [],
    notes: [...linked, ...notes.filter((note) => !isNote(note))].slice(0, REPEATED_NOTES_MAX),
    cautionEndsAtMs: null,
  };
}
