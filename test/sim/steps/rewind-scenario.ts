// Players register while a world is restored twice from one backup, and then loses the end of its log.
//
// `all.ts` lists it. The gateway's guard, its tokens and the rules of `accounts` are the shipped ones.
// No two players may get one number or one session, in any of the histories. No token may outlive its history.
import { isEqual } from '../../../src/base/bytes.ts';
import { crc32c } from '../../../src/base/crc32c.ts';
import { groupCalls, outcomeOf } from '../../../src/services/calls/group-calls.ts';
import { RewindGuard, type RewindGuardOptions } from '../../../src/services/log-ins/rewind-guard.ts';
import { issueToken, readTokenSince, signingAfter } from '../../../src/services/log-ins/token.ts';
import { type Rewind, rewindByLoss, rewindToBackup } from '../../../src/services/topology/rewind.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { OpenedSession } from '../../../src/wire/calls/calls.ts';
import { serviceRequest } from '../../../src/wire/calls/command.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { accounts, registerAccount } from '../../../src/system/accounts.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import { type SavedLog, SteppedGroup } from './group.ts';
import { Harness } from './harness.ts';
import type { InjectedFault, Played, Scenario } from './scenario.ts';

/** A name registers. `save` remembers the log, and `restore` and `lose` go back to it. */
const STORY = ['ann', 'save', 'ben', 'restore', 'cat', 'restore', 'dan', 'save', 'eve', 'lose', 'fay'] as const;
/** No operator restores a world faster. */
const REWIND_MS = 1_000;
const AGAIN_MS = 60;
const FEATURES: readonly Feature[] = [accounts as Feature];
const CALLS = groupCalls(seedTopology({ world: 'rewound' }), FEATURES);

const checksumOf = (bytes: Uint8Array): Uint8Array => new Uint8Array(Uint32Array.of(crc32c(bytes)).buffer);
const SIGNER = { sign: checksumOf, verify: (bytes: Uint8Array, tag: Uint8Array) => isEqual(checksumOf(bytes), tag) };

export const rewindScenario: Scenario = {
  name: 'a world that is restored twice, and then accepts a loss',
  invariant: 'IDENTITY',
  parties: ['gateway', 'auth 1', 'auth 2', 'auth 3'],
  shipped: ['gateway'],
  play: (faults) => new Rewinding(faults).play(),
};

interface Entered extends OpenedSession {
  readonly name: string;
  readonly token: string;
  /** How many rewinds came before. */
  readonly history: number;
}

class Rewinding {
  readonly #harness: Harness;
  readonly #entered: Entered[] = [];
  #auth: SteppedGroup;
  #saved: (SavedLog & { readonly atMs: number }) | undefined;
  #rewind: Rewind | undefined;
  #history = 0;
  /** The backup has the first so many players. */
  #inBackup: { readonly players: number; readonly rewind?: Rewind | undefined } = { players: 0 };
  /** The position in `STORY`. */
  #at = 0;

  constructor(faults: readonly InjectedFault[]) {
    this.#harness = new Harness(faults, () => this.#auth.changeCode());
    this.#auth = this.#openAuth();
    this.#harness.join('gateway', (life) => this.#goOn(life, this.#openGuard(life)));
  }

  play(): Played {
    return this.#harness.play({
      isOver: () => this.#at === STORY.length,
      state: () => `the story stands at "${STORY[this.#at]}"`,
      wrong: () => this.#entered.map((each) => this.#wrongWith(each)).find((wrong) => wrong !== undefined),
    });
  }

  /** Each history has a group of its own, so a late message reaches the log that it was sent to. */
  #openAuth(): SteppedGroup {
    const here = { number: 1, name: `auth ${this.#history}`, otherRegions: [], homeOf: () => undefined };
    return new SteppedGroup(this.#harness, { here, features: FEATURES, from: this.#saved });
  }

  #openGuard(life: VirtualProcess): RewindGuard {
    const calls: RewindGuardOptions['calls'] = {
      find: (name) => CALLS.get(name),
      hasStock: () => true,
      serve: (name, shape, args, settle) => {
        const command = serviceRequest('command', { name, shape }, args);
        this.#auth.ask(life, command, (answer) => settle(outcomeOf(answer, shape.value)));
      },
    };
    return new RewindGuard({ calls, clock: life.clock, rewind: () => this.#rewind });
  }

  #goOn(life: VirtualProcess, guard: RewindGuard): void {
    const step = STORY[this.#at];
    const after = (ms: number, work: () => void): void => void life.clock.wakeAt(life.clock.monotonicMs() + ms, work);
    const next = (): void => {
      this.#at += 1;
      this.#goOn(life, guard);
    };
    if (step === undefined) return;
    if (step === 'save') {
      this.#saved = { ...this.#auth.save(), atMs: this.#harness.wallMs };
      this.#inBackup = { players: this.#entered.length, rewind: this.#rewind };
      return next();
    }
    if (step === 'restore' || step === 'lose') {
      return after(REWIND_MS, () => {
        this.#goBack(step);
        next();
      });
    }
    const registration = { name: step, credential: new Uint8Array(0), nonce: step };
    guard.serve('accounts.register', registerAccount, registration, (outcome) => {
      if (outcome.kind !== 'done') return after(AGAIN_MS, () => this.#goOn(life, guard));
      const token = issueToken(signingAfter(SIGNER, guard.rewind), outcome.value);
      this.#entered.push({ ...outcome.value, name: step, token, history: this.#history });
      next();
    });
  }

  #goBack(how: 'restore' | 'lose'): void {
    const { wallMs } = this.#harness;
    this.#rewind =
      how === 'lose'
        ? rewindByLoss(this.#rewind, wallMs)
        : rewindToBackup(this.#saved?.atMs ?? 0, wallMs, this.#inBackup.rewind);
    this.#history += 1;
    this.#auth = this.#openAuth();
    const kept = how === 'restore' ? this.#inBackup.players : 0;
    const ended = this.#entered.slice(0, kept).find(({ token }) => !this.#resumes(token));
    if (ended !== undefined) this.#harness.broken ??= `the backup has ${ended.name}, whose token is refused`;
    const outlived = this.#entered.slice(kept).find(({ token }) => this.#resumes(token));
    if (outlived !== undefined) this.#harness.broken ??= `the token of ${outlived.name} works after "${how}"`;
  }

  #resumes(token: string): boolean {
    return readTokenSince(SIGNER, token, this.#rewind) !== undefined;
  }

  #wrongWith({ name, player, session, token, history }: Entered): string | undefined {
    const others = this.#entered.filter((each) => each.name !== name);
    const twin = others.find((each) => each.player === player);
    if (twin !== undefined) return `${name} and ${twin.name} are both player ${player}`;
    const sharer = others.find((each) => each.session === session);
    if (sharer !== undefined) return `${name} and ${sharer.name} both have session ${session}`;
    return history === this.#history && !this.#resumes(token) ? `the new token of ${name} is refused` : undefined;
  }
}
