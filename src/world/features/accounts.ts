// Accounts: who a player is, how they prove it, and the sessions in which they act.
//
// The log-in service asks; players never do so directly. Passwords stay outside: what is stored is a
// hash that the service made and will check.
// Promise: linearizable. Invariants: a log-in name belongs to one player, until that player is erased; players are
// numbered from 1 without gaps; a session's id is the place in this log that opened it, hence unique.
import type { Capability } from '../../authoring/capability.ts';
import type { FeatureState } from '../../authoring/feature-state.ts';
import {
  call,
  column,
  type ContextOf,
  feature,
  reject,
  schemaOf,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../../authoring/index.ts';
import { shape } from '../../wire/call-shape.ts';
import { loginName, type OpenedSession } from '../../wire/calls.ts';
import { NAMED_MAX } from '../../wire/player-sets.ts';
import { integer, octets, type Schema } from '../../wire/schema.ts';

/** From the log-in by the log's time; then the player logs in again. */
export const SESSION_OPEN_MS: number = 24 * 60 * 60 * 1000;
/** One more is refused as `world-full`. */
export const ACCOUNTS_MAX = 10_000_000;
/** Players who are looked up at once. */
export const FOUND_MAX = 100;

/** Shorter than any that a gateway takes. */
const NO_NONCE = '-';

const name = { name: column(loginName) };
const player = { player: t.player };
const credential = { credential: column(octets(512)) };
/** `nonce` makes a repeat of the same registration the same registration. */
const registration = { ...name, ...credential, nonce: t.text(1, 64) };
const session = { ...player, session: t.int(1), expiresAtMs: t.int };

/** As the log-in service asks it. */
export const registerAccount = shape(schemaOf(registration), schemaOf(session), ['name-taken', 'world-full']);
export const readCredential = shape(schemaOf(name), schemaOf({ ...player, ...credential }), ['no-such-account']);
export const openSession = shape(schemaOf(player), schemaOf(session), ['no-such-account']);

const book = feature('linearizable', {
  accounts: table({ player: t.player.key, name: t.text(1, 64).unique, ...credential, nonce: t.text(1, 64) }),
}).savedAs(1, {
  accounts: { name: 'accounts', told: ['name'], ordered: [], columns: () => ({ player: placeFromOne() }) },
});

const calls = book
  .commandsBy('service', {
    /** The same nonce is the same registration, whose first answer was lost: it opens a new session. */
    register: call(
      { takes: registration, returns: session, refuses: registerAccount.refusals },
      (state, { name, credential, nonce }) => {
        const { accounts } = state;
        const [known] = accounts.by('name', name);
        if (known !== undefined && known.nonce !== nonce) return reject('name-taken');
        if (known === undefined && accounts.count >= ACCOUNTS_MAX) return reject('world-full');
        const { player } = known ?? accounts.insert({ player: accounts.count + 1, name, credential, nonce });
        return sessionOf(player, state);
      },
    ),
    openSession: call({ takes: player, returns: session, refuses: openSession.refusals }, (state, { player }) =>
      state.accounts.get(player) === undefined ? reject('no-such-account') : sessionOf(player, state),
    ),
  })
  .queriesBy('service', {
    readCredential: call(
      { takes: name, returns: { ...player, ...credential }, refuses: readCredential.refusals },
      ({ accounts }, { name }) => accounts.by('name', name)[0] ?? reject('no-such-account'),
    ),
  })
  .queriesBy('operator', {
    /** Those with this log-in name, and those with these numbers. */
    find: call(
      {
        takes: { text: t.text(64), players: t.list(t.player, FOUND_MAX) },
        returns: t.list(t.object({ ...player, logIn: t.text(64) }), FOUND_MAX + 1),
      },
      ({ accounts }, { text, players }) =>
        [...accounts.by('name', text), ...players.flatMap((each) => accounts.get(each) ?? [])].map((found) => ({
          player: found.player,
          logIn: found.name,
        })),
    ),
    named: call(
      {
        takes: { names: t.list(t.text(64), NAMED_MAX) },
        returns: t.list(t.object({ ...player, logIn: t.text(64) }), NAMED_MAX),
      },
      ({ accounts }, { names }) =>
        names
          .flatMap((each) => accounts.by('name', each))
          .map((found) => ({ player: found.player, logIn: found.name })),
    ),
    count: call({ returns: { players: t.int } }, ({ accounts }) => ({ players: accounts.count })),
  });

/** Those that show no hash of a password. */
const SHOWN: readonly string[] = ['readCredential', 'find', 'named', 'count'];

const { queries, ...rest } = stockFeature('accounts', calls);

/** Without the queries by which operators look into tables: nobody is shown the hashes of passwords. */
export const accounts: StockFeature<typeof calls> = {
  ...rest,
  shownTables: {},
  queries: Object.fromEntries(Object.entries(queries).filter(([name]) => SHOWN.includes(name))),
};

type Rows = ContextOf<typeof book>['accounts'];
export type Account = Exclude<ReturnType<Rows['get']>, undefined>;

/** The accounts, for features of their log that make players, or change how a player logs in. */
export interface AccountBook {
  of(player: number): Account | undefined;
  /** By log-in name. */
  has(name: string): boolean;
  /** A new player without a password, whose log-in name nobody can type; `undefined` in a full world. */
  open(): Account | undefined;
  /** Whoever registered the account can't come in by a repeat of that from then on. */
  change(player: number, changes: Pick<Account, 'name' | 'credential'>): void;
}

export const accountBook: Capability<AccountBook, 'linearizable'> = {
  kind: 'capability',
  of: 'accounts',
  guarantee: 'linearizable',
  open: (state) => bookOf((state as FeatureState).parts['accounts'] as Rows),
  look: (state) => bookOf((state as FeatureState).reading['accounts'] as Rows),
};

function bookOf(accounts: Rows): AccountBook {
  return {
    of: (player) => accounts.get(player),
    has: (name) => accounts.countBy('name', name) > 0,
    open() {
      const player = accounts.count + 1;
      return player > ACCOUNTS_MAX
        ? undefined
        : accounts.insert({ player, name: `#${player}`, credential: new Uint8Array(0), nonce: NO_NONCE });
    },
    change: (player, changes) => void accounts.update(player, { ...changes, nonce: NO_NONCE }),
  };
}

/** Players are numbered as they register, and accounts stay: so the number is the place, and takes no bytes. */
function placeFromOne(): Schema<number> {
  let loaded = 0;
  return { ...integer(1, Number.MAX_SAFE_INTEGER), encode() {}, decode: () => (loaded += 1) };
}

function sessionOf(player: number, { order, now }: Pick<ContextOf<typeof book>, 'order' | 'now'>): OpenedSession {
  return { player, session: order, expiresAtMs: now + SESSION_OPEN_MS };
}
