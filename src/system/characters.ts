// Characters: lets one account have several players, and opens their sessions.
//
// Gateways call it for a session that they have verified. Only a world with the option `characters` has it. Guarantee:
// linearizable, in the log of `accounts`.
// 1. Only its account opens a character's session, with a session that hasn't ended, and never while banned.
// 2. A character stays with its account forever, even when it's deleted. So deleting one escapes no sanction.
// 3. A new character gets the account's mute and hold in the entry that creates it.
// 4. No session opens another session of its own player, so no token can prolong itself.
// Source: `docs/internals/gateways.md`.
import {
  call,
  type ContextOf,
  feature,
  type ObjectOf,
  reject,
  schemaOf,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import { shape } from '../wire/calls/call-shape.ts';
import { characterCalls, CHARACTERS, CHARACTERS_EVER_MAX, CHARACTERS_MAX } from '../wire/accounts/character-calls.ts';
import { nothing } from '../wire/schema.ts';
import { runningFeaturesOf } from '../world/core/log-features.ts';
import { hasEnded, inForce } from '../world/core/sanctions.ts';
import type { StockTraits } from '../world/hooks/stock-traits.ts';
import { setupOf } from '../world/core/world-setup.ts';
import { accountOf, charactersOf, type InLog } from './account-characters.ts';
import { accountBook } from './accounts.ts';
import { characterSanctions, type CharacterSanctions, sessionOpener } from './character-rights.ts';
import { erasureList } from './erasures.ts';

/**
 * A deleted character counts against the limit this long. Otherwise an account could collect starting goods without
 * end.
 */
export const DELETED_COUNTS_MS: number = 7 * 86_400_000;

const player = { player: t.player };
/** The session that asks. */
const asker = { account: t.player, session: t.int(1), expiresAtMs: t.int };
type Asker = ObjectOf<typeof asker>;
const nonce = t.text(1, 64);
/** `isFull` says that the gateway takes no new players. */
const creation = { ...asker, nonce, isFull: t.flag };
const chosen = { ...asker, ...player };
const opened = { ...player, session: t.int(1), expiresAtMs: t.int, isGuest: t.flag };
const listed = {
  characters: t.list(t.object({ ...player, isFirst: t.flag }), CHARACTERS_MAX),
  freeSlots: t.int,
  nextSlotAtMs: t.int.optional,
};
const shown = {
  account: t.player,
  characters: t.list(t.object({ ...player, deletedAtMs: t.int.optional }), CHARACTERS_EVER_MAX),
};

const { createCharacter: creating, deleteCharacter: deleting } = characterCalls;
/** Gateways call with these shapes. */
export const listCharacters = shape(schemaOf(asker), schemaOf(listed), ['session-ended', 'not-the-account']);
export const createCharacter = shape(schemaOf(creation), schemaOf(player), ['session-ended', ...creating.refusals]);
export const deleteCharacter = shape(schemaOf(chosen), nothing, ['session-ended', ...deleting.refusals]);
export const playCharacter = shape(schemaOf(chosen), schemaOf(opened), ['session-ended', ...deleting.refusals]);
export const accountOfCharacter = shape(schemaOf(player), schemaOf(shown), []);

const desk = feature('linearizable', {
  accounts: accountBook,
  sanctions: characterSanctions,
  sessions: sessionOpener,
  erasures: erasureList,
  /** Has a row for each character except the first, whose number is the account's. */
  members: table({ player: t.player.key, account: t.player.index, nonce, deletedAtMs: t.int.optional }),
});
type Desk = Omit<ContextOf<typeof desk>, 'player'>;

interface Seen extends InLog {
  readonly accounts: Pick<Desk['accounts'], 'of'>;
  readonly sanctions: Pick<CharacterSanctions, 'of'>;
  readonly members: Pick<Desk['members'], 'get' | 'by'>;
  readonly now: number;
}

const calls = desk
  .commandsBy('service', {
    create: call(
      { takes: creation, returns: player, refuses: createCharacter.refusals, fromGateway: true, makesPlayer: true },
      (state, asked) => {
        const { accounts, members, sanctions, erasures } = state;
        const { account } = asked;
        const stranger = refusalOfSession(state, asked);
        if (stranger !== undefined) return stranger;
        const known = members.by('account', account).find((each) => each.nonce === asked.nonce);
        if (known !== undefined) return known;
        const barred = refusalOfAccount(state, account);
        if (barred !== undefined) return barred;
        if (erasures.isAsked(account)) return reject('account-erased', 'cancel the erasure first');
        if (charactersLeft(state, account) === 0) return reject('too-many-characters');
        const made = asked.isFull ? undefined : accounts.open();
        if (made === undefined) return reject('world-full');
        sanctions.copy(account, made.player);
        return members.insert({ player: made.player, account, nonce: asked.nonce, deletedAtMs: null });
      },
    ),
    /** The character's goods and rows stay, so staff can restore it. */
    delete: call({ takes: chosen, refuses: deleteCharacter.refusals, fromGateway: true }, (state, asked) => {
      const refused = refusalOfChoice(state, asked);
      if (refused !== undefined || isDeleted(state, asked.player)) return refused;
      state.members.update(asked.player, { deletedAtMs: state.now });
      state.sanctions.announce(asked.player);
      state.sanctions.signOutAlone(asked.player);
    }),
    /** The session is a guest's, or bound, if a new session of the account would be. */
    play: call(
      { takes: chosen, returns: opened, refuses: playCharacter.refusals, fromGateway: true },
      (state, asked) => {
        const refused = refusalOfChoice(state, asked);
        if (refused !== undefined) return refused;
        if (isDeleted(state, asked.player)) return reject('no-such-character');
        return { ...state.sessions.open(asked.account), player: asked.player };
      },
    ),
  })
  .commandsBy('operator', {
    /** Brings a deleted character back. */
    restore: call({ takes: player, refuses: ['no-such-character', 'too-many-characters'] }, (state, asked) => {
      const known = state.members.get(asked.player);
      if (known === undefined) return reject('no-such-character');
      if (!countsAgainstLimit(known, state.now) && countedCharacters(state, known.account) >= characterLimitIn(state))
        return reject('too-many-characters');
      state.members.update(known.player, { deletedAtMs: null });
      state.sanctions.announce(known.player);
    }),
  })
  .queriesBy('service', {
    list: call({ takes: asker, returns: listed, refuses: listCharacters.refusals }, (state: Seen, asked) => {
      const { account } = asked;
      const living = charactersOf(state, account).filter((each) => !isDeleted(state, each));
      const freeAtMs = state.members
        .by('account', account)
        .flatMap(({ deletedAtMs }) => (deletedAtMs === null ? [] : [deletedAtMs + DELETED_COUNTS_MS]))
        .filter((atMs) => atMs > state.now);
      return (
        refusalOfSession(state, asked) ?? {
          characters: living.map((each) => ({ player: each, isFirst: each === account })),
          freeSlots: charactersLeft(state, account),
          nextSlotAtMs: freeAtMs.length === 0 ? null : Math.min(...freeAtMs),
        }
      );
    }),
  })
  .queriesBy('operator', {
    /** Lists all characters of this player's account, also deleted ones. */
    of: call({ takes: player, returns: shown }, (state: Seen, asked) => ({
      account: accountOf(state, asked.player),
      characters: charactersOf(state, asked.player).map((each) => ({
        player: each,
        deletedAtMs: state.members.get(each)?.deletedAtMs ?? null,
      })),
    })),
  });

/** The log checks the session itself, because the gateway may not know yet that it has ended. */
function refusalOfSession({ accounts, sanctions, members, now }: Seen, { account, session, expiresAtMs }: Asker) {
  const isOver = expiresAtMs <= now || hasEnded(sanctions, { player: account, session, nowMs: now });
  if (isOver || accounts.of(account) === undefined) return reject('session-ended');
  return members.get(account) === undefined ? undefined : reject('not-the-account');
}

function refusalOfAccount({ sanctions, erasures, now }: Desk, account: number) {
  const ban = inForce(sanctions.of(account), 'ban', now);
  if (ban !== undefined) return reject('account-banned', ban.reason);
  return erasures.has(account) ? reject('account-erased') : undefined;
}

/** Another account's character gets the same answer as a number that nobody has. */
function refusalOfChoice(state: Desk, asked: Asker & { readonly player: number }) {
  const refused = refusalOfSession(state, asked) ?? refusalOfAccount(state, asked.account);
  if (refused !== undefined) return refused;
  if (asked.player === asked.account) return reject('first-character');
  return state.members.get(asked.player)?.account === asked.account ? undefined : reject('no-such-character');
}

function isDeleted({ members }: Seen, character: number): boolean {
  return (members.get(character)?.deletedAtMs ?? null) !== null;
}

function charactersLeft(state: Seen, account: number): number {
  const everLeft = CHARACTERS_EVER_MAX - charactersOf(state, account).length;
  return Math.max(0, Math.min(everLeft, characterLimitIn(state) - countedCharacters(state, account)));
}

function countedCharacters({ members, now }: Seen, account: number): number {
  return 1 + members.by('account', account).filter((each) => countsAgainstLimit(each, now)).length;
}

function countsAgainstLimit({ deletedAtMs }: { readonly deletedAtMs: number | null }, nowMs: number): boolean {
  return deletedAtMs === null || deletedAtMs + DELETED_COUNTS_MS > nowMs;
}

/** Reads the option from the rules in force, so old entries replay with their own limit. */
function characterLimitIn(context: InLog): number {
  return setupOf(runningFeaturesOf(context).map((part) => part.feature))?.characters ?? 1;
}

const stockTraits: StockTraits = {
  staffRights: [
    { role: 'support', does: "list an account's characters", calls: `${CHARACTERS}.of` },
    { role: 'support', does: 'restore a deleted character', calls: `${CHARACTERS}.restore` },
  ],
  // Without this feature, characters would be accounts that no ban of their owner reaches.
  heldGoods: (state) =>
    (state as { readonly reading: Pick<Desk, 'members'> }).reading.members.count === 0
      ? undefined
      : { goods: "players' characters", advice: 'Keep the option, and write characters: 1 to allow no new ones' },
};

export const characters: StockFeature<typeof calls> = { ...stockFeature(CHARACTERS, calls), stockTraits };
