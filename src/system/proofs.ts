// Proofs: keeps the ways to log in besides a password, and handles changes to them.
//
// Gateways call it. An identity is a player's ID at an issuer, such as Google or Steam. A device has a key, which the
// game stores for its player. The log sees only the SHA-256 of each secret. Guarantee: linearizable, in the log of
// `accounts`.
// 1. An identity belongs to at most one player. Its key is the issuer and subject, never an address that an issuer
//    reports. An address that the world itself has verified is an identity (`emails.ts`).
// 2. Each device log-in replaces the device's key, and keys are numbered. The previous key works until the new one is
//    used, so a lost answer locks nobody out. An older key is a stolen copy, and signs the device out. A higher number
//    means that a restore lost keys. The game then gets the known number, and retries with that key.
// 3. A player with only devices is a guest, until they have a password or an identity. Guests can't give goods away,
//    because each starts with some and costs nothing. Their sessions are marked (`BOUND_SESSIONS`), and every log
//    checks that mark.
// 4. An ended session changes nothing here, even if its gateway doesn't know yet that it ended.
// 5. An identity that leaves a banned player stays banned (`identity-bans.ts`).
// 6. A new password ends the earlier ways in (`former-proofs.ts`). A code from staff also removes the address.
// 7. A late try of a log-in undoes no sign-out and no unlink (`late-log-ins.ts`).
// 8. A password from a client's memory undoes no sign-out of its player, however old that is (`last-sign-outs.ts`).
import { isEqual } from '../base/bytes.ts';
import { firstWithin, noteLimit } from '../base/reached-limits.ts';
import {
  call,
  column,
  type ContextOf,
  feature,
  type ObjectOf,
  reject,
  schemaOf,
  type StockFeature,
  stockFeature,
  storedAs,
  t,
  table,
} from '../authoring/index.ts';
import type { Rejection } from '../wire/calls/offer.ts';
import { EMAIL_ISSUER } from '../wire/accounts/email.ts';
import { loginName } from '../wire/calls/calls.ts';
import { shape } from '../wire/calls/call-shape.ts';
import { BOUND_SESSIONS } from '../wire/calls/command.ts';
import { nothing, octets } from '../wire/schema.ts';
import { accountOf, refusalUnlessAccount } from './account-characters.ts';
import { forgetNotes, isNote } from './account-notes.ts';
import { endDoubt, isDoubtedBy, notePasswordUse, passDoubt } from './doubtful-addresses.ts';
import { forgetLink, isDoubtfulLink, noteLink, noteLinkUse, passLinks } from './doubtful-links.ts';
import {
  endCodes,
  endCodesInSession,
  endsFormerProofs,
  forgetEndedLink,
  forgetFormerAddresses,
  isEndedLink,
  noteEndedLink,
  noteFormerAddress,
} from './former-proofs.ts';
import { type Account, accountBook } from './accounts.ts';
import { SESSION_OPEN_MS } from '../wire/accounts/session-length.ts';
import { staffName } from '../wire/staff/staff-calls.ts';
import { bannedOwnerOf, barIfBanned, barParts, checkBar, type Identity, unbar } from './identity-bans.ts';
import { lastSignOutMs, noteSignOut } from './last-sign-outs.ts';
import { confirmDoubt, isAsStored, noteUnlink, openDoubtOf, type TriedLogIn } from './late-log-ins.ts';
import { sessionEnder } from './moderation.ts';
import { vouched } from '../world/core/idle-promise.ts';
import { isRevised } from '../world/core/revision.ts';

const DAY_MS = 86_400_000;
/** A player can have this many devices. One more replaces the least recently used. */
export const DEVICES_MAX = 16;
export const IDENTITIES_MAX = 8;
/** A device remembers this many sessions, which end when the device is signed out. */
const SESSIONS_MAX = 8;
/** A device expires after this time if its game doesn't store the key. Its session is over by then. */
export const FORGOTTEN_AFTER_MS: number = 2 * DAY_MS;
/** A key that was replaced this recently may be late, or come from another window of the game. */
export const LATE_KEY_MS = 60_000;
export const CODE_MS = 3_600_000;
/** Thieves also ask support for codes. So a player can't give goods away for this long after using one. */
export const RESET_RESTRICTION_MS: number = DAY_MS;
/** A restore repeats this many of a player's notes, so that they fit one command. */
export const REPEATED_NOTES_MAX = 512;
const ONLY = 1;
/** This is the end time of a device that never expires. */
export const NEVER: number = Number.MAX_SAFE_INTEGER;

