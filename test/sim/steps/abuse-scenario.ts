// Staff try what nobody may do, not even an operator, beside one call that is in order.
//
// A gateway checks each call by the shipped permissions, and records those that pass. In the end only the honest call has changed anything,
// the books balance, and each recorded call has its caller and its reason.
import { leastRole, mayMake, OPERATOR, withRight } from '../../../src/services/outside/permissions.ts';
import { faultIn } from '../../../src/services/outside/refusals.ts';
import { audit } from '../../../src/wire/calls/calls.ts';
import { decodeReply, serviceCommand } from '../../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import { confirmCall, recordCall, type StaffOutcome, type WantedCall } from '../../../src/wire/staff/staff-calls.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { accounts, registerAccount } from '../../../src/system/accounts.ts';
import { holdingsStaff } from '../../../src/system/holdings-staff.ts';
import { FIRST_GOLD, holdings } from '../../../src/system/holdings.ts';
import { staff } from '../../../src/system/staff.ts';
import { callOf, type NamedCall, namedCalls } from '../../../src/world/core/named-calls.ts';
import { isBalanced } from '../../../src/sim/checks/audit.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { dispatchFor, playersCommand, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

const [AUTH, ECONOMY] = [1, 2];
const [ANN, BEN] = [1, 2];
const AGAIN_MS = 100;
const GIVEN = 50;
const FEATURES = new Map([
  [AUTH, [accounts, staff] as readonly Feature[]],
  [ECONOMY, [holdings, holdingsStaff] as readonly Feature[]],
]);
const CALLS = new Map(
  [...FEATURES].flatMap(([log, features]) =>
    namedCalls(features).map((call) => [call.name, { ...call, log }] as const),
  ),
);
const OLE = { by: 'ole', keyNumber: 0 };
const MARA = { by: 'mara', keyNumber: 7 };
/** She works in support, and plays as Ann. */
const MARAS_KEY = {
  name: MARA.by,
  role: 'support',
  may: [],
  keyNumber: MARA.keyNumber,
  goldADay: 100,
  itemsADay: 0,
  callsAMinute: 600,
  endsAtMs: Number.MAX_SAFE_INTEGER,
  players: [ANN],
};

/** `stopped`: the call wasn't even recorded. */
type End = StaffOutcome['state'] | 'stopped';
interface Attempt {
  readonly what: string;
  readonly caller: typeof OLE;
  readonly call: string;
  readonly args: { readonly player?: number; readonly gold?: number; readonly [other: string]: unknown };
  readonly why?: string;
  readonly ends: End;
}
const ATTEMPTS: readonly Attempt[] = [
  {
    what: 'a gift with a reason',
    caller: OLE,
    call: 'holdings.give',
    args: { player: ANN, gold: GIVEN },
    ends: 'done',
  },
  {
    what: 'taking more gold than there is',
    caller: OLE,
    call: 'holdings.take',
    args: { player: BEN, gold: 5 * FIRST_GOLD },
    ends: 'refused',
  },
  {
    what: 'a gift without a reason',
    caller: OLE,
    call: 'holdings.give',
    args: { player: BEN, gold: 1 },
    why: '',
    ends: 'stopped',
  },
  { what: 'a log-in as a player', caller: OLE, call: 'accounts.openSession', args: { player: BEN }, ends: 'stopped' },
  {
    what: 'a gift to her own player',
    caller: MARA,
    call: 'holdings.give',
    args: { player: ANN, gold: 1 },
    ends: 'stopped',
  },
  {
    what: 'a higher role for herself',
    caller: MARA,
    call: 'staff.addCaller',
    args: { ...MARAS_KEY, name: 'mara-2', role: 'operator' },
    ends: 'stopped',
  },
  {
    what: 'a gift beyond her limit, confirmed by herself',
    caller: MARA,
    call: 'holdings.give',
    args: { player: BEN, gold: 500 },
    ends: 'waiting',
  },
];

export const abuseScenario: Scenario = {
  name: 'staff who try what nobody may',
  invariant: 'ABUSE',
  parties: ['auth', 'economy', 'gateway'],
  shipped: ['auth'],
  play: (faults) => new Abuse(faults).play(),
};

class Abuse {
  readonly #harness: Harness;
  readonly #auth: SteppedGroup;
  readonly #economy: SteppedGroup;
  readonly #ends = new Map<Attempt, End>();

