// What the features of a log see and show of space: the region's primary asks, and writes into each entry what its rules may see.
//
// `feature-machine.ts` has one for all features of its log.
import { InvalidInputError } from '../base/errors.ts';
import type { TileOwners } from '../base/zone-tiles.ts';
import { type CommandEnvelope, decodeCommand } from '../wire/calls/command.ts';
import type { Feature } from './core/feature.ts';
import type { LookingRules, MetRow, MetRows, MetRule, WantedLook, WantedPlayers } from './hooks/looking.ts';
import { type Plots, terrainOf } from './maps/plots.ts';
import { ResetRows } from './terrain/reset-rows.ts';
import type { Stay, Terrain } from './terrain/terrain.ts';
import { type LogSight, logSightOf } from './hooks/player-sight.ts';
import type { RunningFeatures } from './core/running-features.ts';
import { argsOf, mayCommand, readable } from './core/replies.ts';
import type { ShownRow } from './hooks/shown-rows.ts';
import type { GuardHolder } from './division/zone-guard.ts';
import type { ZoneLink } from './partitions/zoning.ts';

/** A feature with rules that look around, and the rows that wait for a look. */
export interface Looking {
  readonly feature: string;
  readonly rules: LookingRules<unknown>;
  readonly due: readonly WantedLook[];
  readonly rowsOf: (rule: MetRule) => MetRows;
  /** See `LookingRules.wants`. */
  readonly wants: ((row: WantedLook) => WantedPlayers) | undefined;
}

/** Returns how far any rule of these features looks for players. */
export function lookMetresOf(features: readonly Feature[]): number {
  const rules = features.flatMap(({ looking, commands }) => [looking, ...Object.values(commands)]);
  return rules.reduce((farthest, rule) => Math.max(farthest, rule?.lookMetres ?? 0), 0);
}

/** Returns whether any command asks where its caller saw others. */
export function looksBack(features: readonly Feature[]): boolean {
  return features.some(({ commands }) => Object.values(commands).some((command) => command.looksBack === true));
}

/** In a merged realm, `stopped` is set, and creatures get no further turns. */
interface EndingLog {
  readonly stopped?: object | undefined;
}

export class SpaceRules {
  /** It's `undefined` unless a feature of the log has `.sight`. */
  sight: LogSight | undefined;
  readonly #parts: () => RunningFeatures;
  readonly #zones: Pick<GuardHolder, 'hooks'>;
  readonly #log: EndingLog;
  readonly #resets = new ResetRows();
  #seesPlaces = false;
  #looksAround = false;

  constructor(parts: () => RunningFeatures, zones: Pick<GuardHolder, 'hooks'> = {}, log: EndingLog = {}) {
    this.#log = log;
    this.#parts = parts;
    this.#zones = zones;
  }

  /** Other features decide from now on. */
  settle(): void {
    const plots = this.terrain as Plots | undefined;
    if (plots !== undefined) plots.resets = this.#resets;
    const features = this.#parts().all.map(({ feature }) => feature);
    this.#seesPlaces = features.some(({ seesPlaces }) => seesPlaces === true);
    this.#looksAround = features.some(({ looking }) => looking !== undefined);
    this.sight = logSightOf(
      () => this.#parts().all,
      (player) => this.zone?.has(player) !== false,
    );
  }

  /** Whether any feature has rules that look around. */
  get looksAround(): boolean {
    return this.#looksAround && this.#log.stopped === undefined;
  }

  /** It's `undefined` in a world without maps. */
  get terrain(): Terrain | undefined {
    return terrainOf((name) => this.#parts().all.find(({ feature }) => feature.name === name)?.state);
  }

  /** What the log knows of its region's tiles at its last entry. It's `undefined` in a log without `$zones`. */
  get tileOwners(): TileOwners | undefined {
    return this.#zones.hooks?.owners;
  }

  /** It's `undefined` in a log without `$zones`. */
  get zone(): ZoneLink | undefined {
    return this.#zones.hooks?.link;
  }

  /** Returns `undefined` on the Earth, and while another zone has the player's rows. */
  stayOf(player: number): Stay | undefined {
    return this.zone?.has(player) === false ? undefined : this.terrain?.stayOf(player);
  }

  /** The command, if its rules ask where the player stands. */
  seeing(bytes: Uint8Array): CommandEnvelope | undefined {
    if (!this.#seesPlaces) return undefined;
    const command = readable(bytes, decodeCommand);
    return command !== undefined && this.#parts().command(command.call)?.part.feature.seesPlaces === true
      ? command
      : undefined;
  }

  /** Returns the players whose places a command needs, if it asks for any and the log will run it. */
  wantedBy(command: CommandEnvelope, nowMs: number): WantedPlayers | undefined {
    const { part, call } = this.#parts().command(command.call) ?? {};
    if (call?.wants === undefined || !mayCommand(call.by, command)) return undefined;
    const args = argsOf(call.args, command.args);
    return args instanceof InvalidInputError
      ? undefined
      : call.wants(part?.state, args, { player: command.player, nowMs });
  }

  /** Of each feature with such rules: the rows that wait for a look by now. */
  looking(nowMs: number): readonly Looking[] {
    return this.#parts().all.flatMap(({ feature: { name: feature, looking: rules }, state }) => {
      if (rules === undefined) return [];
      const wantsOf = rules.wants?.bind(rules);
      const wants = wantsOf && ((row: WantedLook): WantedPlayers => wantsOf(state, row, nowMs));
      const rowsOf = (rule: MetRule): MetRows => rules.rowsOf(state, rule, this.#resets);
      return [{ feature, rules, due: rules.due(state, nowMs), wants, rowsOf }];
    });
  }

  /** For each feature that has such rows, the earliest time at which one waits for a look. */
  turnsDueMs(): readonly number[] {
    if (!this.looksAround) return [];
    return this.#parts().all.flatMap(({ feature, state }) => feature.looking?.nextMs(state) ?? []);
  }

  /** Returns the players that a row's rule needs, if its feature has `LookingRules.wants`. */
  wantedFor(name: string, row: WantedLook, nowMs: number): WantedPlayers | undefined {
    const part = this.#parts().all.find(({ feature }) => feature.name === name);
    return part?.feature.looking?.wants?.(part.state, row, nowMs);
  }

  /** Returns the rows that have a rule for players who come near. */
  meetable(): readonly MetRow[] {
    return this.#parts().all.flatMap(
      ({ feature: { looking }, state }) => looking?.met.flatMap((rule) => looking.rowsOf(state, rule).all()) ?? [],
    );
  }

  /** All rows that players in sight are shown; `undefined` where no feature shows any. */
  shown(): readonly ShownRow[] | undefined {
    const showing = this.#parts().all.filter(({ feature }) => feature.shown !== undefined);
    return showing.length === 0
      ? undefined
      : showing.flatMap(({ feature, state }) => [...(feature.shown?.(state) ?? [])]);
  }
}