/** A digest is a SHA-256 in base64url. */
export const digest = t.text(43, 43).unexported;
const player = { player: t.player };
export const session = {
  ...player,
  session: t.int(1),
  expiresAtMs: t.int,
  /** A guest can log in only with a device. */
  isGuest: t.flag,
};
const inSession = { ...player, session: session.session };
/** `isKept` means that the game stores the key after it exits. */
const newDevice = { device: digest, key: digest, name: t.text(64), isKept: t.flag };
export const withDevice = { device: t.object(newDevice).optional };
const identity = { issuer: t.text(1, 255), subject: t.text(1, 255) };
export const credential = column(octets(512));
const found = { ...player, name: t.text(64), credential };
const number = { number: t.int(1) };
const proofsShown = {
  name: t.text(64),
  hasPassword: t.flag,
  identities: t.list(t.object(identity), IDENTITIES_MAX),
  devices: t.list(t.object({ ...number, name: t.text(64), seenAtMs: t.int, device: digest }), DEVICES_MAX),
};

const storedDevice = {
  ...newDevice,
  keyNumber: t.int(1),
  formerKey: t.text(43).unexported,
  sessions: t.list(t.int, SESSIONS_MAX),
  seenAtMs: t.int,
  isEnded: t.flag,
  endsAtMs: t.int,
};
const laterProofs = {
  ...found,
  isKept: t.flag,
  identities: t.list(t.object({ ...identity, linkedAtMs: t.int }), IDENTITIES_MAX + 1),
  devices: t.list(t.object(storedDevice), DEVICES_MAX),
  notes: t.list(t.object({ hash: t.text(22, 22), checkAtMs: t.int }), REPEATED_NOTES_MAX),
  cautionEndsAtMs: t.int.optional,
};
/** All of one player's ways in. */
export type LaterProofs = ObjectOf<typeof laterProofs>;

const desk = feature('linearizable', {
  accounts: accountBook,
  sessions: sessionEnder,
  identities: table({
    issuer: identity.issuer.key,
    subject: identity.subject.key.index,
    player: t.player.index,
    linkedAtMs: t.int,
  }),
  devices: table({
    number: t.id,
    player: t.player.index,
    device: digest.unique,
    key: digest,
    keyNumber: t.int(1),
    /** This is empty before the first log-in with a key. */
    formerKey: t.text(43).unexported,
    name: t.text(64),
    isKept: t.flag,
    /** Lists the latest sessions that the device opened, newest first. */
    sessions: t.list(t.int, SESSIONS_MAX),
    seenAtMs: t.int,
    /** The device is signed out. The row stays, so that its game can learn that. */
    isEnded: t.flag,
    endsAtMs: t.time,
  }),
  /** Reset codes let in players who have lost every other proof. Each works once. */
  codes: table({ player: t.player.key, code: digest, isOfStaff: t.flag, endsAtMs: t.time }),
  /** These players logged in with a code from staff. */
  cautions: table({ player: t.player.key, endsAtMs: t.time }),
  /** Its one row holds the studio's settings. */
  rules: table({ rule: t.int.key, mayGuestsGive: t.flag }),
  ...barParts,
});
export type Desk = Omit<ContextOf<typeof desk>, 'player'>;
/** Features in this log that remove players use these tables. */
export type ProofTables = Pick<Desk, 'devices' | 'identities' | 'codes'>;
type Session = ObjectOf<typeof session>;
type NewDevice = ObjectOf<typeof newDevice>;

/** The detail of this refusal is the `doubt` for `confirmLogIn`. Clients never get it. */
export const MAY_BE_LATE = 'may-be-late';
const doubt = { doubt: t.text(1, 64) };