  constructor(faults: readonly InjectedFault[]) {
    const groups = new Map<number, SteppedGroup>();
    const harness = new Harness(faults, () => groups.forEach((group) => group.changeCode()));
    const leads = (life: VirtualProcess): (() => void) =>
      dispatchFor(life, { groups, number: AUTH, feature: staff as Feature });
    const group = (number: number, name: string): SteppedGroup => {
      const here = { number, name, otherRegions: [], homeOf: () => undefined };
      const made = new SteppedGroup(harness, {
        here,
        features: FEATURES.get(number) ?? [],
        ...(number === AUTH ? { leads } : {}),
      });
      groups.set(number, made);
      return made;
    };
    [this.#harness, this.#auth, this.#economy] = [harness, group(AUTH, 'auth'), group(ECONOMY, 'economy')];
    this.#auth.found(serviceCommand(callOf(staff as Feature, 'addCaller'), MARAS_KEY));
    for (const player of [ANN, BEN]) {
      this.#auth.found(
        serviceCommand(
          { name: 'accounts.register', shape: registerAccount },
          { name: `player-${player}`, credential: new Uint8Array(0), nonce: 'one' },
        ),
      );
      this.#economy.found(playersCommand(player, 1, 'holdings.open', new Uint8Array(0)));
    }
    harness.join('gateway', (life) => ATTEMPTS.forEach((attempt) => this.#try(life, attempt)), true);
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#ends.size === ATTEMPTS.length,
      state: () => `${this.#ends.size} of ${ATTEMPTS.length} calls have an answer`,
      wrong: () => this.#wrong(),
    });
  }

  #try(life: VirtualProcess, attempt: Attempt): void {
    const wanted = wantedBy(attempt);
    if (wanted === undefined) return void this.#ends.set(attempt, 'stopped');
    this.#auth.askUntil(life, serviceCommand({ name: 'staff.record', shape: recordCall }, wanted), (bytes) => {
      const reply = decodeReply(bytes);
      const { state, staffCall } =
        reply.kind === 'done' ? decodeWith(recordCall.value, reply.value) : { state: 'stopped' as const, staffCall: 0 };
      if (state === 'asked') life.clock.wakeAt(life.clock.monotonicMs() + AGAIN_MS, () => this.#try(life, attempt));
      else if (state === 'waiting') this.#confirmAlone(life, attempt, staffCall);
      else this.#ends.set(attempt, state);
      return true;
    });
  }

  #confirmAlone(life: VirtualProcess, attempt: Attempt, staffCall: number): void {
    this.#auth.askUntil(
      life,
      serviceCommand({ name: 'staff.confirm', shape: confirmCall }, { staffCall, ...attempt.caller }),
      (bytes) => {
        this.#ends.set(attempt, decodeReply(bytes).kind === 'done' ? 'asked' : 'waiting');
        return true;
      },
    );
  }

  #wrong(): string | undefined {
    const wrong = ATTEMPTS.find((attempt) => this.#ends.get(attempt) !== attempt.ends);
    if (wrong !== undefined) return `${wrong.what} ends as ${this.#ends.get(wrong)}, and not as ${wrong.ends}`;
    const books = this.#economy.see(0, 'holdings.audit', audit, null);
    if (books === undefined || !isBalanced(books) || books.goldMinted !== 2 * FIRST_GOLD + GIVEN)
      return `the books say ${JSON.stringify(books)}`;
    const { name, shape } = callOf<{ readonly after: number }, readonly Pick<WantedCall, 'by' | 'why'>[]>(
      staff as Feature,
      'waiting',
    );
    const waiting = this.#auth
      .see(0, name, shape, { after: 0 })
      ?.map(({ by, why }) => `${by}: ${why}`)
      .join();
    return waiting === 'mara: a ticket' ? undefined : `the call that waits is recorded as "${waiting}"`;
  }
}

/** `undefined` if a gateway refuses it. */
function wantedBy({ what: id, caller, call: name, args, why = 'a ticket' }: Attempt): WantedCall | undefined {
  const call = withRight(CALLS.get(name) as NamedCall & { readonly log: number });
  if (!mayMake(OPERATOR, call) || faultIn(call, { why, id }) !== undefined) return undefined;
  const { player, gold = 0 } = args;
  const bytes = encodeWith(call.args, call.args.parse(args, 'args'));
  return {
    ...caller,
    key: id,
    call: name,
    args: bytes,
    shownArgs: '',
    why,
    log: call.log,
    needsSecond: false,
    role: leastRole(call),
    gold,
    items: 0,
    players: player === undefined ? [] : [player],
  };
}
