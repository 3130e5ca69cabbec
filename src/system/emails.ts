// E-mail log-ins: keeps the codes that gateways have mailed, and gives a verified address to its player.
//
// Only a world with the option `email` has it, and only gateways call it. A verified address is an identity in
// `proofs`, so exports, erasures and bans cover it. Guarantee: linearizable, in the log of `accounts`.
// 1. An address belongs to nobody until its code comes back, together with the password. So nobody can prepare an
//    account for another person's address.
// 2. The tables hold only keyed digests of codes, of unverified addresses and of networks.
// 3. A code's first digits select its row, and wrong guesses count only there. A new code ends no earlier one. So a
//    stranger can't use up the codes in somebody's mailbox.
// 4. Mails are counted alike for known and unknown addresses.
// 5. A former address can still reset the password (`former-proofs.ts`). Its codes have no owner, so a thief's new
//    password doesn't end them.
// 6. A code's row stays for its hour, also once the code has ended. A gateway's `issue` can arrive again after a
//    failover, and must not bring the code back.
// Source: `docs/internals/gateways.md`.
import type { Capability } from '../authoring/core/capability.ts';
import type { Call } from '../authoring/core/entry.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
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
import { invariant } from '../base/errors.ts';
import { earlyMs, type Pace, paidAfter } from '../base/pace.ts';
import { EMAIL_ISSUER, EMAILS, MAILED_CODE_MS } from '../wire/accounts/email.ts';
import { shape } from '../wire/calls/call-shape.ts';
import { nothing } from '../wire/schema.ts';
import { vouched } from '../world/core/idle-promise.ts';
import { isRevised } from '../world/core/revision.ts';
import { refusalUnlessAccount } from './account-characters.ts';
import { accountBook } from './accounts.ts';
import { mayDoubtAddress, noteDoubt, passDoubt } from './doubtful-addresses.ts';
import { erasureList } from './erasures.ts';
import {
  claimAddress,
  endCodes,
  endCodesInSession,
  endsFormerProofs,
  formerOwnerOf,
  hasOpenCodes,
  noteFormerAddress,
  openCodes,
} from './former-proofs.ts';
import { bannedOwnerOf, type Identity, unbar } from './identity-bans.ts';
import { sessionEnder } from './moderation.ts';
import {
  credential,
  type Desk as Proofs,
  digest,
  endDoubtfulLinks,
  endServices,
  IDENTITIES_MAX,
  opened,
  removeIdentities,
  session,
  setPasswordAndSignOut,
  withDevice,
} from './proofs.ts';

/** It's for one address and purpose. A code outlasts the wait, so the owner of a flooded address always has one. */
export const MAILS_TO_ADDRESS: Pace = { everyMs: 900_000, burst: 3 };
/** It's for one network of players, such as a school. */
export const MAILS_FROM_NETWORK: Pace = { everyMs: 30_000, burst: 100 };
/** A code ends with this many wrong guesses. */
export const GUESSES_MAX = 5;
/** This bounds the memory that a flood from many networks can take. */
const CODES_MAX = 200_000;
/** Stands in `usedBy` of a code that has ended in another way. No attempt has so short a name. */
const ENDED = 'ended';

const email = { email: t.text(3, 254) };
const coded = { selector: digest, code: digest };
/** `owner` is the player whose password the code resets, or 0. */
const issued = { ...coded, owner: t.int(0), address: digest, network: digest.optional };
/** `attempt` is the same when a client repeats its call. */
const used = { ...email, ...coded, attempt: digest, credential, ...withDevice };
const linked = { ...used, player: t.player, session: session.session };
const known = { player: t.player, credential };
/** It has no session after a wrong guess. A rejection would roll the count back. */
const maybe = { session: t.object(session).optional };
const CODE_REFUSALS = ['wrong-code', 'repeated'] as const;
const ADDRESS_REFUSALS = [...CODE_REFUSALS, 'email-taken', 'identity-banned'] as const;

/** Gateways call with these shapes. */
export const findAddress = shape(schemaOf(email), schemaOf(known), ['no-such-account']);
export const findFormerAddress = shape(schemaOf(email), schemaOf({ isFormer: t.flag }), []);
export const issueCode = shape(schemaOf(issued), nothing, ['too-many-mails']);
export const registerAddress = shape(schemaOf(used), schemaOf(maybe), [...ADDRESS_REFUSALS, 'world-full']);
export const resetByAddress = shape(schemaOf(used), schemaOf(maybe), CODE_REFUSALS);
export const linkAddress = shape(schemaOf(linked), schemaOf(maybe), [
  ...ADDRESS_REFUSALS,
  'session-ended',
  'no-such-account',
  'too-many-identities',
]);

interface LentProofs {
  /** Returns the tables of `proofs`, which this entry may then change. */
  desk(): Proofs;
  /** Returns the player who has this address. */
  of(address: string): number | undefined;
  /** Whether the address has left a player, and can still reset their password. */
  has(formerAddress: string, nowMs: number): boolean;
}