/** Gateways call with these shapes. */
export const confirmLogIn = shape(schemaOf(doubt), nothing, []);
export const identify = shape(schemaOf({ ...identity, ...withDevice }), schemaOf(session), [
  'world-full',
  'identity-banned',
  'link-ended',
  MAY_BE_LATE,
]);
export const linkIdentity = shape(schemaOf({ ...inSession, ...identity }), nothing, [
  'session-ended',
  'no-such-account',
  'taken',
  'too-many-identities',
  'identity-banned',
]);
export const unlinkIdentity = shape(schemaOf({ ...inSession, issuer: identity.issuer }), nothing, [
  'session-ended',
  'not-linked',
  'last-proof',
]);
export const openWithDevice = shape(schemaOf({ ...player, ...withDevice }), schemaOf(session), ['no-such-account']);
const byPassword = { ...player, credential, ...withDevice };
export const openByPassword = shape(schemaOf(byPassword), schemaOf(session), ['wrong-credentials', MAY_BE_LATE]);
export const openInSession = shape(schemaOf({ ...inSession, ...withDevice }), schemaOf(session), [
  'session-ended',
  MAY_BE_LATE,
]);
export const enterAsGuest = shape(schemaOf(newDevice), schemaOf(session), ['world-full', 'device-known']);
const optionalSession = { session: t.object(session).optional };
const keys = { device: digest, key: digest, keyNumber: t.int(1), next: digest };
export const logInByDevice = shape(schemaOf(keys), schemaOf(optionalSession), [
  'unknown-device',
  'signed-out',
  'other-key',
]);
export const endDevice = shape(schemaOf({ ...inSession, ...number }), nothing, ['session-ended', 'no-such-device']);
const leaving = { ...inSession, device: digest.optional };
export const logOut = shape(schemaOf(leaving), nothing, ['session-ended']);
const newPassword = { ...player, name: column(loginName).optional, credential, ...withDevice };
export const setPassword = shape(schemaOf({ ...newPassword, ...inSession }), schemaOf(session), [
  'session-ended',
  'no-such-account',
  'name-taken',
  'name-missing',
]);
export const useCode = shape(schemaOf({ ...newPassword, code: digest }), schemaOf(session), [
  'wrong-code',
  'name-taken',
  'name-missing',
]);
export const forgetIdentities = shape(schemaOf(player), nothing, []);
export const readAccount = shape(schemaOf(player), schemaOf(found), ['no-such-account']);
export const lastSignOut = shape(schemaOf(player), schemaOf({ atMs: t.int }), []);
export const knowsDevice = shape(schemaOf({ device: digest }), schemaOf({ isKnown: t.flag }), []);
export const proofsOf = shape(schemaOf(player), schemaOf(proofsShown), ['no-such-account']);

