// Removes the accounts of guests who logged in once and never came back, to make room for other players.
//
// `bluemarble player remove-guests` calls it, and then `idle-holdings.ts`. Guarantee: linearizable, in the log of
// `accounts`.
// 1. Each removal checks the guest again, so a guest who has just come back stays.
// 2. No later player gets the number of a removed guest.
// 3. A removed guest's devices stay for two days. No entry spans all logs, so the command may have to undo a removal.
import type { Capability } from '../authoring/core/capability.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { call, feature, type StockFeature, stockFeature, t } from '../authoring/index.ts';
import { guestNumbers } from '../wire/accounts/played.ts';
import { type InLog, otherCharacters } from './account-characters.ts';
import { type AccountBook, accountBook, isKept } from './accounts.ts';
import { erasureList, type ErasureList } from './erasures.ts';
import { FORGOTTEN_AFTER_MS, NEVER, type ProofTables } from './proofs.ts';

const DAY_MS = 86_400_000;
/** A guest's first session is over by then. */
export const IDLE_DAYS_MIN = 2;
export const IDLE_DAYS_MAX = 3_650;

const asked = { guests: guestNumbers, days: t.int(IDLE_DAYS_MIN, IDLE_DAYS_MAX) };

interface GuestProofs {
  /** Returns the player's devices, or `undefined` if the player also has an identity or a reset code. */
  of(player: number): readonly { readonly keyNumber: number; readonly seenAtMs: number }[] | undefined;
  keepUntil(player: number, endsAtMs: number): void;
}

/** Reads the devices of players who have no other proof in `proofs`. */
const guestDevices: Capability<GuestProofs, 'linearizable'> = {
  kind: 'capability',
  of: 'proofs',
  guarantee: 'linearizable',
  open: (state) => devicesIn((state as FeatureState).parts),
  look: (state) => devicesIn((state as FeatureState).reading),
};

function devicesIn(tables: FeatureState['parts']): GuestProofs {
  const { devices, identities, codes } = tables as unknown as ProofTables;
  return {
    of: (player) =>
      identities.countBy('player', player) > 0 || codes.get(player) !== undefined
        ? undefined
        : devices.by('player', player),
    keepUntil(player, endsAtMs) {
      for (const { number } of devices.by('player', player)) devices.update(number, { endsAtMs });
    },
  };
}

const desk = feature('linearizable', { accounts: accountBook, devices: guestDevices, erasures: erasureList });

interface Seen extends InLog {
  readonly accounts: Pick<AccountBook, 'of'>;
  readonly devices: Pick<GuestProofs, 'of'>;
  readonly erasures: Pick<ErasureList, 'has'>;
  readonly now: number;
}

const calls = desk
  .commandsBy('operator', {
    /** Returns the guests that it removed. */
    remove: call({ takes: asked, returns: guestNumbers }, (state, { guests, days }) =>
      guests.filter((guest) => {
        if (!isIdle(state, guest, days) || !state.accounts.remove(guest)) return false;
        state.devices.keepUntil(guest, state.now + FORGOTTEN_AFTER_MS);
        return true;
      }),
    ),
    /** Undoes the removal of the guests who still have a device. Returns all of these guests that have an account now. */
    bringBack: call({ takes: { guests: guestNumbers }, returns: guestNumbers }, (state, { guests }) =>
      guests.filter((guest) => {
        const { accounts, devices, erasures } = state;
        if (accounts.of(guest) !== undefined) return true;
        if (erasures.has(guest) || (devices.of(guest) ?? []).length === 0) return false;
        accounts.bringBack(guest);
        devices.keepUntil(guest, NEVER);
        return true;
      }),
    ),
  })
  .queriesBy('operator', {
    /** Finds the idle guests among these. `gone` lists the numbers that have no account. */
    among: call({ takes: asked, returns: { idle: guestNumbers, gone: guestNumbers } }, (state, { guests, days }) => ({
      idle: guests.filter((guest) => isIdle(state, guest, days)),
      gone: guests.filter((guest) => state.accounts.of(guest) === undefined),
    })),
  });

/** A guest without any device can't come back: the world forgets a device that its game doesn't keep. */
function isIdle(state: Seen, player: number, days: number): boolean {
  const { accounts, devices, erasures, now } = state;
  // A later character has no proof, and can't be reached without its account.
  if (otherCharacters(state, player).length > 0) return false;
  // An erased player has no proof either, but keeps their account and their number.
  if (erasures.has(player)) return false;
  const account = accounts.of(player);
  const known = account?.credential.length === 0 && !isKept(account) ? devices.of(player) : undefined;
  return known?.every(({ keyNumber, seenAtMs }) => keyNumber === 1 && seenAtMs <= now - days * DAY_MS) === true;
}

export const idleGuests: StockFeature<typeof calls> = stockFeature('idle-guests', calls);