const lentProofs: Capability<LentProofs, 'linearizable'> = {
  kind: 'capability',
  of: 'proofs',
  guarantee: 'linearizable',
  open(state, entry) {
    const { parts, call: own } = state as FeatureState;
    return {
      ...ownersIn(parts),
      desk() {
        (entry as Call).lendTo(own);
        return { ...parts, now: own.nowMs, order: entry.order, here: own.here } as unknown as Proofs;
      },
    };
  },
  look: (state) => ownersIn((state as FeatureState).reading),
};

function ownersIn(tables: FeatureState['parts']): Omit<LentProofs, 'desk'> {
  const { identities, barred } = tables as unknown as Proofs;
  return {
    of: (address) => identities.get(identityOf(address))?.player,
    has: (address, now) => formerOwnerOf({ barred, now }, identityOf(address)) !== undefined,
  };
}

const desk = feature('linearizable', {
  accounts: accountBook,
  sessions: sessionEnder,
  erasures: erasureList,
  proofs: lentProofs,
  codes: table({
    selector: digest.key,
    code: digest,
    owner: t.int(0).index,
    guesses: t.int,
    /** Names the attempt that has used the code. It's empty while the code works. */
    usedBy: t.text(43),
    endsAtMs: t.time,
  }),
  paces: table({ of: digest.key, paidAtMs: t.time }),
});
type Desk = Omit<ContextOf<typeof desk>, 'player'>;
type Used = ObjectOf<typeof used>;

interface Seen {
  readonly accounts: Pick<Desk['accounts'], 'of'>;
  readonly proofs: Omit<LentProofs, 'desk'>;
  readonly now: number;
}

const calls = desk
  .commandsBy('service', {
    /** Counts a mail, and stores its code. The gateway sends the mail afterwards. */
    issue: call(
      { takes: issued, refuses: issueCode.refusals, fromGateway: true },
      (state, { address, network, ...code }) => {
        const { codes, paces, now } = state;
        if (isRevised(state.here, 'ended-codes') && codes.get(code.selector)?.code === code.code) return;
        const counted: (readonly [string, Pace])[] = [[address, MAILS_TO_ADDRESS]];
        if (network !== null) counted.push([network, MAILS_FROM_NETWORK]);
        const paidAtMs = (of: string): number => paces.get(of)?.paidAtMs ?? 0;
        if (codes.count >= CODES_MAX || counted.some(([of, pace]) => earlyMs(pace, paidAtMs(of), now) > 0))
          return reject('too-many-mails');
        for (const [of, pace] of counted) paces.put({ of, paidAtMs: paidAfter(pace, paidAtMs(of), now) });
        if (code.owner !== 0 && endsFormerProofs(state)) renewCodes(state, code.owner);
        codes.put({ ...code, guesses: 0, usedBy: '', endsAtMs: now + MAILED_CODE_MS });
      },
    ),
    /** Creates a player who has this address and password. */
    register: call(
      { takes: used, returns: maybe, refuses: registerAddress.refusals, fromGateway: true, makesPlayer: true },
      (state, asked) => {
        const refused = refusalOfCode(state, asked, 0) ?? refusalOfAddress(state, asked.email, 0);
        if (refused !== undefined) return refused;
        const player = state.accounts.open()?.player;
        if (player === undefined) return reject('world-full');
        giveAddress(state, player, asked);
        state.accounts.change(player, { name: `#${player}`, credential: asked.credential });
        return { session: opened(state.proofs.desk(), player, asked.device) };
      },
    ),
    /** Replaces the player's address, and signs all other devices out. The gateway has checked any existing password. */
    link: call({ takes: linked, returns: maybe, refuses: linkAddress.refusals, fromGateway: true }, (state, asked) => {
      const { player, email } = asked;
      if (state.sessions.hasEnded(player, asked.session) || state.erasures.has(player)) return reject('session-ended');
      const stranger = refusalUnlessAccount(state, player);
      if (stranger !== undefined) return stranger;
      // Otherwise the answer to an earlier attempt was lost.
      if (state.proofs.of(email) !== player) {
        const refused = refusalOfCode(state, asked, 0) ?? refusalOfAddress(state, email, player);
        if (refused !== undefined) return refused;
        const all = state.proofs.desk().identities.by('player', player);
        if (all.filter(({ issuer }) => issuer !== EMAIL_ISSUER).length >= IDENTITIES_MAX)
          return reject('too-many-identities');
        if (mayDoubtAddress(state.proofs.desk(), player)) noteDoubt(state.proofs.desk(), asked);
        giveAddress(state, player, asked);
      }
      if (endsFormerProofs(state)) endCodesInSession(state.proofs.desk(), player);
      endDoubtfulLinks(state.proofs.desk(), asked);
      return setPassword(state, player, asked);
    }),
    /** Sets a new password, and ends all other ways in: sessions, devices, codes and services. Sanctions stay. */
    reset: call(
      { takes: used, returns: maybe, refuses: resetByAddress.refusals, fromGateway: true },
      (state, asked) => {
        const [proofs, present] = [state.proofs.desk(), state.proofs.of(asked.email)];
        const player = present ?? formerOwnerOf(proofs, identityOf(asked.email));
        if (player === undefined || state.erasures.has(player)) return reject('wrong-code');
        const refused = refusalOfCode(state, asked, present ?? 0);
        if (refused !== undefined) return refused;
        if (present === undefined) giveAddress(state, player, asked);
        else if (endsFormerProofs(state) && !hasOpenCodes(proofs, player)) return reject('wrong-code');
        for (const { selector } of state.codes.by('owner', player))
          if (selector !== asked.selector) endCode(state, selector);
        state.codes.update(asked.selector, { owner: player, usedBy: asked.attempt });
        if (endsFormerProofs(state)) endCodes(proofs, player);
        endServices(proofs, player);
        return setPassword(state, player, asked);
      },
    ),
  })
  .queriesBy('service', {
    find: call({ takes: email, returns: known, refuses: findAddress.refusals }, (state: Seen, asked) => {
      const player = state.proofs.of(asked.email);
      return (player === undefined ? undefined : state.accounts.of(player)) ?? reject('no-such-account');
    }),
    findFormer: call({ takes: email, returns: { isFormer: t.flag } }, ({ proofs, now }: Seen, asked) => ({
      isFormer: proofs.has(asked.email, now),
    })),
  })
  .at('codes.endsAtMs', ({ codes }, { selector }) => void codes.delete(selector))
  .at('paces.paidAtMs', ({ paces }, { of }) => void paces.delete(of));