const calls = desk
  .commandsBy('service', {
    /** Logs in the player with this identity. A new identity creates a new player. */
    identify: call(
      {
        takes: { ...identity, ...withDevice },
        returns: session,
        refuses: identify.refusals,
        fromGateway: true,
        makesPlayer: true,
      },
      (state, { issuer, subject, device }) => {
        const { identities, accounts, now: linkedAtMs } = state;
        const known = identities.get({ issuer, subject })?.player;
        if (known === undefined && bannedOwnerOf(state, { issuer, subject }) !== undefined)
          return reject('identity-banned');
        if (known === undefined && isEndedLink(state, { issuer, subject })) return reject('link-ended');
        const late = refusalIfLate(state, { who: known ?? { issuer, subject }, device });
        if (late !== undefined) return late;
        const player = known ?? accounts.open()?.player;
        if (player === undefined) return reject('world-full');
        if (known === undefined) unbar(state, { issuer, subject });
        identities.put({ issuer, subject, player, linkedAtMs });
        const made = opened(state, player, device);
        noteLinkUse(state, made, { issuer, subject });
        return made;
      },
    ),
    /** The gateway's client still waits for a log-in that the log has refused as `may-be-late`. */
    confirm: call({ takes: doubt, fromGateway: true }, (state, { doubt }) => confirmDoubt(state, doubt)),
    /** The gateway has verified both the session and the identity, so a rejection may name the other player. */
    link: call(
      { takes: { ...inSession, ...identity }, refuses: linkIdentity.refusals, fromGateway: true },
      (state, { player, session, issuer, subject }) => {
        const { identities, sessions, now: linkedAtMs } = state;
        if (sessions.hasEnded(player, session)) return reject('session-ended');
        const owner = identities.get({ issuer, subject })?.player ?? player;
        if (refusalUnlessAccount(state, player) !== undefined) return reject('no-such-account');
        if (owner !== player) return reject('taken', `player ${owner} has it`);
        if (identities.get({ issuer, subject }) === undefined && identities.countBy('player', player) >= IDENTITIES_MAX)
          return reject('too-many-identities');
        if ((bannedOwnerOf(state, { issuer, subject }) ?? player) !== player) return reject('identity-banned');
        unbar(state, { issuer, subject });
        forgetEndedLink(state, { issuer, subject });
        const isNew = identities.get({ issuer, subject }) === undefined;
        if (isNew && endsFormerProofs(state) && !hasPassword(state.accounts.of(player)))
          noteLink(state, { player, session }, { issuer, subject });
        identities.put({ issuer, subject, player, linkedAtMs });
        sessions.renewCharacters(player);
      },
    ),
    unlink: call(
      { takes: { ...inSession, issuer: identity.issuer }, refuses: unlinkIdentity.refusals, fromGateway: true },
      (state, { player, session, issuer }) => {
        const { identities, accounts, sessions } = state;
        if (sessions.hasEnded(player, session)) return reject('session-ended');
        const all = identities.by('player', player);
        const gone = all.filter((each) => each.issuer === issuer);
        if (gone.length === 0) return reject('not-linked');
        // A device isn't enough: it can be lost, and doesn't help on another device.
        if (gone.length === all.length && !hasName(accounts.of(player))) return reject('last-proof');
        removeIdentities(state, player, gone);
        if (endsFormerProofs(state)) for (const each of gone) noteFormerAddress(state, player, each);
      },
    ),
    /** An erasure calls it before it deletes the player's rows. */
    forgetIdentities: call({ takes: player }, (state, { player }) => {
      removeIdentities(state, player, state.identities.by('player', player));
      forgetNotes(state, player);
    }),
    /** Only a restore calls it (`services/restore/later-proofs.ts`). */
    repeat: call({ takes: laterProofs }, (state, later) => repeatProofs(state, later)),
    /** Only a restore calls it (`services/restore/later-sign-outs.ts`). */
    repeatSignOut: call({ takes: { ...player, atMs: t.int } }, (state, { player, atMs }) =>
      noteSignOut(state, player, atMs),
    ),
    /** Opens a session without a check. */
    open: call(
      { takes: { ...player, ...withDevice }, returns: session, refuses: openWithDevice.refusals, fromGateway: true },
      (state, { player, device }) => refusalUnlessAccount(state, player) ?? opened(state, player, device),
    ),
    /** Opens a session, unless the password has changed while the gateway checked it. */
    openByPassword: call(
      { takes: byPassword, returns: session, refuses: openByPassword.refusals, fromGateway: true },
      (state, asked) => {
        const account = state.accounts.of(asked.player);
        const isRight = account !== undefined && hasPassword(account) && isEqual(account.credential, asked.credential);
        if (!isRight) return reject('wrong-credentials');
        if (endsFormerProofs(state)) notePasswordUse(state, asked.player);
        const { player, device } = asked;
        return refusalIfLate(state, { who: player, device }) ?? opened(state, player, device);
      },
    ),
    /** Opens the session that follows a link or a registration, unless theirs has ended since. */
    openInSession: call(
      { takes: { ...inSession, ...withDevice }, returns: session, refuses: openInSession.refusals, fromGateway: true },
      (state, { player, session, device }) => {
        if (state.sessions.hasEnded(player, session) || refusalUnlessAccount(state, player) !== undefined)
          return reject('session-ended');
        const late = refusalIfLate(state, { who: player, device });
        if (late !== undefined) return late;
        const made = opened(state, player, device);
        passLinks(state, session, made);
        return made;
      },
    ),
    /** Creates a player whose only proof is this device. A retry with the same key finds the same player. */
    enterAsGuest: call(
      { takes: newDevice, returns: session, refuses: enterAsGuest.refusals, fromGateway: true, makesPlayer: true },
      (state, device) => {
        const known = knownDevice(state, device.device);
        if (known !== undefined) {
          if (known.key !== device.key || known.isEnded) return reject('device-known');
          const [again, seenAtMs] = [sessionOf(state, known.player), state.now];
          // The retry may come weeks later. The guest then plays, and must not look idle.
          const seen = { seenAtMs, endsAtMs: endOf(known, seenAtMs), sessions: openedBy(known, again) };
          state.devices.update(known.number, seen);
          return again;
        }
        const player = state.accounts.open()?.player;
        return player === undefined ? reject('world-full') : opened(state, player, device);
      },
    ),
    /** Returns no session if it signs the device out. A rejection would roll the sign-out back. */
    logInByDevice: call(
      { takes: keys, returns: optionalSession, refuses: logInByDevice.refusals, fromGateway: true },
      (state, { device, key, keyNumber, next }) => {
        const { devices, now: nowMs } = state;
        const known = knownDevice(state, device);
        if (known === undefined) return reject('unknown-device');
        if (known.isEnded) return reject('signed-out');
        const { number, player } = known;
        const isPresent = known.key === key && known.keyNumber === keyNumber;
        const isFormer = known.formerKey === key && known.keyNumber === keyNumber + 1;
        if (isPresent || isFormer) {
          const session = sessionOf(state, player);
          if (isPresent) passLinks(state, known.sessions[0], session);
          devices.update(number, {
            key: next,
            keyNumber: keyNumber + 1,
            formerKey: key,
            sessions: openedBy(known, session),
            seenAtMs: nowMs,
            endsAtMs: endOf(known, nowMs),
          });
          return { session };
        }
        if (keyNumber > known.keyNumber || nowMs < known.seenAtMs + LATE_KEY_MS)
          return reject('other-key', String(known.keyNumber));
        devices.update(number, { isEnded: true });
        endSessions(state, player);
        return { session: null };
      },
    ),
    endDevice: call(
      { takes: { ...inSession, ...number }, refuses: endDevice.refusals, fromGateway: true },
      (state, { player, session, number }) => {
        if (state.sessions.hasEnded(player, session)) return reject('session-ended');
        const device = state.devices.get(number);
        if (device?.player !== player || device.isEnded) return reject('no-such-device');
        signDeviceOut(state, device);
      },
    ),
    /** Ends this session and the player's earlier ones, the device that opened it, and the device that the game names. */
    logOut: call(
      { takes: leaving, refuses: logOut.refusals, fromGateway: true },
      (state, { player, session, device }) => {
        if (state.sessions.hasEnded(player, session)) return reject('session-ended');
        for (const each of state.devices.by('player', player))
          if (!each.isEnded && (each.device === device || each.sessions.includes(session))) signDeviceOut(state, each);
        if (!state.sessions.hasEnded(player, session)) state.sessions.endSession(player, session);
        // A renewal or a link leaves the former token working, and no row says which session that was.
        if (isRevised(state.here, 'earlier-sessions')) state.sessions.endBefore(player, session);
        noteSignOut(state, player);
      },
    ),
    /** Signs all other devices out. A first password ends only the links of `doubtful-links.ts`. */
    setPassword: call(
      { takes: { ...newPassword, ...inSession }, returns: session, refuses: setPassword.refusals, fromGateway: true },
      (state, { player, session, ...asked }) => {
        if (state.sessions.hasEnded(player, session)) return reject('session-ended');
        const former = state.accounts.of(player)?.credential ?? new Uint8Array(0);
        const isDoubted = isDoubtedBy(state, { player, session });
        const made = refusalUnlessAccount(state, player) ?? setPasswordAndSignOut(state, player, asked);
        if (!('session' in made) || !endsFormerProofs(state)) return made;
        endCodesInSession(state, player);
        const isNew = former.length > 0 && !isEqual(former, asked.credential);
        if (isNew) endServices(state, player);
        else endDoubtfulLinks(state, { player, session });
        if (!isDoubted) passDoubt(state, made);
        else if (isNew && hasName(state.accounts.of(player))) endIdentities(state, player);
        return made;
      },
    ),
    useCode: call(
      { takes: { ...newPassword, code: digest }, returns: session, refuses: useCode.refusals, fromGateway: true },
      (state, { player, code, ...asked }) => {
        const { codes, cautions, now: nowMs } = state;
        const known = codes.get(player);
        if (known?.code !== code || known.endsAtMs <= nowMs) return reject('wrong-code');
        endCodes(state, player);
        if (known.isOfStaff) cautions.put({ player, endsAtMs: nowMs + RESET_RESTRICTION_MS });
        if (endsFormerProofs(state)) endServices(state, player);
        endIdentities(state, player);
        forgetFormerAddresses(state, player);
        return setPasswordAndSignOut(state, player, asked);
      },
    ),
  })
  .commandsBy('operator', {
    /** Signs the player out on all devices. Each then needs a proof other than its key. */
    signOut: call({ takes: { ...player, by: staffName }, refuses: ['no-such-account'] }, (state, asked) => {
      const [player, by] = [accountOf(state, asked.player), asked.by];
      if (state.accounts.of(player) === undefined) return reject('no-such-account');
      if (!hasPassword(state.accounts.of(player))) state.accounts.keep(player);
      endDevices(state, player);
      endSessions(state, player, by);
    }),
    /** Also signs the player out: a thief who is still logged in would link the identity again. */
    removeIdentity: call(
      { takes: { ...player, ...identity, by: staffName }, refuses: ['not-linked'] },
      (state, { player, by, ...gone }) => {
        if (state.identities.get(gone)?.player !== player) return reject('not-linked');
        removeIdentities(state, player, [gone]);
        if (!hasPassword(state.accounts.of(player))) state.accounts.keep(player);
        endDevices(state, player);
        endSessions(state, player, by);
      },
    ),
    /** Staff hand the code itself to the player. It replaces an earlier one. */
    addCode: call(
      {
        takes: { ...player, code: digest },
        returns: { endsAtMs: t.int },
        refuses: ['no-such-account'],
      },
      (state, { player, code }) =>
        refusalUnlessAccount(state, player) ??
        state.codes.put({ player, code, isOfStaff: true, endsAtMs: state.now + CODE_MS }),
    ),
    /** Lets guests give goods, for games without starting goods. It applies from each guest's next log-in. */
    letGuestsGive: call(
      { takes: { may: t.flag } },
      ({ rules }, { may }) => void rules.put({ rule: ONLY, mayGuestsGive: may }),
    ),
  })
  .queriesBy('service', {
    knowsDevice: call({ takes: { device: digest }, returns: { isKnown: t.flag } }, (state, { device }) => ({
      isKnown: knownDevice(state, device) !== undefined,
    })),
    lastSignOut: call({ takes: player, returns: { atMs: t.int } }, (state, { player }) => ({
      atMs: lastSignOutMs(state, player),
    })),
    account: call(
      { takes: player, returns: found, refuses: readAccount.refusals },
      ({ accounts }, { player }) => accounts.of(player) ?? reject('no-such-account'),
    ),
  })
  .queriesBy('operator', {
    /** Finds the players with this subject at any issuer. */
    find: call(
      { takes: { subject: identity.subject }, returns: t.list(t.player, IDENTITIES_MAX) },
      ({ identities }, { subject }) =>
        firstWithin(
          identities.by('subject', subject, { max: IDENTITIES_MAX + 1 }),
          IDENTITIES_MAX,
          'listed-rows',
          'proofs',
        ).map(({ player }) => player),
    ),
    /** Lists the ways in which a player can log in. */
    of: call(
      { takes: player, returns: proofsShown, refuses: proofsOf.refusals },
      ({ accounts, identities, devices }, { player }) => {
        const account = accounts.of(player);
        if (account === undefined) return reject('no-such-account');
        const open = devices.by('player', player).filter(({ isEnded }) => !isEnded);
        return {
          name: account.name,
          hasPassword: hasPassword(account),
          identities: identities.by('player', player),
          devices: open,
        };
      },
    ),
  })
  .at('devices.endsAtMs', ({ devices }, { number }) => void devices.delete(number))
  .at('codes.endsAtMs', ({ codes }, { player }) => void codes.delete(player))
  .at('cautions.endsAtMs', ({ cautions }, { player }) => void cautions.delete(player))
  .at('barred.checkAtMs', (state, row) => (isNote(row) ? void state.barred.delete(row.hash) : checkBar(state, row)));

