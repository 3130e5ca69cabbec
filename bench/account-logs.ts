// Says what one player adds to each log that grows with the accounts, and how to check that the log has kept it.
//
// `accounts.ts` measures them. Sessions end soon, so they don't count here: `sessions.ts` measures those.
import { hash } from 'node:crypto';
import type { StateMachine } from '../src/protocols/state-machine.ts';
import { ACCOUNTS_MAX } from '../src/system/accounts.ts';
import { nameOf, names, ownerOfName } from '../src/system/names.ts';
import { identify, logInByDevice, proofsOf } from '../src/system/proofs.ts';
import type { Shape } from '../src/wire/calls/call-shape.ts';
import { myHoldings, openHoldings } from '../src/wire/calls/calls.ts';
import { decodeReply, encodeCommand, encodeQuery, OF_A_SERVICE } from '../src/wire/calls/command.ts';
import { HOMES } from '../src/wire/economy/homes.ts';
import { settlePlayer, whereLives } from '../src/wire/economy/shard-calls.ts';
import { decodeWith, encodeWith } from '../src/wire/schema.ts';
import type { Feature } from '../src/world/core/feature.ts';
import type { HomeState } from '../src/world/homes/home-state.ts';
import { joinRules, RULES_JOIN } from '../src/world/core/feature-versions.ts';
import { callOf } from '../src/world/core/named-calls.ts';
import type { RunningFeature } from '../src/world/core/running-features.ts';
import type { AnyRow } from '../src/world/tables/row-form.ts';
import type { Table } from '../src/world/tables/table.ts';
import { mustApply, mustBeDone, mustEqual, prove } from './proof.ts';
import { versionedLog } from './real-log.ts';

const BEGAN_MS = 1_790_000_000_000;
const SESSION_MS = 1_000;
/** These are the numbers of eight shards. */
const SHARDS = [11, 12, 13, 14, 15, 16, 17, 18];
/** One account or name in this many comes by commands. Their entries commit the rows that were copied meanwhile. */
const COMMANDS_EVERY = 100;
/** A layout is a digest, so it takes several bytes. */
const LAYOUT = 2_000_000_000;
const CLAIM = callOf<{ readonly name: string }, unknown>(names as Feature, 'claim');

export interface AccountLog {
  readonly group: string;
  /** The log has this part of all players. */
  readonly share: number;
  add(log: CalledLog, player: number): void;
  check(log: CalledLog, player: number): void;
}

/** Wraps a group's state machine. Each call must be done. */
export class CalledLog {
  readonly machine: StateMachine;
  readonly #parts: () => readonly RunningFeature[];
  readonly #firstRows = new Map<string, { readonly table: Table; readonly row: object }>();
  #index = 0;

  constructor(group: string) {
    const log = versionedLog(group);
    this.machine = log.machine;
    this.#parts = () => log.parts();
  }

  get homes(): HomeState {
    return this.#parts().find(({ feature }) => feature.name === HOMES)?.state as HomeState;
  }

  /** Inserts the table's first row again, with other values. That takes a fraction of a command's time. */
  copyRow(name: string, values: AnyRow): void {
    let known = this.#firstRows.get(name);
    if (known === undefined) {
      const tables = this.#parts().flatMap(({ feature, state }) => feature.tables?.(state) ?? []);
      const table = tables.find((each) => each.name === name);
      prove(table?.oldest !== undefined, `the table ${name} has no row`);
      this.#firstRows.set(name, (known = { table, row: table.oldest }));
    }
    known.table.insert({ ...known.row, ...values });
  }