/** Lets a new reset code work. The codes that have ended since the last one must not work again. */
function renewCodes(state: Desk, player: number): void {
  const { codes, proofs, now } = state;
  if (!hasOpenCodes(proofs.desk(), player))
    for (const { selector, usedBy } of codes.by('owner', player)) if (usedBy === '') endCode(state, selector);
  openCodes(proofs.desk(), player, now + MAILED_CODE_MS);
}

function endCode({ codes, here }: Desk, selector: string): void {
  if (isRevised(here, 'ended-codes')) codes.update(selector, { usedBy: ENDED });
  else codes.delete(selector);
}

/** Returns the answer for a code that doesn't work, and counts a wrong guess. */
function refusalOfCode(state: Desk, { selector, code, attempt }: Used, owner: number) {
  const { codes, now } = state;
  const row = codes.get(selector);
  if (row === undefined || row.endsAtMs <= now || row.owner !== owner) return reject('wrong-code');
  if (row.code === code) {
    if (row.usedBy === '') return undefined;
    return row.usedBy === attempt ? reject('repeated') : reject('wrong-code');
  }
  if (row.guesses + 1 >= GUESSES_MAX) endCode(state, selector);
  else codes.update(selector, { guesses: row.guesses + 1 });
  return { session: null };
}

/** Only the holder of a right code gets here, so the answer may say that the address is known. */
function refusalOfAddress({ proofs }: Desk, address: string, player: number) {
  if (proofs.of(address) !== undefined) return reject('email-taken');
  const banned = bannedOwnerOf(proofs.desk(), identityOf(address));
  return banned === undefined || banned === player ? undefined : reject('identity-banned');
}

/** Replaces the player's address, if they have one, and uses up the code. */
function giveAddress(state: Desk, player: number, { email, selector, attempt }: Used): void {
  const [proofs, address] = [state.proofs.desk(), identityOf(email)];
  const replaced = proofs.identities.by('player', player).filter(({ issuer }) => issuer === EMAIL_ISSUER);
  removeIdentities(proofs, player, replaced);
  const isBack = claimAddress(proofs, player, address);
  if (!isBack && endsFormerProofs(state)) for (const each of replaced) noteFormerAddress(proofs, player, each);
  state.codes.update(selector, { usedBy: attempt });
  unbar(proofs, address);
  proofs.identities.put({ ...address, player, linkedAtMs: state.now });
}

function setPassword({ proofs }: Desk, player: number, { credential, device }: Used): ObjectOf<typeof maybe> {
  const made = setPasswordAndSignOut(proofs.desk(), player, { name: null, credential, device });
  invariant('session' in made, 'a player with an address needs no name');
  passDoubt(proofs.desk(), made);
  return { session: made };
}

function identityOf(address: string): Identity {
  return { issuer: EMAIL_ISSUER, subject: address };
}

const made = stockFeature(EMAILS, calls);

/** Operators can't browse its tables, and it writes no audit lines. */
export const emails: StockFeature<typeof calls> = vouched<StockFeature<typeof calls>>({
  ...made,
  shownTables: {},
  facts: () => [],
  queries: Object.fromEntries(Object.entries(made.queries).filter(([name]) => name.startsWith('find'))),
});