export function removeIdentities(state: Desk, player: number, gone: readonly Identity[]): void {
  for (const { issuer, subject } of gone) {
    state.identities.delete({ issuer, subject });
    barIfBanned(state, player, { issuer, subject });
    forgetLink(state, player, { issuer, subject });
    noteUnlink(state, player, { issuer, subject });
  }
}

function refusalIfLate(state: Desk, tried: TriedLogIn): Rejection<typeof MAY_BE_LATE> | undefined {
  const open = openDoubtOf(state, tried);
  return open === undefined ? undefined : reject(MAY_BE_LATE, open);
}

/**
 * Gives a player the ways in that they had when the world last ran. It copies rows, because a repeated call would end
 * other ways in than it did at its own time. A lost account gets only the rows that bar its identities.
 */
function repeatProofs(state: Desk, later: LaterProofs): void {
  const { player } = later;
  const { accounts, identities, devices, barred, cautions } = state;
  for (const { hash } of barred.by('player', player)) barred.delete(hash);
  for (const note of later.notes) barred.put({ ...note, player });
  const own = accounts.of(player);
  if (own === undefined) return;
  // An erasure has freed this name later, and hasn't run again yet.
  const name = accounts.has(later.name) ? own.name : later.name;
  accounts.change(player, { name, credential: later.credential });
  if (later.isKept) accounts.keep(player);
  for (const { issuer, subject } of identities.by('player', player)) identities.delete({ issuer, subject });
  for (const identity of later.identities) identities.put({ ...identity, player });
  // A device may have belonged to another player.
  const replaced = [
    ...devices.by('player', player),
    ...later.devices.flatMap(({ device }) => devices.by('device', device)),
  ];
  for (const number of new Set(replaced.map((each) => each.number))) devices.delete(number);
  for (const device of later.devices) devices.insert({ ...device, player });
  endCodes(state, player);
  if (later.cautionEndsAtMs !== null) cautions.put({ player, endsAtMs: later.cautionEndsAtMs });
}