  /** Without a player, a service calls. */
  command<Args>(call: string, shape: Shape<Args, unknown>, given: Args, player: number = 0): Uint8Array {
    const [index, args] = [++this.#index, encodeWith(shape.args, given)];
    const timeMs = BEGAN_MS + index;
    const sessionExpiresAtMs = timeMs + SESSION_MS;
    const command = encodeCommand(
      player === 0
        ? { call, args, ...OF_A_SERVICE }
        : { call, args, player, session: player, number: 1, answeredBelow: 1, sessionExpiresAtMs },
    );
    return mustApply(this.machine, { index, timeMs, command });
  }

  query<Args, Value>(call: string, shape: Shape<Args, Value>, args: Args, player: number = 0): Value {
    const query = encodeQuery({ player, call, args: encodeWith(shape.args, args) });
    return decodeWith(shape.value, mustBeDone(call, decodeReply(this.machine.query(query, 0, BEGAN_MS))));
  }
}

/** Each account has an identity, and a device that has logged in once. */
const auth: AccountLog = {
  group: 'auth',
  share: 1,
  add(log, player) {
    if (isCopied(player)) return copyAccount(log, player);
    const [device, key] = [digest(`device ${player}`), digest(`key ${player}`)];
    const first = { device, key, name: 'Pixel 9', isKept: true };
    log.command('proofs.identify', identify, { issuer: 'steam', subject: subjectOf(player), device: first });
    log.command('proofs.logInByDevice', logInByDevice, { device, key, keyNumber: 1, next: digest(key) });
  },
  check(log, player) {
    const { devices, identities } = log.query('proofs.of', proofsOf, { player });
    mustEqual(`the device of player ${player}`, devices[0]?.device, digest(`device ${player}`));
    mustEqual(`the identity of player ${player}`, identities[0]?.subject, subjectOf(player));
    const ticket = { issuer: 'steam', subject: subjectOf(player), device: null };
    const session = decodeWith(identify.value, log.command('proofs.identify', identify, ticket));
    mustEqual('the player who has logged in', session.player, player);
  },
};

const claims: AccountLog = {
  group: 'guild',
  share: 1,
  add(log, player) {
    if (isCopied(player)) log.copyRow('names', { player, name: nameFor(player) });
    else log.command(CLAIM.name, CLAIM.shape, { name: nameFor(player) }, player);
  },
  check(log, player) {
    const name = nameFor(player);
    mustEqual(`the name of player ${player}`, log.query('names.of', nameOf, { player }, player).name, name);
    mustEqual(`the owner of ${name}`, log.query('names.owner', ownerOfName, { name }, player).player, player);
  },
};

/** The hub knows each player's home, and has no holdings for them. */
const hub: AccountLog = {
  group: 'economy',
  share: 1,
  add: (log, player) => log.command('shards.settle', settlePlayer, { player, among: SHARDS }),
  check(log, player) {
    const home = log.query('shards.where', whereLives, { player }).log;
    mustEqual(`the home of player ${player}`, home, SHARDS[player % SHARDS.length] ?? 0);
  },
};

/** Each holder has the starting goods, and the row that `$homes` writes when their slot arrives. */
const home: AccountLog = {
  group: 'economy',
  share: 1 / SHARDS.length,
  add(log, player) {
    if (player === 1) log.command(RULES_JOIN, joinRules, HOMES);
    log.homes.residents.insert({ player, layout: LAYOUT, ticket: 0 });
    log.command('holdings.open', openHoldings, null, player);
  },
  check(log, player) {
    const { gold, items } = log.query('holdings.mine', myHoldings, null, player);
    prove(gold > 0 && items.length > 0, `player ${player} has lost their goods`);
    mustEqual(`the layout of player ${player}`, log.homes.residents.get(player)?.layout, LAYOUT);
  },
};

export const ACCOUNT_LOGS: ReadonlyMap<string, AccountLog> = new Map(
  Object.entries({ auth, names: claims, hub, home }),
);

function isCopied(player: number): boolean {
  return player > 1 && player % COMMANDS_EVERY !== 0;
}

function copyAccount(log: CalledLog, player: number): void {
  log.copyRow('accounts', { player, name: `#${player}` });
  log.copyRow('proofs.identities', { player, subject: subjectOf(player) });
  const [number, sessions] = [ACCOUNTS_MAX + player, [2 * player, 2 * player - 1]];
  log.copyRow('proofs.devices', { player, number, sessions, device: digest(`device ${player}`) });
}

function digest(text: string): string {
  return hash('sha256', text, 'base64url');
}

function subjectOf(player: number): string {
  return `76561198${100_000_000 + player}`;
}

/** No two of these names look alike. */
function nameFor(player: number): string {
  return `Ada${String(player).replace(/\d/g, (digit) => 'abefghkpst'.charAt(Number(digit)))}`;
}
