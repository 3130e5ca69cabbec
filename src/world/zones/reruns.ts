// Makes all tries of a rule in a zoned log draw the same random numbers, and keeps the rule behind waiting timers.
//
// A command's seed follows from the command. Other work gets a seed at its first try, which `waiting-rules.ts` keeps.
// Invariant: no two decided rules have the same seed. So a timer that is set to the same time again draws anew.
import { octetText } from '../../base/bytes.ts';
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import { A_MAP, type RuleWatch } from './rule-watch.ts';
import { sharedSecret } from './shared-secret.ts';
import { forgetRule, hasWaitingTimers, noteRule, oldestFirst } from './waiting-rules.ts';
import type { RepeatedWork, RerunHooks } from '../division/zone-guard.ts';
import { ANY_HOLD } from './zone-state.ts';
import type { Zone } from './zone.ts';
import { isPlayers } from './zoned-calls.ts';

export class Reruns implements RerunHooks {
  readonly #zone: Zone;
  readonly #watch: RuleWatch;

  constructor(zone: Zone, watch: RuleWatch) {
    this.#zone = zone;
    this.#watch = watch;
  }

  /** The seed includes the arguments. Otherwise a player could watch one try, and then change their bet. */
  command(command: CommandEnvelope, run: () => Uint8Array): Uint8Array {
    const { player, session, number, call, args } = command;
    // A primary's own commands have no session. Each of their rules comes through `attempt`.
    if (session === 0) return run();
    // A service has a session in each log.
    const caller = isPlayers(command) ? `player ${player}` : `service ${this.#zone.number}`;
    const seed = `${caller} ${session} ${command.sessionExpiresAtMs} ${number} ${call} ${octetText(args)}`;
    return this.seeded(seed, run);
  }

  newSeed(work: string): string {
    const { number, index, nowMs, means } = this.#zone;
    // The count of draws is undone with its work, so an entry that is done again finds the same names.
    return `entry ${number} ${index} ${nowMs} ${means.chance().drawn++} ${work}`;
  }

  seeded<Result>(name: string | undefined, run: () => Result, timer?: number): Result {
    const zone = this.#zone;
    // A preview must show no draw of a real rule.
    if (name === undefined || this.#watch.isReading) return run();
    return this.#watch.behindTimers(timer, () => zone.means.chance().seeded({ secret: sharedSecret(zone), name }, run));
  }

  attempt({ subject, rule, isTimer = false }: RepeatedWork, run: () => boolean): boolean {
    const zone = this.#zone;
    const id = `${rule} ${subject}`;
    const known = zone.state.rules.size === 0 ? undefined : zone.state.rules.get(id);
    const seed = known?.seed ?? this.newSeed(id);
    if (this.seeded(seed, run, isTimer ? (known?.serial ?? Infinity) : undefined)) {
      if (known !== undefined) forgetRule(zone, known);
      return true;
    }
    noteRule(zone, { id, subject, rule, seed, ...this.#watch.undone });
    return false;
  }

  *waitingTimers(): ReturnType<RerunHooks['waitingTimers']> {
    const zone = this.#zone;
    if (!hasWaitingTimers(zone)) return;
    const { rules } = zone.state;
    for (const { subject, rule, awaits, players } of oldestFirst(rules.by('hold', ANY_HOLD)))
      yield {
        subject,
        rule,
        isReady: awaits !== A_MAP && !rules.has(awaits) && players.every((player) => zone.has(player)),
      };
  }
}