/** Unlinks all identities, and leaves the address no right to reset. */
function endIdentities(state: Desk, player: number): void {
  removeIdentities(state, player, state.identities.by('player', player));
  endDoubt(state, player);
}

/** Unlinks all identities but the address. */
export function endServices(state: Desk, player: number): void {
  const services = state.identities.by('player', player).filter(({ issuer }) => issuer !== EMAIL_ISSUER);
  removeIdentities(state, player, services);
  if (endsFormerProofs(state)) for (const each of services) noteEndedLink(state, player, each);
}

/** Call it when this session gives its player a password. */
export function endDoubtfulLinks(state: Desk, own: Pick<Session, 'player' | 'session'>): void {
  for (const service of state.identities.by('player', own.player)) {
    if (isDoubtfulLink(state, own, service)) {
      removeIdentities(state, own.player, [service]);
      noteEndedLink(state, own.player, service);
    } else forgetLink(state, own.player, service);
  }
}

interface SeenDevices {
  readonly devices: Pick<Desk['devices'], 'by'>;
  readonly accounts: Pick<Desk['accounts'], 'of'>;
}

/** A removed guest's device stays for a while, and opens nothing (`idle-guests.ts`). */
function knownDevice({ devices, accounts }: SeenDevices, device: string): ReturnType<Desk['devices']['get']> {
  return devices.by('device', device).find(({ player }) => accounts.of(player) !== undefined);
}

export function opened(state: Desk, player: number, device: NewDevice | null): Session {
  const session = sessionOf(state, player);
  if (device !== null) remember(state, session, device);
  return session;
}

/** Returns the session that this entry opens for an account. It changes nothing. */
export function sessionOf(state: Desk, player: number): Session {
  const { accounts, cautions, rules, order, now } = state;
  const isGuest = isGuestAccount(state, player);
  const isBound = (isGuest && rules.get(ONLY)?.mayGuestsGive !== true) || cautions.get(player) !== undefined;
  const session = accounts.sessionAt(order);
  return { player, session: isBound ? session + BOUND_SESSIONS : session, expiresAtMs: now + SESSION_OPEN_MS, isGuest };
}

/** Returns whether only a device can log in to this account. */
export function isGuestAccount(
  { accounts, identities }: Pick<Desk, 'accounts' | 'identities'>,
  player: number,
): boolean {
  return !hasPassword(accounts.of(player)) && identities.countBy('player', player) === 0;
}

function hasPassword(account: Pick<Account, 'credential'> | undefined): boolean {
  return account !== undefined && account.credential.length > 0;
}

/** A name that players can type always comes with a password. */
export function hasName(account: Pick<Account, 'name'> | undefined): boolean {
  return account?.name.startsWith('#') === false;
}

/** Stores a device. A known device gets a new key, perhaps for another player. */
function remember({ devices, now: seenAtMs, here }: Desk, session: Session, device: NewDevice): void {
  const { player } = session;
  const [known] = devices.by('device', device.device);
  if (known !== undefined && isAsStored(known, { who: player, device }) && isRevised(here, 'late-log-ins')) {
    // The row keeps its number, because the player may be about to sign the device out by it.
    const sessions = openedBy(known, session);
    return void devices.update(known.number, { ...device, sessions, seenAtMs, endsAtMs: endOf(device, seenAtMs) });
  }
  if (known !== undefined) devices.delete(known.number);
  const all = devices.by('player', player);
  if (all.length >= DEVICES_MAX) {
    const [oldest] = all.toSorted(
      (a, b) => Number(b.isEnded) - Number(a.isEnded) || a.seenAtMs - b.seenAtMs || a.number - b.number,
    );
    if (oldest?.isEnded === false) noteLimit('devices');
    if (oldest !== undefined) devices.delete(oldest.number);
  }
  devices.insert({
    ...device,
    player,
    keyNumber: 1,
    formerKey: '',
    sessions: openedBy(known?.player === player ? known : undefined, session),
    seenAtMs,
    isEnded: false,
    endsAtMs: endOf(device, seenAtMs),
  });
}

function openedBy(
  device: { readonly sessions: readonly number[] } | undefined,
  { session }: Session,
): readonly number[] {
  return [session, ...(device?.sessions ?? [])].slice(0, SESSIONS_MAX);
}

function endSessions(state: Desk, player: number, by?: string): void {
  state.sessions.signOut(player, by);
  noteSignOut(state, player);
}

function signDeviceOut(
  state: Desk,
  device: { readonly number: number; readonly player: number; readonly sessions: readonly number[] },
): void {
  const { devices, sessions } = state;
  devices.update(device.number, { isEnded: true });
  noteSignOut(state, device.player);
  // The device may have opened more sessions than it remembers.
  const oldest = device.sessions[SESSIONS_MAX - 1];
  if (oldest !== undefined) sessions.endBefore(device.player, oldest);
  for (const each of device.sessions) sessions.endSession(device.player, each);
}

function endDevices({ devices }: Desk, player: number): void {
  for (const { number } of devices.by('player', player)) devices.update(number, { isEnded: true });
}

function endOf({ isKept }: Pick<NewDevice, 'isKept'>, nowMs: number): number {
  return isKept ? NEVER : nowMs + FORGOTTEN_AFTER_MS;
}

interface NewPassword {
  /** A player who has neither a typeable log-in name nor an address needs this one. */
  readonly name: string | null;
  readonly credential: Uint8Array;
  readonly device: NewDevice | null;
}

export function setPasswordAndSignOut(
  state: Desk,
  player: number,
  { name, credential, device }: NewPassword,
): Session | Rejection<'name-taken' | 'name-missing'> {
  const { accounts } = state;
  const own = accounts.of(player)?.name ?? '';
  const isNamed = hasName({ name: own });
  const hasAddress = (): boolean => state.identities.by('player', player).some(({ issuer }) => issuer === EMAIL_ISSUER);
  if (!isNamed && name === null && !hasAddress()) return reject('name-missing');
  const chosen = isNamed || name === null ? own : name;
  if (chosen !== own && accounts.has(chosen)) return reject('name-taken');
  endDevices(state, player);
  endSessions(state, player);
  accounts.change(player, { name: chosen, credential });
  return opened(state, player, device);
}

/** A row of these tables means nothing without its player, so an erasure deletes it. */
const DELETED = ['proofs.identities', 'proofs.devices', 'proofs.codes', 'proofs.cautions'];
const SHOWN: readonly string[] = ['account', 'knowsDevice', 'lastSignOut', 'of', 'find'];
/** Packs the rows, since every player has one and only log-ins read it. Only timers need them in order. */
const stored = storedAs(calls, {
  devices: { isPacked: true, ordered: ['endsAtMs'] },
  identities: { isPacked: true, ordered: [] },
});

const made = stockFeature('proofs', stored);

/**
 * It lacks the queries that let operators browse tables, and the audit log's line for each log-in. Proofs would help
 * thieves more than staff.
 */
export const proofs: StockFeature<typeof calls> = vouched<StockFeature<typeof calls>>({
  ...made,
  shownTables: {},
  stockTraits: {
    personal: { tables: Object.fromEntries(DELETED.map((name) => [name, { areDeleted: true }])), showsNoPlay: true },
  },
  facts: (state) => (made.facts?.(state) ?? []).filter(({ of }) => of === 'proofs.cautions'),
  queries: Object.fromEntries(Object.entries(made.queries).filter(([name]) => SHOWN.includes(name))),
});
